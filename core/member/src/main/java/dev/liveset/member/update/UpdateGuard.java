package dev.liveset.member.update;

import dev.liveset.HostSet;
import dev.liveset.member.HostView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.member.view.SeenVm;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.recovery.settings.UpdateNote;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides whether a rolling update may go on: no host has failed, and none that it has updated is worse than before. */
final class UpdateGuard {
    /** The reasons of a VM that is down, and that no host's return will bring up. */
    private static final Set<Problem.Code> FAILED_STARTS = Set.of(
            Problem.Code.VM_START_FAILED,
            Problem.Code.VM_START_FAILING,
            Problem.Code.VM_KEEPS_ENDING,
            Problem.Code.VM_DISK_LOCKED);

    /** A check that a host fails, for one VM or, without a VM, for all. */
    private record Fault(String what, UUID vm) {}

    /** A host before its turn. A VM that was added later says nothing about the patch. */
    private record Baseline(Set<Fault> faults, Set<UUID> vms) {
        boolean lacks(Fault fault) {
            return !faults.contains(fault) && (fault.vm == null || vms.contains(fault.vm));
        }
    }

    private final Function<UUID, Fate> fates;

    /** The hosts that must stay online, with their incarnations, which are 0 if unknown. */
    private final Map<UUID, Long> expected = new LinkedHashMap<>();

    private final Map<UUID, Baseline> baselines = new HashMap<>();

    /** The VMs whose disks failed before their host's turn. Such an error follows the guest, and is no fault of an update. */
    private final Set<UUID> brokenVms = new HashSet<>();

    /** The hosts that an earlier run has begun. Its note has only the number of their faults. */
    private final long inherited;

    private final int inheritedFaults;

    /** The host whose turn it is, as it was when the turn began. */
    private SeenHost source;

    /** The migrations that have failed in this turn. The host forgets one as soon as another attempt succeeds. */
    private final Map<String, String> failedMoves = new HashMap<>();

    /** @param resumed the note of the update that this run resumes */
    UpdateGuard(SeenPool view, UpdateNote resumed, Function<UUID, Fate> fates) {
        this.fates = fates;
        inherited = resumed.done() | (resumed.step() == UpdateNote.Step.UNTOUCHED ? 0 : HostSet.of(resumed.host()));
        inheritedFaults = resumed.faults();
        for (SeenHost host : view.seenHosts()) {
            boolean isDone = HostSet.contains(resumed.done(), host.index());
            boolean isCurrent = !isDone && HostSet.contains(inherited, host.index());
            if (!isCurrent && !host.isInMaintenance() && (isDone || host.isLive() && !host.isTakenOut())) {
                expect(host.id());
            }
        }
    }

    void expect(UUID host) {
        expected.put(host, fates.apply(host).incarnation());
    }

    void onTurn(SeenHost host, SeenPool view) {
        expected.remove(host.id());
        source = host;
        failedMoves.clear();
        if (!HostSet.contains(inherited, host.index())) {
            host.seenVms().stream().filter(UpdateGuard::hasLostDisk).forEach(vm -> brokenVms.add(vm.id()));
            baselines.put(
                    host.id(),
                    new Baseline(
                            Set.copyOf(faults(host, view)),
                            view.seenVms().stream().map(SeenVm::id).collect(Collectors.toSet())));
        }
    }

    void onLook(SeenPool view) {
        Map<String, String> now =
                new HashMap<>(UpdateCalls.host(source.id(), view).facts().failedMoves());
        now.entrySet().removeAll(source.facts().failedMoves().entrySet());
        failedMoves.putAll(now);
    }

    int faultsBefore() {
        return inheritedFaults
                + baselines.values().stream()
                        .mapToInt(before -> before.faults.size())
                        .sum();
    }

    /** Whether something is open that ends within seconds. A VM that keeps failing looks sound during each attempt. */
    static boolean isUnsettled(SeenPool view) {
        return !view.isStale()
                && view.seenVms().stream()
                        .anyMatch(vm -> vm.state() == VmView.State.UNKNOWN
                                || vm.state() == VmView.State.STARTING
                                        && vm.whyNotRunning().isEmpty());
    }

    /** Whether a host is silent, and may yet answer, or may just have restarted. */
    boolean isInDoubt(SeenPool view) {
        return expected(view).stream()
                .anyMatch(host -> host.state() == HostView.State.NOT_RESPONDING || isJoining(host));
    }

    /** A view shows a host that has joined again as online a moment before the pool knows its new incarnation. */
    private boolean isJoining(SeenHost host) {
        return host.state() == HostView.State.ONLINE
                && expected.get(host.id()) > 0
                && fates.apply(host.id()).kind() != Fate.Kind.ALIVE;
    }

    /** The quick check, for use during a wait. */
    Optional<String> lostHosts(SeenPool view) {
        return hosts(view, "are no longer online", host -> !host.isLive() || host.isTakenOut());
    }

    /** Finds a host that was back before any view showed it as lost. This asks the pool once for each host. */
    Optional<String> restartedHosts(SeenPool view) {
        return hosts(view, "have restarted during the update", this::hasRestarted);
    }

