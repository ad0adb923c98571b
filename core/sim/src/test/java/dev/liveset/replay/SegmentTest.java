package dev.liveset.replay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.AllocatedBytes;
import dev.liveset.VmId;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.failover.PlannerVm;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.recovery.table.Stored;
import dev.liveset.sim.replay.LastVms;
import dev.liveset.sim.replay.SegmentReader;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whatever an agent can get comes out of a sheet as it went in. */
class SegmentTest {
    private static final int HOSTS = 5;

    private final Random random = new Random(7);
    private final Segment segment = new Segment(HOSTS, 1 << 20);
    private final ImageWriter images = new ImageWriter(null);

    private SegmentReader reader() {
        return new SegmentReader(HOSTS, segment.content(new TableChanges()), new LastVms());
    }

    @Test
    void shouldKeepEveryFieldOfWhatComesWithEveryBeat() throws Exception {
        HeartbeatMessage beat = new HeartbeatMessage();
        fill(beat);
        StatefileSnapshot disk = new StatefileSnapshot(HOSTS);
        fill(disk);
        fill(disk.global);
        disk.global.poolState = PoolState.ACTIVE;
        disk.globalStatus = SectionStatus.CORRUPT;
        disk.strangers[3] = "f".repeat(32);
        for (int host = 0; host < HOSTS; host++) {
            disk.status[host] = SectionStatus.VALID;
            fill(disk.section[host]);
        }
        segment.begin(null);
        segment.add(11, new Event.PacketReceived(beat), images);
        segment.add(12, new Event.StatefileRead(disk), images);
        segment.decided(-77);
        segment.add(13, new Event.SectionWritten().with(true, 9), images);
        Event vms = new Event.VmsListed(Set.of(new VmId(3, 4), new VmId(-5, 6)));
        segment.add(14, vms, images);

        SegmentReader reader = reader();
        assertSame(
                beat,
                assertInstanceOf(Event.PacketReceived.class, reader.next()).message());
        assertEquals(11, reader.nowNanos());
        assertEquals(DecisionDigest.NOTHING, reader.decisions());
        StatefileSnapshot read =
                assertInstanceOf(Event.StatefileRead.class, reader.next()).snapshot();
        assertEquals(-77, reader.decisions());
        assertSame(disk, read);
        assertSame(disk.global, read.global);
        for (int host = 0; host < HOSTS; host++) {
            assertSame(disk.section[host], read.section[host]);
        }
        assertArrayEquals(disk.strangers, read.strangers);
        Event.SectionWritten written = assertInstanceOf(Event.SectionWritten.class, reader.next());
        assertTrue(written.ok);
        assertEquals(9, written.beganNanos);
        assertEquals(vms, reader.next());
        assertEquals(14, reader.nowNanos());
        assertNull(reader.next());
    }

    @Test
    void shouldHideVmNamesInThePlannersInput() {
        PlannerVm vm = PlannerVm.named("payroll", 512);
        byte[] hidden = new ImageWriter(new Pseudonyms()).write(vm);

        assertTrue(new String(images.write(vm), StandardCharsets.ISO_8859_1).contains("payroll"));
        assertFalse(new String(hidden, StandardCharsets.ISO_8859_1).contains("payroll"));
    }

    @Test
    void shouldHideWhatIsSaidOfVmsUnlessItIsAskedFor() {
        VmId vm = new VmId(1, 2);
        Event said = new Event.VmStarted(vm, 5, CallOutcome.FAILED, "disk of payroll is full", false);
        segment.begin(null);
        segment.add(1, said, images);
        segment.add(2, said, new ImageWriter(new Pseudonyms()));
        SegmentReader reader = reader();
        assertEquals(said, reader.next());
        Event.VmStarted hidden = assertInstanceOf(Event.VmStarted.class, reader.next());
        assertEquals(vm, hidden.vm());
        assertEquals(CallOutcome.FAILED, hidden.outcome());
        assertTrue(hidden.why().matches("~[0-9a-f]{12}"), hidden::why);
    }

