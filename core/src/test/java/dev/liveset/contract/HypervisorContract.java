package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.VmStop.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What Liveset expects of a hypervisor, as tests: inherit them and supply the hypervisor of a host on which none of your VMs
 * runs. A test is skipped only for an ability that the hypervisor lacks. If it overrides {@code look}, supply
 * {@link #endings}; if it moves running VMs, supply {@link #neighbour} and {@link #unreachable}.
 */
@Timeout(300)
public abstract class HypervisorContract {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(6);
    private static final Duration WITHIN = Duration.ofSeconds(60);

    /** The hypervisor under test; it has the same VMs throughout a test. */
    protected abstract Hypervisor hypervisor() throws Exception;

    /** Three VMs that it can start, all at the same time. */
    protected abstract List<VmRecord> vms() throws Exception;

    /** A VM whose start fails. */
    protected abstract VmRecord brokenVm() throws Exception;

    /**
     * A new hypervisor for the same host, as the next process would create it. The test does not use the first one
     * afterwards. The default is right if {@link #hypervisor} creates a new object at each call.
     */
    protected Hypervisor successor() throws Exception {
        return hypervisor();
    }

    /**
     * For each way to end that {@link Hypervisor#look} tells, something outside that ends a running VM in that way. If it
     * tells none, give one for {@link VmState#GONE}.
     */
    protected Map<VmState, Ending> endings() throws Exception {
        return Map.of();
    }

    /** A host to which running VMs can be moved, with its hypervisor; null when they cannot. */
    protected Neighbour neighbour() throws Exception {
        return null;
    }

    /** A host that a running VM cannot reach; null when none can be moved. */
    protected HostConfig unreachable() throws Exception {
        return null;
    }

    /** Ends a VM without the hypervisor being told to. */
    @FunctionalInterface
    public interface Ending {
        void end(VmId vm) throws Exception;
    }

    /**
     * Another host.
     *
     * @param host as the pool knows it
     * @param hypervisor its VMs
     */
    public record Neighbour(HostConfig host, Hypervisor hypervisor) {}

    @Test
    void shouldListAVmFromItsStartToItsStop() throws Exception {
        VmRecord vm = vms().get(0);
        assertFalse(runs(vm), "no VM of the test runs at first");
        hypervisor().start(vm, PERMIT);
        assertTrue(runs(vm));
        assertEquals(VmState.RUNNING, state(hypervisor(), vm));
        hypervisor().stop(vm.vm(), PERMIT);
        assertFalse(runs(vm));
        assertFalse(state(hypervisor(), vm).isHere());
        hypervisor().start(vm, PERMIT);
        assertEquals(VmState.RUNNING, state(hypervisor(), vm), "it runs again after an end");
        hypervisor().stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldTakeTheStartOfARunningVmAndTheStopOfAStoppedOneForDone() throws Exception {
        VmRecord vm = vms().get(0);
        hypervisor().stop(vm.vm(), PERMIT);
        hypervisor().start(vm, PERMIT);
        hypervisor().start(vm, PERMIT);
        assertTrue(runs(vm));
        hypervisor().stop(vm.vm(), PERMIT);
        assertFalse(runs(vm), "there was one instance of it, not two");
        hypervisor().stop(vm.vm(), PERMIT);
        assertFalse(runs(vm));
    }

    @ParameterizedTest
    @EnumSource(Reason.class)
    void shouldHaveNothingRunningAfterAStopWhateverItsReason(Reason reason) throws Exception {
        VmRecord vm = vms().get(0);
        VmStop order = new VmStop(vm.vm(), PERMIT, reason, null, Duration.ofSeconds(8));
        hypervisor().start(vm, PERMIT);
        hypervisor().stop(order);
        assertFalse(runs(vm));
        assertDoesNotThrow(() -> hypervisor().stop(order), "it does not run any more");
    }

    /** The pool starts the VM on another host as soon as a shutdown has succeeded. */
    @ParameterizedTest
    @EnumSource(names = {"SHUTDOWN", "MOVE"})
    void shouldHaveNothingRunningAfterAShutdownThatSucceeded(Reason reason) throws Exception {
        VmRecord vm = vms().get(0);
        VmStop order = new VmStop(vm.vm(), PERMIT, reason, null, Duration.ofSeconds(8));
        hypervisor().start(vm, PERMIT);
        try {
            if (!hypervisor().shutDown(order, SHUTDOWN_TIMEOUT)) {
                hypervisor().stop(order);
            }
            assertFalse(runs(vm), "shutDown must wait until the guest has ended");
            assertFalse(state(hypervisor(), vm).isHere(), "shutDown must wait until the guest has ended");
            assertTrue(hypervisor().shutDown(order, SHUTDOWN_TIMEOUT), "a VM that does not run has shut down");
        } finally {
            hypervisor().stop(vm.vm(), PERMIT);
        }
    }

    /** VMs outlive a restart of the host's process. One that the next process misses is started a second time. */
    @Test
    void shouldListAndStopTheVmsOfAnEarlierProcess() throws Exception {
        VmRecord vm = vms().get(0);
        Hypervisor earlier = hypervisor();
        earlier.start(vm, PERMIT);
        Hypervisor next = successor();
        try {
            assertNotSame(earlier, next, "override successor(), and return a new hypervisor for the same host");
            assertTrue(next.running().contains(vm.vm()), "a VM of an earlier process is not listed");
            assertEquals(VmState.RUNNING, state(next, vm), "a VM of an earlier process is not listed");
        } finally {
            next.stop(vm.vm(), PERMIT);
        }
        assertFalse(next.running().contains(vm.vm()), "a VM of an earlier process is not stopped");
    }

    @Test
    void shouldPassOnEveryCallIfItWrapsAnother() throws Exception {
        Hypervisor hypervisor = hypervisor();
        assertDoesNotThrow(() -> ForwardingHypervisor.requireComplete(hypervisor));
    }

    @Test
    void shouldHaveNothingRunningAfterAStartThatThrew() throws Exception {
        VmRecord broken = brokenVm();
        Exception why = assertThrows(Exception.class, () -> hypervisor().start(broken, PERMIT));
        assertFalse(why.getMessage().isBlank(), "the exception says why, for people");
        if (!(why instanceof VmNotStartedException)) {
            hypervisor().stop(broken.vm(), PERMIT); // The VM is in doubt, and only a stop that returns ends that.
        }
        assertFalse(runs(broken));
        assertFalse(state(hypervisor(), broken).isHere());
        assertDoesNotThrow(() -> hypervisor().stop(broken.vm(), PERMIT), "a VM that never ran can be stopped");
    }

    /** A VM that were missing from the list in the middle of its start would be started on another host too. */
    @Test
    void shouldNotLoseSightOfVmsWhileTheyStart() throws Exception {
        List<VmRecord> vms = vms();
        ExecutorService starters = Executors.newFixedThreadPool(vms.size());
        try {
            List<Future<?>> starts = new ArrayList<>();
            for (VmRecord vm : vms) {
                starts.add(starters.submit(() -> {
                    hypervisor().start(vm, PERMIT);
                    return null;
                }));
            }
            Set<VmId> seen = Set.of();
            boolean over = false;
            while (!over) {
                over = starts.stream().allMatch(Future::isDone); // First: then the last list has them all.
                Set<VmId> now = hypervisor().running();
                assertTrue(now.containsAll(seen), () -> "a VM was listed and is not any more");
                seen = now;
            }
            for (Future<?> start : starts) {
                start.get();
            }
            assertTrue(seen.containsAll(vms.stream().map(VmRecord::vm).toList()));
        } finally {
            starters.shutdown();
            boolean unused = starters.awaitTermination(60, TimeUnit.SECONDS); // Nothing starts after its stop.
            for (VmRecord vm : vms) {
                hypervisor().stop(vm.vm(), PERMIT);
            }
        }
    }

    @Test
    void shouldTellHowAVmEnded() throws Exception {
        boolean looks = hypervisor().getClass().getMethod("look").getDeclaringClass() != Hypervisor.class;
        assumeTrue(looks || !endings().isEmpty(), "this hypervisor does not tell how VMs end");
        assertFalse(endings().isEmpty(), "the hypervisor overrides look, so override endings()");
        VmRecord vm = vms().get(0);
        for (Map.Entry<VmState, Ending> ending : endings().entrySet()) {
            hypervisor().start(vm, PERMIT);
            assertEquals(VmState.RUNNING, state(hypervisor(), vm));
            ending.getValue().end(vm.vm());
            VmState told = state(hypervisor(), vm);
            while (told.isHere()) { // It may take its time to end.
                told = state(hypervisor(), vm);
            }
            assertEquals(ending.getKey(), told);
            assertEquals(ending.getKey(), state(hypervisor(), vm), "it is told more than once");
            if (ending.getKey() == VmState.SAVED) { // An adapter may refuse an ordinary start, which loses that memory.
                hypervisor().start(vm.withAttributes(Attributes.anyway(true)), PERMIT);
                hypervisor().stop(vm.vm(), PERMIT);
            }
        }
    }

    @Test
    void shouldMoveARunningVm() throws Exception {
        assumeTrue(hypervisor().movesRunningVms(), "this hypervisor moves no running VMs");
        Neighbour there = neighbour();
        assertNotNull(there, "the hypervisor moves running VMs, so override neighbour()");
        VmRecord vm = vms().get(0);
        hypervisor().start(vm, PERMIT);
        hypervisor().move(new VmMove(vm, PERMIT, there.host(), WITHIN));
        try {
            assertFalse(runs(vm));
            assertFalse(state(hypervisor(), vm).isHere());
            assertEquals(VmState.RUNNING, state(there.hypervisor(), vm));
        } finally {
            there.hypervisor().stop(vm.vm(), PERMIT);
        }
    }

    @Test
    void shouldStillRunAVmThatCouldNotBeMoved() throws Exception {
        assumeTrue(hypervisor().movesRunningVms(), "this hypervisor moves no running VMs");
        HostConfig nowhere = unreachable();
        assertNotNull(nowhere, "the hypervisor moves running VMs, so override unreachable()");
        VmRecord vm = vms().get(0);
        hypervisor().start(vm, PERMIT);
        VmMove order = new VmMove(vm, PERMIT, nowhere, WITHIN);
        Exception why = assertThrows(Exception.class, () -> hypervisor().move(order));
        assertFalse(why.getMessage().isBlank(), "the exception says why, for people");
        assertEquals(VmState.RUNNING, state(hypervisor(), vm));
        hypervisor().stop(vm.vm(), PERMIT);
    }

    private boolean runs(VmRecord vm) throws Exception {
        return hypervisor().running().contains(vm.vm());
    }

    private static VmState state(Hypervisor hypervisor, VmRecord vm) throws Exception {
        List<VmState> told = hypervisor.look().stream()
                .filter(sight -> sight.vm().equals(vm.vm()))
                .map(VmSight::state)
                .toList();
        assertTrue(told.size() <= 1, "a VM is told of once");
        return told.isEmpty() ? VmState.GONE : told.get(0);
    }
}
