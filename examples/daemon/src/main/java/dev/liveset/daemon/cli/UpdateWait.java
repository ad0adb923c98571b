package dev.liveset.daemon.cli;

import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Decides whether {@code pool update} waits once more for VMs to leave a host, or to return to it. One request waits for
 * 15 minutes, and a backup can take hours.
 */
final class UpdateWait {
    /** The reasons of a VM that is down, and that no host's return will bring up. */
    private static final Set<Problem.Code> FAILED_STARTS = Set.of(
            Problem.Code.VM_START_FAILED,
            Problem.Code.VM_START_FAILING,
            Problem.Code.VM_KEEPS_ENDING,
            Problem.Code.VM_DISK_LOCKED);

    private final String name;
    private final HostView.State expected;
    private boolean hasSpareRound = true;

    /** @param expected the host's state while the VMs move */
    UpdateWait(String name, HostView.State expected) {
        this.name = name;
        this.expected = expected;
    }

    /** Whether a start is under way. A VM that keeps failing looks sound during each attempt. */
    static boolean isStartOpen(PoolView view) {
        return view.vms().stream()
                .anyMatch(vm -> vm.state() == VmView.State.UNKNOWN
                        || vm.state() == VmView.State.STARTING
                                && vm.whyNotRunning().isEmpty());
    }

    /** Returns the VMs that fail to start already, and that the return of one of these hosts could wait for in vain. */
    static List<VmView> hopeless(PoolView view, List<String> hosts) {
        return view.vms().stream()
                .filter(vm -> vm.shouldRun()
                        && vm.whyNotRunning()
                                .filter(why -> FAILED_STARTS.contains(why.code()))
                                .isPresent()
                        && vm.allowedHosts().stream().map(HostView::name).anyMatch(hosts::contains))
                .toList();
    }

    /**
     * Whether all that holds the VMs up ends by itself. A move gets one more request, because the job that it has waited
     * for may have ended just before the limit.
     */
    boolean goesOn(PoolView view) {
        Optional<UUID> host = view.hosts().stream()
                .filter(one -> one.name().equals(name) && one.state() == expected)
                .map(HostView::id)
                .findFirst();
        if (view.isStale() || host.isEmpty()) {
            return false;
        }
        List<VmView> late =
                view.vms().stream().filter(vm -> isLate(vm, host.get())).toList();
        List<VmView> held = late.stream().filter(vm -> !isMoving(vm)).toList();
        boolean waits = held.isEmpty()
                ? hasSpareRound && !late.isEmpty()
                : held.stream().allMatch(vm -> has(vm, Problem.Code.VM_MOVE_AWAITS_JOB));
        hasSpareRound = !held.isEmpty();
        return waits;
    }

    private boolean isLate(VmView vm, UUID host) {
        return vm.state() == VmView.State.STOPPING
                ? expected == HostView.State.ENTERING_MAINTENANCE
                        && vm.host().map(HostView::id).equals(Optional.of(host))
                : vm.whyNotMoved().flatMap(Problem::host).equals(Optional.of(host));
    }

    private static boolean isMoving(VmView vm) {
        return vm.state() == VmView.State.STOPPING && vm.whyNotRunning().isEmpty()
                || has(vm, Problem.Code.VM_MOVE_PENDING);
    }

    private static boolean has(VmView vm, Problem.Code code) {
        return vm.whyNotMoved().filter(why -> why.code() == code).isPresent();
    }
}