    @Test
    void shouldKeepLargeTablesInOrderAlthoughTheyAreSerializedLater() {
        List<VmRecord> vms = IntStream.range(0, 600)
                .mapToObj(vm -> VmRecord.agile(new VmId(1, vm), "vm" + vm, 512, VmRecord.Protection.RESTART))
                .toList();
        PoolTable table = Stored.table(64, 1, true, 1, List.of(), vms);
        Event read = new Event.RegionRead(0, RegionKind.MASTER, 1, RegionStatus.VALID, table);
        List<Event> events = List.of(read, Event.Tick.INSTANCE, read, read);
        segment.begin(null);
        for (int step = 0; step < events.size(); step++) {
            assertTrue(segment.add(step, events.get(step), images));
            segment.decided(step + 1);
        }
        assertTrue(segment.left() > (1 << 20) - 100);

        SegmentReader reader = reader();
        for (int step = 0; step < events.size(); step++) {
            assertEquals(events.get(step), reader.next());
            assertEquals(step, reader.nowNanos());
            assertEquals(step + 1, reader.decisions());
        }
        assertNull(reader.next());
    }

    @Test
    void shouldTellTwoDecisionsApart() {
        DecisionDigest decisions = new DecisionDigest(HOSTS);
        Effect.SendHeartbeat beat = new Effect.SendHeartbeat();
        Effect.FeedWatchdog feed = new Effect.FeedWatchdog();
        int before = decisions.of(List.of(beat, feed));
        feed.deadlineNanos++;
        int later = decisions.of(List.of(beat, feed));
        assertNotEquals(before, later);
        beat.message.sinceHeartbeatMillis[HOSTS - 1]++;
        assertNotEquals(later, decisions.of(List.of(beat, feed)));
        assertNotEquals(
                decisions.of(List.of(new Effect.ReadRegion(1, RegionKind.MANIFEST))),
                decisions.of(List.of(new Effect.ReadRegion(2, RegionKind.MANIFEST))));
        assertEquals(DecisionDigest.NOTHING, decisions.of(List.of()));
    }

    @Test
    void shouldAllocateNothingForWhatComesWithEveryBeat() {
        List<Event> events = List.of(
                Event.Tick.INSTANCE,
                new Event.PacketReceived(new HeartbeatMessage()),
                new Event.StatefileRead(new StatefileSnapshot(HOSTS)),
                new Event.SectionWritten());
        List<Effect> effects =
                List.of(new Effect.SendHeartbeat(), new Effect.WriteSection(), new Effect.FeedWatchdog());
        DecisionDigest decisions = new DecisionDigest(HOSTS);
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20; round++) {
            long before = AllocatedBytes.now();
            for (int i = 0; i < 1_000; i++) {
                segment.begin(null);
                for (int event = 0; event < events.size(); event++) {
                    segment.add(i, events.get(event), images);
                    segment.decided(decisions.of(effects));
                }
            }
            least = Math.min(least, AllocatedBytes.now() - before);
        }
        assertEquals(0, least);
    }

    /** Gives every number of an object a value of its own. */
    private void fill(Object object) throws IllegalAccessException {
        for (Field field : object.getClass().getFields()) {
            Object value = field.get(object);
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            if (value instanceof int[] numbers) {
                for (int i = 0; i < numbers.length; i++) {
                    numbers[i] = random.nextInt();
                }
            } else if (field.getType() == int.class) {
                field.setInt(object, random.nextInt());
            } else if (field.getType() == long.class) {
                field.setLong(object, random.nextLong());
            } else if (field.getType() == boolean.class) {
                field.setBoolean(object, true);
            } else if (field.getType() == String.class) {
                field.set(object, "text " + random.nextInt());
            }
        }
    }

    /** Of arrays by host only the pool's hosts count; other objects in it are compared apart. */
    private static void assertSame(Object expected, Object actual) throws IllegalAccessException {
        for (Field field : expected.getClass().getFields()) {
            if (Modifier.isStatic(field.getModifiers()) || field.getType() == HostSection[].class) {
                continue;
            }
            Object value = field.get(expected);
            if (value != null && value.getClass().isArray()) {
                for (int host = 0; host < HOSTS; host++) {
                    assertEquals(Array.get(value, host), Array.get(field.get(actual), host), field.getName());
                }
            } else if (field.getType().isPrimitive() || value instanceof String || value instanceof Enum) {
                assertEquals(value, field.get(actual), field.getName());
            }
        }
    }
}
