package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.codec.Samples;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Regions that are too large to be read whole, and tables that change one record at a time. */
class LargeRegionsTest {
    private static final PoolConfig POOL = TestPool.strict();
    private static final Geometry GEOMETRY = new Geometry(POOL.hostCount(), 5_000);

    private final ImageVdi disk = ImageVdi.formatted(POOL, GEOMETRY.maxVms());
    private final StatefileStore writer = new StatefileStore(new PoolCodec(POOL, 1), 5, disk);
    private final StatefileStore reader = new StatefileStore(new PoolCodec(POOL, 0), 1, disk);

    private static VmRecord vm(int number) {
        return VmRecord.agile(new VmId(1, number), "vm" + number, 512, VmRecord.Protection.RESTART);
    }

    private static List<VmRecord> vms(int count) {
        return new ArrayList<>(
                IntStream.range(0, count).mapToObj(LargeRegionsTest::vm).toList());
    }

    private static PoolTable table(long sequence, List<VmRecord> vms) {
        return Samples.plainTable(65, sequence, true, 1, List.of(), vms);
    }

    private static Manifest manifest(long sequence, int answers, String words) {
        return new Manifest(
                        1,
                        5,
                        sequence,
                        0,
                        1,
                        true,
                        9,
                        65,
                        4096,
                        List.of(),
                        List.of(),
                        0,
                        false,
                        false,
                        List.of(),
                        0,
                        false,
                        false,
                        Manifest.Fitness.FIT)
                .withAnswers(IntStream.range(0, answers)
                        .mapToObj(
                                vm -> new Answer(new VmId(1, vm), new Permit(65, vm, 1, 5), Answer.Kind.FAILED, words))
                        .toList());
    }

    @Test
    void shouldReadOnlyWhatAManifestUses() throws IOException {
        writer.writeManifest(manifest(1, 100, ""));
        disk.bytesRead = 0;
        writer.writeManifest(manifest(2, 100, ""));
        assertEquals(
                manifest(2, 100, ""), reader.readRegion(1, RegionKind.MANIFEST).content());
        assertTrue(disk.bytesRead < GEOMETRY.regionBytes(RegionKind.MANIFEST) / 5, disk.bytesRead + " bytes");
    }

    @Test
    void shouldReadWhatFollowsTheContentWhereverTheContentEnds() throws IOException {
        for (int count = 570; count < 600; count++) {
            Manifest manifest = manifest(count, count, "no disk " + count);
            writer.writeManifest(manifest);
            assertEquals(manifest, reader.readRegion(1, RegionKind.MANIFEST).content());
        }
        for (int count = 170; count < 205; count++) {
            Attributes together = Attributes.NONE.with(Attribute.TOGETHER, String.valueOf(count));
            PoolTable table = table(
                    count,
                    vms(count).stream().map(vm -> vm.withAttributes(together)).toList());
            writer.writeTable(table, count);
            assertEquals(new RegionContent(RegionStatus.VALID, table), reader.readRegion(1, RegionKind.MASTER));
        }
    }

    @Test
    void shouldReadATableOfAnySizeFromEitherSlotThroughANewStore() throws IOException {
        long sequence = 0;
        Attributes together = Attributes.NONE.with(Attribute.TOGETHER, "7");
        for (int count : new int[] {0, 1, 150, 170, 185, 200, 400, 3_000}) {
            for (int slot = 0; slot < Geometry.SLOTS; slot++) {
                PoolTable table = table(
                        ++sequence,
                        vms(count).stream()
                                .map(vm -> vm.withAttributes(together))
                                .toList());
                disk.write(
                        GEOMETRY.slotOffset(1, RegionKind.MASTER, slot),
                        writer.tableWrites(table, sequence).get(0).bytes());
                disk.bytesRead = 0;
                try (StatefileStore fresh = new StatefileStore(new PoolCodec(POOL, 0), 1, disk)) {
                    assertEquals(new RegionContent(RegionStatus.VALID, table), fresh.readRegion(1, RegionKind.MASTER));
                }
                assertTrue(disk.bytesRead < GEOMETRY.slotBytes(RegionKind.MASTER), count + " VMs");
            }
        }
    }

    @Test
    void shouldFallBackToTheOlderSlotAndKeepItWhileTheNewerIsTorn() throws IOException {
        PoolTable old = table(1, vms(3_000));
        writer.writeTable(old, 1);
        SlotWrite torn = writer.tableWrites(table(2, vms(3_001)), 2).get(0);
        disk.write(torn.offset(), torn.bytes().limit(100 * 4096));

        assertEquals(old, reader.readRegion(1, RegionKind.MASTER).content());
        assertEquals(torn.offset(), writer.tableWrites(old, 3).get(0).offset());
    }

    @Test
    void shouldShowAHostTheDamageInEitherOfItsOwnSlots() throws IOException {
        PoolTable table = table(1, vms(3_000));
        for (int slot = 0; slot < Geometry.SLOTS; slot++) {
            for (int at : new int[] {SlotLayout.CONTENT_BYTES + 3, SlotLayout.CONTENT_BYTES + 2, 500_000}) {
                writer.writeTable(table, 1);
                disk.bytes[(int) GEOMETRY.slotOffset(1, RegionKind.MASTER, slot) + at] ^= 0x7f;
                assertEquals(
                        new RegionContent(RegionStatus.VALID_IN_ONE_SLOT, table),
                        writer.readRegion(1, RegionKind.MASTER));
                assertEquals(table, reader.readRegion(1, RegionKind.MASTER).content());
            }
        }
    }

    @Test
    void shouldFollowEveryEditOfATable() throws IOException {
        Random random = new Random(1);
        List<VmRecord> vms = vms(40);
        for (int edit = 1; edit < 300; edit++) {
            int place = random.nextInt(vms.size());
            switch (random.nextInt(4)) {
                case 0 -> vms.add(vm(1_000 + edit));
                case 1 -> vms.remove(place);
                case 2 -> vms.set(place, vms.get(place).withDesired(random.nextBoolean()));
                default -> vms.set(place, vms.get(place).withAssignment(new Permit(65, edit, 2, 7)));
            }
            writer.writeTable(table(edit, vms), edit);
            assertEquals(
                    table(edit, vms), reader.readRegion(1, RegionKind.MASTER).content());
        }
    }

    @Test
    void shouldShareUnchangedRecordsBetweenTheTablesThatItReads() throws IOException {
        List<VmRecord> vms = vms(3);
        writer.writeTable(table(1, vms), 1);
        PoolTable before = (PoolTable) reader.readRegion(1, RegionKind.MASTER).content();
        vms.set(1, vms.get(1).withDesired(true));
        writer.writeTable(table(2, vms), 2);
        PoolTable after = (PoolTable) reader.readRegion(1, RegionKind.MASTER).content();
        assertSame(before.vms().get(0), after.vms().get(0));
        assertSame(before.vms().get(2), after.vms().get(2));
    }
}
