package dev.liveset.member.update;

import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides whether a rolling update waits once more for VMs to leave a host, or to return to it. One request waits for 15
 * minutes, and a backup or a migration can take hours. Pure.
 */
final class UpdateWait {
    private final UUID host;
    private final HostView.State expected;
    private boolean hasSpareRound = true;

    /** @param expected the host's state while the VMs move */
    UpdateWait(UUID host, HostView.State expected) {
        this.host = host;
        this.expected = expected;
    }

    /**
     * Whether all that holds the VMs up ends by itself. A move gets one more request, because the job that it has waited
     * for may have ended just before the limit.
     *
     * @param wasLong false if the request has given up early, as it does for a migration that keeps failing
     */
    boolean goesOn(PoolView view, boolean wasLong) {
        if (view.isStale() || UpdateCalls.host(host, view).state() != expected) {
            return false;
        }
        List<VmView> late = late(view);
        List<VmView> held = late.stream().filter(vm -> !isMoving(vm)).toList();
        boolean migrates = wasLong && late.stream().anyMatch(vm -> vm.state() == VmView.State.MIGRATING);
        boolean waits = held.isEmpty()
                ? (hasSpareRound || migrates) && !late.isEmpty()
                : held.stream().allMatch(vm -> has(vm, Problem.Code.VM_MOVE_AWAITS_JOB));
        hasSpareRound = !held.isEmpty();
        return waits;
    }

    /** Says what one of the VMs waits for, or nothing. */
    String news(PoolView view) {
        return late(view).stream()
                .flatMap(vm -> vm.whyNotMoved().stream())
                .map(Problem::message)
                .findFirst()
                .orElse("");
    }

    private List<VmView> late(PoolView view) {
        return expected == HostView.State.ENTERING_MAINTENANCE
                ? UpdateCalls.host(host, view).vms()
                : view.vms().stream()
                        .filter(vm -> vm.whyNotMoved().flatMap(Problem::host).equals(Optional.of(host)))
                        .toList();
    }

    private static boolean isMoving(VmView vm) {
        return vm.state() == VmView.State.STOPPING && vm.whyNotRunning().isEmpty()
                || has(vm, Problem.Code.VM_MOVE_PENDING);
    }

    private static boolean has(VmView vm, Problem.Code code) {
        return vm.whyNotMoved().filter(why -> why.code() == code).isPresent();
    }
}