    /** @param left the hosts whose return the update would still wait for */
    Optional<String> objection(SeenPool view, List<UUID> left) {
        return lostHosts(view)
                .or(() -> hosts(view, "are not responding", host -> host.state() != HostView.State.ONLINE))
                .or(() -> restartedHosts(view))
                .or(() -> newFaults(view))
                .or(() -> failingVms(view, left));
    }

    private List<SeenHost> expected(SeenPool view) {
        return view.isStale()
                ? List.of()
                : view.seenHosts().stream()
                        .filter(host -> expected.containsKey(host.id()))
                        .toList();
    }

    private Optional<String> hosts(SeenPool view, String what, Predicate<SeenHost> hasFailed) {
        List<String> names =
                expected(view).stream().filter(hasFailed).map(SeenHost::name).toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("These hosts " + what + ": " + Words.few(names) + ". Find out why before you resume.");
    }

    private boolean hasRestarted(SeenHost host) {
        long before = expected.get(host.id());
        return before > 0 && fates.apply(host.id()).incarnation() > before;
    }

    private Optional<String> newFaults(SeenPool view) {
        List<String> found = new ArrayList<>();
        List<String> ofEarlierRuns = new ArrayList<>();
        int count = 0;
        for (SeenHost host : expected(view)) {
            Baseline before = baselines.get(host.id());
            if (before != null) {
                describe(host, faults(host, view).stream().filter(before::lacks).toList(), view, found);
            } else if (HostSet.contains(inherited, host.index())) {
                List<Fault> faults = faults(host, view);
                count += faults.size();
                describe(host, faults, view, ofEarlierRuns);
            }
        }
        found.addAll(count > inheritedFaults ? ofEarlierRuns : List.of());
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of("Since its update, " + String.join("; ", found) + ". Repair that before you resume.");
    }

    private static void describe(SeenHost host, List<Fault> faults, SeenPool view, List<String> clauses) {
        Map<String, List<String>> byKind = new LinkedHashMap<>();
        for (Fault fault : faults) {
            List<String> vms = byKind.computeIfAbsent(fault.what, any -> new ArrayList<>());
            Optional.ofNullable(fault.vm).flatMap(view::seenVm).ifPresent(vm -> vms.add(vm.name()));
        }
        byKind.forEach((what, vms) -> clauses.add((host.name() + " " + what + " " + Words.few(vms)).strip()));
    }

    private List<Fault> faults(SeenHost host, SeenPool view) {
        List<Fault> faults = new ArrayList<>();
        if (host.isDegraded()) {
            faults.add(new Fault("fails its health check", null));
        }
        if (hasProblem(host, Problem.Code.HOST_HYPERVISOR_SILENT, view)) {
            faults.add(new Fault("has a hypervisor that does not respond", null));
        }
        if (hasProblem(host, Problem.Code.HOST_UPLINK_DOWN, view)) {
            faults.add(new Fault("has a failing uplink", null));
        }
        for (SeenVm vm : view.seenVms()) {
            if (vm.unfitHosts().contains(host)) {
                faults.add(new Fault("fails the start check of", vm.id()));
            }
            if (vm.hostIndex() == host.index() && hasLostDisk(vm) && !brokenVms.contains(vm.id())) {
                faults.add(new Fault("cannot reach the disks of", vm.id()));
            }
            if (hasRefused(host, vm)) {
                faults.add(new Fault("has refused the migration of", vm.id()));
            }
        }
        return faults;
    }

    private static boolean hasLostDisk(SeenVm vm) {
        return isDownFor(vm, Set.of(Problem.Code.VM_DISK_LOST));
    }

    private static boolean hasProblem(SeenHost host, Problem.Code code, SeenPool view) {
        return view.problems().stream()
                .anyMatch(problem -> problem.code() == code && problem.host().equals(Optional.of(host.id())));
    }

    /** The failure was not the VM's own if that has migrated to a third host since. */
    private boolean hasRefused(SeenHost host, SeenVm vm) {
        return Integer.toString(host.index()).equals(failedMoves.get(vm.id().toString()))
                && OnMaintenance.of(vm.record()) == OnMaintenance.MIGRATE
                && vm.isUp()
                && vm.hostIndex() != host.index()
                && vm.hostIndex() != source.index();
    }

    private static Optional<String> failingVms(SeenPool view, List<UUID> hosts) {
        List<String> names = view.seenVms().stream()
                .filter(vm -> !view.isStale()
                        && vm.shouldRun()
                        && isDownFor(vm, FAILED_STARTS)
                        && vm.allowedHosts().stream().map(HostView::id).anyMatch(hosts::contains))
                .map(SeenVm::name)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("These VMs should run but fail to start, and the return of a host would wait for them: "
                        + Words.few(names) + ". Repair them, or stop them.");
    }

    private static boolean isDownFor(SeenVm vm, Set<Problem.Code> reasons) {
        return vm.whyNotRunning().filter(why -> reasons.contains(why.code())).isPresent();
    }
}
