package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.MirroredVdi;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.internal.Edition;
import dev.liveset.internal.PoolSteps;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.ManifestBuilder;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.disk.InlineMachine;
import dev.liveset.sim.SimPools;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A statefile for 10 VMs moves to a disk for 200, where every region lies elsewhere. */
class HostDisksTest {
    private static final PoolKeys KEYS = PoolKeys.none();

    private final PoolConfig pool = SimPools.fast(3);
    private final List<PoolConfig> steps = PoolSteps.between(pool, pool.withStatefile(new StatefilePlace("new", 200)));
    private final Edition turned = steps.get(1).edition();
    private final Disk former = new Disk();
    private final Disk next = new Disk();

    private static final class Disk implements StatefileVdi {
        final byte[] bytes = new byte[4 << 20];
        boolean fails;
        boolean losesWrites;

        @Override
        public long sizeBytes() {
            return bytes.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            into.put(bytes, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            if (fails) {
                throw new IOException("broken");
            }
            from.get(losesWrites ? bytes.clone() : bytes, (int) offset, from.remaining());
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void letAHostWriteAndDie() throws IOException {
        StatefileFormat.format(former, pool, 10, KEYS);
        write(former, 2);
        StatefileMove.prepare(former, next, pool, 200, KEYS);
    }

    private HostDisks disks(PoolConfig edition) {
        HostBuilder given = new HostBuilder()
                .pool(edition, pool.idOf(0))
                .clock(() -> 0)
                .statefiles(name -> name.isEmpty() ? former : next);
        return new HostDisks(given.spec().ports(), new InlineMachine(), false);
    }

    private static Manifest manifest(int host) {
        return ManifestBuilder.ofHost(host)
                .incarnation(7)
                .sequence(3)
                .bootIdHigh(1)
                .bootIdLow(2)
                .armed(true)
                .watchdogTimeoutMillis(4000)
                .memoryMib(512)
                .build();
    }

    private void write(StatefileVdi disk, int host) throws IOException {
        HostSection section = new HostSection();
        section.trailer = true;
        section.incarnation = 7;
        section.longSequence = 1;
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, host), 7, disk)) {
            store.writeSection(section);
            store.writeManifest(manifest(host));
        }
    }

