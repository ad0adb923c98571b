package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.io.ReservationReport.Status;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReservingHypervisorTest {
    private static final List<HostId> IDS = List.of(
            HostId.parse("10000000-1111-4222-8333-444444444400"),
            HostId.parse("11010101-1111-4222-8333-444444444401"),
            HostId.parse("12020202-1111-4222-8333-444444444402"));
    private static final PoolConfig POOL = new PoolConfig(
            "test",
            Generation.parse("c0ffee00-1234-4567-89ab-cdef01234567"),
            IDS.stream()
                    .map(id -> new HostConfig(id, "h" + IDS.indexOf(id), List.of()))
                    .toList(),
            Timings.builder().build(),
            PoolConfig.Mode.STRICT);
    private static final VmId VM = new VmId(1, 2);
    private static final VmRecord RECORD = VmRecord.agile(VM, "vm", 1, VmRecord.Protection.RESTART);
    private static final Permit PERMIT = new Permit(1, 1, 0, 1);

    private final Disk disk = new Disk();
    private final List<String> told = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();

    /** A disk as the standard describes it, or one that answers everything in the same way. */
    private static final class Disk implements DiskReservation {
        final Set<Long> keys = new HashSet<>();
        long holder;
        Status always;

        boolean takesWritesOf(int host) {
            return holder == 0 || keys.contains(DiskReservation.keyOf(IDS.get(host)));
        }

        private ReservationReport answer(boolean done, String what) {
            Status status = done ? Status.DONE : Status.CONFLICT;
            return new ReservationReport(always == null ? status : always, what);
        }

        @Override
        public ReservationReport register(long key) {
            if (always == null) {
                keys.add(key);
            }
            return answer(true, "registered");
        }

        @Override
        public ReservationReport preempt(long key, long other) {
            boolean taken = keys.contains(key) && keys.remove(other);
            holder = taken && holder == other ? key : holder;
            return answer(taken, "taken away");
        }

        @Override
        public ReservationReport reserve(long key) {
            holder = holder == 0 && keys.contains(key) ? key : holder;
            return answer(holder == key, "reserved");
        }

        @Override
        public ReservationReport unregister(long key) {
            boolean known = keys.remove(key);
            holder = holder == key ? 0 : holder;
            return answer(known, "given back");
        }
    }

    /** Writes down each call, and which hosts the disk lets write by then. */
    private final class Vms implements Hypervisor {
        final Set<VmId> running = new HashSet<>();
        VmState state = VmState.RUNNING;
        boolean fails;

        private void called(String what) {
            calls.add(what + ", " + writers());
            if (fails) {
                throw new IllegalStateException("it still runs");
            }
        }

        @Override
        public Set<VmId> running() {
            return running;
        }

        @Override
        public Collection<VmSight> look() {
            return running.stream().map(vm -> new VmSight(vm, state, "")).toList();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            called("start");
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            called("stop");
        }

        @Override
        public void stop(VmStop order) {
            called("stop for " + order.reason());
        }

        @Override
        public boolean movesRunningVms() {
            return true;
        }

        @Override
        public void move(VmMove order) {
            called("move to " + order.to().name());
        }
    }

    private String writers() {
        return IntStream.range(0, IDS.size())
                .filter(disk::takesWritesOf)
                .mapToObj(host -> "h" + host)
                .collect(Collectors.joining(" ", "written by ", ""));
    }

    private ReservingHypervisor on(int host, Hypervisor vms) {
        return on(host, vms, vm -> List.of(disk));
    }

    private ReservingHypervisor on(int host, Hypervisor vms, Function<VmId, List<DiskReservation>> disks) {
        return new ReservingHypervisor(
                vms, POOL, IDS.get(host), disks, report -> told.add(report.status() + " " + report.evidence()));
    }

    @Test
    void shouldHaveTheDiskRefuseTheFormerHostBeforeTheVmStarts() throws Exception {
        on(0, new Vms()).start(RECORD, PERMIT);
        on(1, new Vms()).start(RECORD, PERMIT);
        assertEquals(List.of("start, written by h0", "start, written by h1"), calls);
        assertEquals(List.of("DONE reserved", "DONE host h0: taken away", "DONE reserved"), told);
    }

    @Test
    void shouldGiveItsKeyBackOnlyWhenTheVmHasStopped() throws Exception {
        Vms vms = new Vms();
        ReservingHypervisor host = on(0, vms);
        host.start(RECORD, PERMIT);
        vms.fails = true;
        assertThrows(IllegalStateException.class, () -> host.stop(VM, PERMIT));
        assertEquals("written by h0", writers());
        vms.fails = false;
        host.stop(new VmStop(VM, PERMIT, VmStop.Reason.SHUTDOWN, null, Duration.ofSeconds(1)));
        assertEquals("written by h0 h1 h2", writers());
        host.stop(VM, PERMIT);
        assertEquals(
                List.of(
                        "start, written by h0",
                        "stop, written by h0",
                        "stop for SHUTDOWN, written by h0",
                        "stop, written by h0 h1 h2"),
                calls);
        assertEquals(List.of("DONE reserved", "DONE given back"), told);
    }

    @Test
    void shouldLetTheNextHostWriteWhileAVmMovesThere() throws Exception {
        Vms vms = new Vms();
        ReservingHypervisor source = on(0, vms);
        source.start(RECORD, PERMIT);
        assertTrue(source.movesRunningVms());
        VmMove order = new VmMove(RECORD, PERMIT, POOL.hosts().get(1), Duration.ofSeconds(1));
        vms.fails = true;
        assertThrows(IllegalStateException.class, () -> source.move(order));
        assertEquals("written by h0", writers());
        vms.fails = false;
        source.move(order);
        on(1, new Vms()).start(RECORD, PERMIT);
        assertEquals(
                List.of(
                        "start, written by h0",
                        "move to h1, written by h0 h1 h2",
                        "move to h1, written by h0 h1 h2",
                        "start, written by h1"),
                calls);
    }

    @Test
    void shouldLetInAVmThatAnotherToolMovesHere() throws Exception {
        on(0, new Vms()).start(RECORD, PERMIT);
        Vms vms = new Vms();
        vms.running.add(VM);
        ReservingHypervisor destination = on(1, vms);
        destination.look();
        assertEquals("written by h0", writers());
        vms.state = VmState.ARRIVING;
        assertEquals(1, destination.look().size());
        destination.look();
        assertEquals("written by h0 h1", writers());
        assertEquals(List.of("DONE reserved", "DONE registered"), told);
        destination.move(new VmMove(RECORD, PERMIT, POOL.hosts().get(2), Duration.ofSeconds(1)));
        assertEquals("move to h2, written by h0 h1 h2", calls.get(1));
    }

    @Test
    void shouldStartAVmWhoseDiskKnowsNoReservations() throws Exception {
        disk.always = Status.UNSUPPORTED;
        ReservingHypervisor host = on(0, new Vms());
        host.start(RECORD, PERMIT);
        host.move(new VmMove(RECORD, PERMIT, POOL.hosts().get(1), Duration.ofSeconds(1)));
        assertEquals(List.of("start, written by h0 h1 h2", "move to h1, written by h0 h1 h2"), calls);
        assertEquals(List.of("UNSUPPORTED registered", "UNSUPPORTED registered"), told);
    }

    @Test
    void shouldNotStartAVmThatCouldNotWrite() {
        disk.always = Status.FAILED;
        ReservingHypervisor host = on(0, new Vms());
        Exception refused = assertThrows(VmNotStartedException.class, () -> host.start(RECORD, PERMIT));
        assertEquals("the VM could not write to its disk: registered", refused.getMessage());
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldNotStartAVmWhoseDiskAHostOutsideOfThePoolHolds() {
        disk.register(7);
        disk.reserve(7);
        ReservingHypervisor host = on(0, new Vms());
        Exception refused = assertThrows(VmNotStartedException.class, () -> host.start(RECORD, PERMIT));
        assertEquals("a host outside of the pool holds the VM's disk: reserved", refused.getMessage());
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldNotDenyThatAVmRunsWhichHasArrivedHere() throws Exception {
        disk.always = Status.FAILED;
        Vms vms = new Vms();
        vms.running.add(VM);
        on(0, vms).start(RECORD, PERMIT);
        assertEquals(1, calls.size());
        assertEquals(
                List.of("FAILED the disks of VM " + VM + ": the VM could not write to its disk: registered"), told);
    }

    @Test
    void shouldTellThatAVmHasStoppedWhateverItsDisksDo() throws Exception {
        ReservingHypervisor host = on(0, new Vms(), vm -> {
            throw new IllegalStateException("no such volume");
        });
        host.stop(VM, PERMIT);
        assertEquals(1, calls.size());
        assertEquals(List.of("FAILED the disks of VM " + VM + ": no such volume"), told);
    }
}
