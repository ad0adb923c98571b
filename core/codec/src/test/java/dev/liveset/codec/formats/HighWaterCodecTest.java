package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.codec.Samples;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.ConfirmedDead;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class HighWaterCodecTest {
    private static final VmId VM = new VmId(0, 1);

    private final HighWaterCodec codec =
            new HighWaterCodec(QuorumPools.pool(3, Timings.builder().build(), PoolConfig.Mode.STRICT), 1);

    private static HighWaterMark mark() {
        List<Claim> claims = List.of(new Claim(
                VM,
                new Permit(64, 1, 1, 9),
                ClaimState.UNKNOWN,
                Claim.Migration.OUTSIDE,
                false,
                Claim.Problem.NONE,
                0));
        List<Claim> foreign = List.of(new Claim(new VmId(0, 2), new Permit(0, 0, 1, 9), ClaimState.RUNNING));
        HighWaterMark mark = new HighWaterMark();
        mark.note(2, 7, 41);
        mark.note(new Manifest(
                1,
                9,
                3,
                0,
                1,
                true,
                2000,
                64,
                4096,
                claims,
                List.of(),
                5,
                true,
                false,
                foreign,
                0b100,
                true,
                false,
                Manifest.Fitness.FIT));
        mark.note(Samples.plainTable(
                64, 8, true, 1, List.of(), List.of(VmRecord.agile(VM, "db", 512, VmRecord.Protection.RESTART))));
        return mark;
    }

    @Test
    void shouldReadWhatItWrote() throws IOException {
        HighWaterMark read = codec.decode(codec.encodeManifests(mark()));
        assertEquals(7, read.incarnation(2));
        assertEquals(41, read.sequence(2));
        assertEquals(mark().manifest(), read.manifest());
        assertEquals(PoolTable.EMPTY, read.table());
        assertEquals(mark().table(), codec.decode(codec.encodeTable(mark())).table());
    }

    @Test
    void shouldTakeAVmForGoneWhoseHostIsNoLongerConfigured() throws IOException {
        HighWaterMark mark = mark();
        VmRecord onThird = mark.table().find(VM).withDesired(true).withAssignment(new Permit(64, 1, 2, 7));
        mark.note(Samples.plainTable(64, 9, true, 1, List.of(), List.of(onThird)));
        PoolConfig two = QuorumPools.pool(2, Timings.builder().build(), PoolConfig.Mode.STRICT);
        PoolTable read =
                new HighWaterCodec(two, 1).decode(codec.encodeTable(mark)).table();
        assertEquals(onThird.withAssignment(null).asGone(), read.find(VM));
    }

    @Test
    void shouldForgetAHostWhoseSlotWasReused() throws IOException {
        HighWaterMark mark = mark();
        VmRecord onThird = mark.table().find(VM).withDesired(true).withAssignment(new Permit(64, 1, 2, 7));
        mark.note(Samples.plainTable(64, 9, true, 1, List.of(new ConfirmedDead(2, 7)), List.of(onThird)));
        PoolConfig pool = QuorumPools.pool(3, Timings.builder().build(), PoolConfig.Mode.STRICT);
        PoolConfig reused =
                pool.withoutHost(pool.idOf(2)).withHost(new HostConfig(new HostId("7".repeat(32)), "new", List.of()));

        HighWaterMark ofMember = new HighWaterCodec(reused, 1).decode(codec.encodeTable(mark));
        assertEquals(0, ofMember.incarnation(2));
        assertEquals(List.of(), ofMember.table().confirmedDead());
        assertEquals(onThird.withAssignment(null).asGone(), ofMember.table().find(VM));
        assertEquals(
                PoolTable.EMPTY,
                new HighWaterCodec(reused, 2).decode(codec.encodeTable(mark)).table());
    }

    @Test
    void shouldRefuseADamagedFile() throws IOException {
        byte[] bytes = codec.encodeTable(mark());
        assertThrows(IOException.class, () -> codec.decode(new byte[0]));
        assertThrows(IOException.class, () -> codec.decode(Arrays.copyOf(bytes, bytes.length / 2)));
        bytes[50] ^= 1;
        assertThrows(IOException.class, () -> codec.decode(bytes));
    }
}