    private Object manifestOn(StatefileVdi disk, int host) {
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, 0), 7, disk)) {
            return store.readRegion(host, RegionKind.MANIFEST).content();
        }
    }

    @Test
    void shouldWriteBothDisksAndShowNoWriteThatTheMirrorLacks() throws IOException {
        StatefileVdi both = disks(steps.get(0)).statefile();
        write(both, 1);
        assertEquals(manifest(1), manifestOn(former, 1));
        assertEquals(manifest(1), manifestOn(next, 1));

        byte[] before = former.bytes.clone();
        next.fails = true;
        assertThrows(IOException.class, () -> write(both, 0));
        assertArrayEquals(before, former.bytes);
    }

    @Test
    void shouldSealTheHeaderOfTheMirrorWithANewKeyToo() throws IOException {
        byte[] oldKey = "an old key of thirty-two bytes..".getBytes(StandardCharsets.US_ASCII);
        byte[] newKey = "a new key of thirty-two bytes...".getBytes(StandardCharsets.US_ASCII);
        Disk read = new Disk();
        StatefileFormat.format(read, pool, 10, PoolKeys.of(oldKey));
        StatefileFormat.format(next, pool, 200, PoolKeys.of(oldKey));
        PoolKeys both = PoolKeys.of(newKey, oldKey);
        try (StatefileStore store =
                new StatefileStore(new PoolCodec(pool, 0, both), 7, new MirroredVdi(pool, both, read, next))) {
            store.reseal();
        }

        assertEquals(200, StatefileMove.maxVms(next, pool, PoolKeys.of(newKey)));
    }

    @Test
    void shouldTurnOnlyWhenAReadShowsWhatADeadHostWrote() throws IOException {
        HostDisks disks = disks(steps.get(0));
        next.losesWrites = true;
        assertFalse(disks.prepare(turned, 0b011, 0b101));
        next.losesWrites = false;
        assertFalse(disks.prepare(turned, 0b011, 0b101));

        assertTrue(disks.prepare(turned, 0b011, 0b101));
        assertEquals(manifest(2), manifestOn(next, 2));
    }

    @Test
    void shouldNotTurnToADiskThatAMemberDoesNotShare() {
        IOException e =
                assertThrows(IOException.class, () -> disks(steps.get(0)).prepare(turned, 0b111, 0b001));
        assertTrue(e.getMessage().contains("does not show what h3 writes"), e::getMessage);
    }

    @Test
    void shouldNotTurnWhileAMemberTriesACopyOfTheNewDisk() throws IOException {
        HostDisks disks = disks(steps.get(0));
        write(disks.statefile(), 2);
        try (StatefileStore member = new StatefileStore(new PoolCodec(pool, 2), 7, former)) {
            member.rewriteSection(former, 101, 1);
            IOException e = assertThrows(IOException.class, () -> disks.prepare(turned, 0b101, 0b001));
            assertTrue(e.getMessage().contains("does not show what h3 writes"), e::getMessage);

            member.rewriteSection(disks.statefile(), 101, 1);
        }
        boolean unused = disks.prepare(turned, 0b101, 0b001);
        assertTrue(disks.prepare(turned, 0b101, 0b001));
    }

    @Test
    void shouldRefuseANewDiskThatWasFormattedForOtherVms() throws IOException {
        Edition mirrored = steps.get(0).edition();
        disks(pool).checkNew(mirrored);

        StatefileFormat.format(next, pool, 100, KEYS);
        assertThrows(LivesetException.class, () -> disks(pool).checkNew(mirrored));
    }

    @Test
    void shouldNotTakeAFreshDiskForTheLostOneWhenItOpensThatLater() throws IOException {
        Disk[] named = {next};
        HostBuilder given = new HostBuilder().pool(pool, pool.idOf(2)).statefiles(name -> named[0]);
        HostDisks disks = new HostDisks(given.spec().ports(), new InlineMachine(), true);
        assertThrows(IOException.class, disks.statefile()::sizeBytes);

        named[0] = former;
        assertEquals(manifest(2), manifestOn(disks.statefile(), 2));
        disks.close();
    }

    @Test
    void shouldNotLiveOnADiskThatThePoolHasLeft() throws IOException {
        PoolConfig second = pool.withEdition(turned.following(pool, 2));
        assertFalse(disks(second).prepare(steps.get(2).edition(), 1, 1));
        assertTrue(disks(second).prepare(steps.get(2).edition(), 1, 1));
        write(former, 0); // lands late

        assertEquals(
                second.edition(),
                PoolEditions.read(former, pool, KEYS).newest(0b001).edition());
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, 0), 7, former)) {
            assertEquals(10, store.maxVms());
            assertThrows(IOException.class, () -> disks(pool).requireInUse(store.forwardingAddress()));
        }
    }

    @Test
    void shouldFindTheNewDiskAfterALateWriteOfTheOldHeader() throws IOException {
        int header = 65 * 4096;
        byte[] before = former.bytes.clone();
        PoolConfig second = pool.withEdition(turned.following(pool, 2));
        assertFalse(disks(second).prepare(steps.get(2).edition(), 1, 1));

        System.arraycopy(before, header, former.bytes, header, 4096);

        assertEquals(
                second.edition(),
                PoolEditions.read(former, pool, KEYS).newest(0).edition());
    }

    @Test
    void shouldNoticeWhileItStartsThatThePoolLeavesTheDisk() throws IOException {
        StatefileSnapshot snapshot = new StatefileSnapshot();
        try (StatefileStore starting = new StatefileStore(new PoolCodec(pool, 0), 7, former)) {
            starting.read(snapshot, 0);
            disks(pool).requireInUse(starting.forwardingAddress());

            PoolConfig second = pool.withEdition(turned.following(pool, 2));
            assertFalse(disks(second).prepare(steps.get(2).edition(), 1, 1));
            starting.read(snapshot, 1);
            assertThrows(IOException.class, () -> disks(pool).requireInUse(starting.forwardingAddress()));
        }
    }

    @Test
    @Tag("slow")
    void shouldSendHostsOnFromAFormerDiskThatIsFormattedAgain() throws IOException {
        PoolConfig moved = pool.withEdition(steps.get(2).edition().following(pool, 3));
        write(next, 0);
        StatefileMove.prepare(next, former, moved, 200, KEYS);

        assertEquals(
                moved.edition(), PoolEditions.read(former, pool, KEYS).newest(0).edition());
    }

    @Test
    void shouldFormatNeitherItsOwnDiskNorThatOfAnotherPoolNorForFewerVms() throws IOException {
        assertThrows(LivesetException.class, () -> StatefileMove.prepare(former, next, pool, 9, KEYS));
        Generation other = new Generation("5eed0000000000000000000000000bad");
        StatefileFormat.format(next, new PoolConfig("Q", other, pool.hosts(), pool.timings(), pool.mode()), 10, KEYS);
        for (Disk disk : List.of(former, next)) {
            byte[] before = disk.bytes.clone();
            assertThrows(LivesetException.class, () -> StatefileMove.prepare(former, disk, pool, 200, KEYS));
            assertArrayEquals(before, disk.bytes);
        }
    }
}
