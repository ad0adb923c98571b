package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.region.Geometry;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.AttributeSpace;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Labels, requirements and resources on the statefile and in commands. */
class LabelStorageTest {
    private static final PoolConfig POOL = TestPool.strict();
    private static final PoolKeys KEYS = PoolKeys.none();
    private static final int VMS = 600;

    /** The most that one owner can have. */
    private static final Attributes FULL = new Attributes(
            "later=" + "x".repeat(474), "a=" + "ü".repeat(159), "b=" + "x".repeat(94), "c".repeat(62) + "=1");

    private static VmRecord vm(int number, Attributes attributes) {
        return VmRecord.agile(new VmId(1, number), "vm" + number, 1, VmRecord.Protection.RESTART)
                .withAttributes(attributes);
    }

    private static PoolTable table(long sequence, List<VmRecord> vms, Attributes others) {
        List<Attributes> hosts = Collections.nCopies(HostSet.MAX_HOSTS, others);
        return new PoolTable(64, sequence, true, 1, List.of(), vms, false, PoolIntent.NONE, others, hosts);
    }

    private static List<VmRecord> vms(Attributes attributes) {
        return new ArrayList<>(IntStream.range(0, VMS)
                .mapToObj(number -> vm(number, attributes))
                .toList());
    }

    private static ImageVdi formatted(StatefileRoom room) throws IOException {
        ImageVdi disk = ImageVdi.ofSize(room.sizeBytes(POOL));
        StatefileFormat.format(disk, POOL, room, KEYS);
        return disk;
    }

    private static StatefileStore store(int host, ImageVdi disk) {
        return new StatefileStore(new PoolCodec(POOL, host, KEYS), 5, disk);
    }

    @Test
    void shouldHoldTheLargestTableAndFollowItsGrowth() throws IOException {
        assertTrue(AttributeSpace.bytes(FULL) <= Geometry.OWNER_BYTES);
        ImageVdi disk = formatted(new StatefileRoom(VMS, false));
        try (StatefileStore master = store(0, disk);
                StatefileStore member = store(1, disk)) {
            long sequence = 0;
            for (Attributes each : List.of(Attributes.NONE, new Attributes("", "a=1", "", ""), FULL, Attributes.NONE)) {
                PoolTable table = table(++sequence, vms(each), each);
                master.writeTable(table, sequence);

                RegionContent expected = new RegionContent(RegionStatus.VALID, table);
                assertEquals(expected, member.readRegion(0, RegionKind.MASTER));
                try (StatefileStore restarted = store(0, disk)) {
                    assertEquals(expected, restarted.readRegion(0, RegionKind.MASTER));
                }
            }
        }
    }

    /** A host has as many readers as its memory allows, and a failover's time depends on their number. */
    @Test
    void shouldAskForMemoryOnlyForTheLabelsThatAnyReaderHasMet() throws IOException {
        ImageVdi disk = formatted(new StatefileRoom(VMS, false));
        int whole = new Geometry(1, VMS).regionBytes(RegionKind.MASTER);
        try (StatefileStore master = store(0, disk);
                RegionStore member = new RegionStore(new PoolCodec(POOL, 1, KEYS), disk);
                RegionStore reader = new RegionStore(new PoolCodec(POOL, 1, KEYS), disk)) {
            member.read(0, RegionKind.MASTER);
            reader.takeGeometryOf(member);
            assertEquals(whole, member.largestBytes(), "an empty table says nothing about the others");

            master.writeTable(table(1, vms(Attributes.NONE), Attributes.NONE), 1);
            reader.read(0, RegionKind.MASTER);
            int compact = new Geometry(1, VMS, true).regionBytes(RegionKind.MASTER);
            assertEquals(compact, member.largestBytes());
            assertEquals(compact, master.regionBytes());

            master.writeTable(table(2, vms(FULL), FULL), 2);
            reader.read(0, RegionKind.MASTER);
            assertEquals(whole, member.largestBytes());
            assertEquals(whole, master.regionBytes());
        }
    }

    @Test
    void shouldParseOnlyTheLabelsThatHaveChanged() throws IOException {
        ImageVdi disk = formatted(new StatefileRoom(VMS, false));
        try (StatefileStore master = store(0, disk);
                StatefileStore member = store(1, disk)) {
            List<VmRecord> vms = vms(FULL);
            master.writeTable(table(1, vms, Attributes.NONE), 1);
            PoolTable before =
                    (PoolTable) member.readRegion(0, RegionKind.MASTER).content();
            vms.set(9, vm(9, new Attributes("", "a=2", "", "")));
            vms.remove(20);
            master.writeTable(table(2, vms, Attributes.NONE), 2);

            PoolTable after =
                    (PoolTable) member.readRegion(0, RegionKind.MASTER).content();

            assertEquals(vms, after.vms());
            assertSame(before.vms().get(10), after.vms().get(10));
            assertSame(before.vms().get(31).attributes(), after.vms().get(30).attributes());
        }
    }

    private static StatefileRoom roomAfterMove(int release) throws IOException {
        ImageVdi old = formatted(new StatefileRoom(10, true));
        HostSection section = new HostSection();
        section.release = release;
        section.weight = 1;
        section.trailer = true;
        section.incarnation = 5;
        section.longSequence = 1;
        try (StatefileStore host = store(0, old)) {
            host.writeSection(section);
        }
        ImageVdi next = ImageVdi.ofSize(new StatefileRoom(10, false).sizeBytes(POOL));
        StatefileMove.prepare(old, next, POOL, 10, KEYS);
        return StatefileRoom.of(next, POOL, KEYS);
    }

    @Test
    void shouldGiveAPoolRoomWhenItMovesUnlessAHostCouldNotReadThat() throws IOException {
        assertEquals(new StatefileRoom(10, false), roomAfterMove(HostSection.THIS_RELEASE));
        assertEquals(new StatefileRoom(10, true), roomAfterMove(800));
    }

    @Test
    void shouldSendTheLargestVmInOneDatagram() {
        try (OrderCodec sender = new OrderCodec(POOL, 0, KEYS);
                OrderCodec master = new OrderCodec(POOL, 1, KEYS)) {
            for (PoolCommand command : List.of(PoolCommand.add(vm(1, FULL)), PoolCommand.editHost(2, FULL))) {
                CommandPacket packet = CommandPacket.of(0, 1, 1, 1, CommandPacket.Ticket.NONE, command);
                assertEquals(packet, master.decode(sender.encode(packet), 0));
            }
        }
    }

    @Test
    void shouldRefuseOnlyAMoveThatWouldLoseTheRoomForLabels() {
        assertThrows(LivesetException.class, () -> new StatefileRoom(10, true).requireLayoutFor(false));
        new StatefileRoom(10, true).requireLayoutFor(true);
        new StatefileRoom(10, false).requireLayoutFor(false);
    }
}
