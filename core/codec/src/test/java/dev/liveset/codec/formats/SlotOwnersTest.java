package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The statefile while slot 2 passes from one host to another. */
class SlotOwnersTest {
    private final PoolConfig first = TestPool.ofSize(3, PoolConfig.Mode.STRICT);
    private final PoolConfig vacant = after(first, first.withoutHost(first.idOf(2)));
    private final PoolConfig reused =
            after(vacant, vacant.withHost(new HostConfig(new HostId("7".repeat(32)), "new", List.of())));
    private final ImageVdi disk = ImageVdi.ofSize(1 << 20);

    private static PoolConfig after(PoolConfig before, PoolConfig next) {
        return next.withEdition(
                next.edition().following(before, before.edition().number() + 1));
    }

    private StatefileStore store(PoolConfig pool, int host) {
        StatefileStore store = new StatefileStore(new PoolCodec(pool, host), 5, disk);
        store.talkOfPool(new ConfigRecords() {
            @Override
            public void read(StatefileSnapshot snapshot, ConfigRecord[] words) {}

            @Override
            public ConfigRecord say(HostSection section) {
                return pool.edition().number() == 0
                        ? null
                        : new ConfigRecord(pool.edition().number(), pool, null, 0);
            }
        });
        return store;
    }

    private void write(PoolConfig pool, int host) throws IOException {
        try (StatefileStore store = store(pool, host)) {
            HostSection section = new HostSection();
            section.incarnation = 5;
            store.writeSection(section);
            store.writeManifest(new Manifest(
                    host,
                    5,
                    1,
                    0,
                    0,
                    false,
                    0,
                    0,
                    0,
                    List.of(),
                    List.of(),
                    0,
                    false,
                    false,
                    List.of(),
                    0,
                    false,
                    false,
                    Manifest.Fitness.FIT));
        }
    }

    private StatefileSnapshot read(PoolConfig pool, int host) throws IOException {
        try (StatefileStore store = store(pool, host)) {
            StatefileSnapshot snapshot = new StatefileSnapshot(3);
            store.read(snapshot, 0);
            return snapshot;
        }
    }

    private RegionContent manifest(PoolConfig pool) {
        try (StatefileStore store = store(pool, 0)) {
            return store.readRegion(2, RegionKind.MANIFEST);
        }
    }

    private void handOver(PoolConfig next) throws IOException {
        try (StatefileStore store = store(vacant, 0)) {
            store.read(new StatefileSnapshot(3), 0);
            store.handOverSlots(vacant, next);
        }
    }

    @BeforeEach
    void runTheFirstOwner() throws IOException {
        StatefileFormat.format(disk, first, 4, PoolKeys.none());
        write(first, 2);
    }

    @Test
    void shouldGiveTheNewHostAnUnusedSlot() throws IOException {
        handOver(reused);
        assertEquals(SectionStatus.NEVER_WRITTEN, read(reused, 2).status[2]);
        assertEquals(Manifest.initial(2), manifest(reused).content());
    }

    @Test
    void shouldTreatLateWritesOfTheRemovedHostAsDamageThatDoesNotBlockAStart() throws IOException {
        handOver(reused);
        write(first, 2);
        assertEquals(SectionStatus.CORRUPT, read(reused, 2).status[2]);
        assertEquals(0, read(reused, 2).unarmedStrangers);
        assertEquals(RegionStatus.NO_VALID_SLOT, manifest(reused).status());
    }

    @Test
    void shouldNotTakeATornLateWriteOfTheRemovedHostForAnUnarmedMember() throws IOException {
        int at = HostSectionLayout.offset(2);
        byte[] head = Arrays.copyOfRange(disk.bytes, at, at + 1024);
        handOver(reused);
        write(reused, 2);

        System.arraycopy(head, 0, disk.bytes, at, head.length);

        assertEquals(first.idOf(2).toString(), read(reused, 2).strangers[2]);
        assertEquals(0, read(reused, 2).unarmedStrangers);
    }

    @Test
    void shouldFailTheStatefileForTheRemovedHostOnceItsSuccessorHasWritten() throws IOException {
        handOver(reused);
        write(reused, 2);
        assertTrue(assertThrows(IOException.class, () -> read(first, 2))
                .getMessage()
                .contains("removed"));
        assertEquals(SectionStatus.NEVER_WRITTEN, read(first, 1).status[1]);
    }

    @Test
    void shouldKeepTheDataOfAHostThatReturnsUnlessAnAbandonedChangeErasedIt() throws IOException {
        PoolConfig returned = after(vacant, vacant.withHost(first.host(2)));
        handOver(returned);
        assertEquals(5, ((Manifest) manifest(returned).content()).incarnation());

        handOver(reused);
        handOver(returned);
        assertEquals(Manifest.initial(2), manifest(returned).content());
    }
}
