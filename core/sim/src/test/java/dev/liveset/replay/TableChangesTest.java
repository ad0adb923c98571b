package dev.liveset.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.recovery.table.Stored;
import dev.liveset.sim.replay.LastVms;
import dev.liveset.sim.replay.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recording stores what has changed of a pool table, and gives the whole table back. */
class TableChangesTest {
    private final Segment segment = new Segment(1, 1 << 10);
    private final TableChanges changes = new TableChanges();
    private final LastVms lastVms = new LastVms();
    private ImageWriter images = new ImageWriter(null);

    private static VmRecord vm(int number, long memoryMib) {
        return VmRecord.agile(new VmId(1, number), "payroll" + number, memoryMib, VmRecord.Protection.RESTART);
    }

    private static List<VmRecord> vms(int count) {
        return new ArrayList<>(
                IntStream.range(0, count).mapToObj(vm -> vm(vm, 512)).toList());
    }

    private static Event read(List<VmRecord> vms) {
        return new Event.RegionRead(
                0, RegionKind.MASTER, 1, RegionStatus.VALID, Stored.table(64, 1, true, 1, List.of(), vms));
    }

    private ByteBuffer store(List<VmRecord> vms) {
        segment.begin(null);
        assertTrue(segment.add(0, read(vms), images));
        return segment.content(changes);
    }

    /** Returns the stored size. */
    private int assertComesBack(List<VmRecord> vms) {
        ByteBuffer stored = store(vms);
        assertEquals(read(vms), new SegmentReader(1, stored, lastVms).next());
        return stored.limit();
    }

    @Test
    void shouldStoreLittleOfALargeTableAfterASmallChange() {
        assertTrue(assertComesBack(vms(1_000)) > 50_000);

        List<VmRecord> vms = vms(1_000); // Equal records, but other objects.
        assertTrue(assertComesBack(vms) < 1_000);
        vms.set(500, vm(500, 1024));
        assertTrue(assertComesBack(vms) < 1_000);
        vms.remove(0);
        assertTrue(assertComesBack(vms) < 1_000);
        vms.add(7, vm(2_000, 512));
        assertTrue(assertComesBack(vms) < 1_000);
        Collections.rotate(vms, 300);
        assertTrue(assertComesBack(vms) < 1_000);
    }

    @Test
    void shouldGiveEveryTableBackAfterAnyEdits() {
        Random random = new Random(1);
        List<VmRecord> vms = vms(12);
        for (int table = 0; table < 1_000; table++) {
            for (int edits = random.nextInt(4); edits > 0; edits--) {
                int at = random.nextInt(vms.size() + 1);
                switch (at == vms.size() ? 0 : random.nextInt(5)) {
                    case 0 -> vms.add(at, vm(random.nextInt(30), 512)); // Its id may be there already.
                    case 1 -> vms.remove(at);
                    case 2 -> vms.set(at, vm((int) vms.get(at).vm().low(), 1 + random.nextInt(3)));
                    case 3 -> Collections.swap(vms, at, random.nextInt(vms.size()));
                    default -> vms.subList(at, Math.min(vms.size(), at + 2)).clear();
                }
            }
            assertComesBack(table % 50 == 0 ? List.of() : vms);
        }
    }

    @Test
    void shouldStoreOnlyTheChangedClaimsOfEachHost() {
        for (int round = 0; round < 3; round++) {
            for (int host = 0; host < 2; host++) {
                Event read = readManifest(host, round);
                segment.begin(null);
                segment.add(0, read, images);
                ByteBuffer stored = segment.content(changes);

                assertEquals(read, new SegmentReader(1, stored, lastVms).next());
                assertEquals(round > 0, stored.limit() < 2_000);
                assertComesBack(vms(3));
            }
        }
    }

    private static Event readManifest(int host, int stopping) {
        List<Claim> claims = IntStream.range(0, 200)
                .mapToObj(vm -> new Claim(
                        new VmId(host, vm),
                        new Permit(64, vm + 1, host, 1),
                        vm == stopping ? ClaimState.STOPPING : ClaimState.RUNNING,
                        Claim.Migration.NONE,
                        false,
                        Claim.Problem.NONE,
                        0))
                .toList();
        Object manifest = Stored.manifest(host, 1, 1, 0, 0, true, 1_000, 64, 4_096, claims, List.of());
        return new Event.RegionRead(host, RegionKind.MANIFEST, 1, RegionStatus.VALID, manifest);
    }

    @Test
    void shouldHideTheNameOfAChangedVm() {
        images = new ImageWriter(new Pseudonyms());
        store(vms(3));

        ByteBuffer stored = store(vms(4));

        assertFalse(StandardCharsets.ISO_8859_1.decode(stored).toString().contains("payroll"));
    }

    @Test
    void shouldRefuseChangesWithoutTheirTable() {
        store(vms(3));
        ByteBuffer second = store(vms(3));

        assertThrows(RuntimeException.class, new SegmentReader(1, second, lastVms)::next);
    }

    @Test
    void shouldNeedNoEarlierFile(@TempDir Path directory) throws IOException {
        try (RecordingFiles files = new RecordingFiles(directory, 1)) {
            for (int table = 0; table < 6; table++) {
                segment.begin(table % 2 == 0 ? () -> new byte[1] : null);
                segment.add(0, read(vms(10 + table)), images);
                files.write(segment);
            }
        }

        ByteBuffer last = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("recording-1-3.lvr")))
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(RecordingFiles.HEAD_BYTES);
        assertEquals(1, Blocks.read(last).limit());
        assertEquals(read(vms(14)), new SegmentReader(1, Blocks.read(last), lastVms).next());
        assertEquals(read(vms(15)), new SegmentReader(1, Blocks.read(last), lastVms).next());
    }
}
