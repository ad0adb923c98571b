package dev.liveset.member.view;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.ReleaseCheck;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.search.Room;
import dev.liveset.internal.PoolState;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.CallError;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.LabelList;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of the pool in the view of a host that is online. Pure. */
final class ProblemSearch {
    /** An outage is over when it is found, so it is a problem only for a moment. */
    private static final long OUTAGE_SHOWN_MILLIS = 60_000;

    private final SeenPool view;
    private final PoolPicture picture;
    private final Observations.Snapshot seen;
    private final PlannedWork work;
    private final MoveReasons moves;
    private final List<Problem> found = new ArrayList<>();

    private ProblemSearch(SeenPool view, Observations.Snapshot seen, PlannedWork work, MoveReasons moves) {
        this.work = work;
        this.moves = moves;
        this.view = view;
        this.seen = seen;
        picture = view.picture();
    }

    /** Causes come before their effects. */
    static List<Problem> in(SeenPool view, Observations.Snapshot seen, PlannedWork work, MoveReasons moves) {
        ProblemSearch search = new ProblemSearch(view, seen, work, moves);
        Optional<Problem> risk =
                view.picture().outageWarning().map(warning -> Finding.ofReport(Code.OUTAGE_NOT_TOLERATED, warning, ""));
        search.outages(risk);
        search.found.addAll(recentOutages(seen.past().states(), seen.nowMillis()));
        view.seenHosts().forEach(search::host);
        view.seenVms().forEach(search::vm);
        search.haNeverOn();
        search.capacity();
        risk.filter(any -> !view.picture().status().sr2()).ifPresent(search.found::add);
        search.unfinishedCommands();
        return search.found;
    }

    private void outages(Optional<Problem> risk) {
        PoolStatus status = picture.status();
        if (status.poolState() == PoolState.INVALID) {
            add(
                    Code.POOL_INVALID,
                    0,
                    "The pool was declared invalid, so its hosts stop.",
                    "Format the statefile to start again.");
        }
        if (status.sr2()) {
            add(
                    Code.POOL_LOST_STATEFILE,
                    seen.millis(Observations.Change.STATEFILE),
                    "The whole pool has lost the statefile. "
                            + risk.map(Problem::message)
                                    .orElse("VMs keep running, but none can be started or migrated."),
                    "Restore the storage, and do not shut down any host until then. If it is permanently lost,"
                            + " replace it.");
        } else if (!status.statefileAccess() && !seen.awaitsFirstRead(status)) {
            found.add(lostStatefile().withSince(seen.millis(Observations.Change.STATEFILE)));
        }
        if (seen.millis(Observations.Change.NETWORK_LOST) > 0) {
            add(
                    Code.POOL_LOST_NETWORK,
                    seen.millis(Observations.Change.NETWORK_LOST),
                    "The network between all hosts is down. VMs keep running, but none can be started or migrated.",
                    "Check the switch of the heartbeat network, and do not touch the storage until it works.");
        }
        if (status.master() < 0) {
            add(
                    Code.NO_MASTER,
                    seen.millis(Observations.Change.MASTER),
                    "The pool has no master, so it cannot restart VMs or accept commands.",
                    "Wait a few seconds; a new master is elected as soon as the hosts reach the statefile.");
        }
    }

    /** Another host admits that it has lost the statefile only after the timeout, so until then nothing points here. */
    private Finding lostStatefile() {
        HostConfig self = picture.pool().host(picture.status().host());
        Timings timings = picture.pool().timings();
        boolean hasHadTime = picture.statefileAgeMillis(picture.status().host()) * 1_000_000L
                > timings.statefileTimeoutNanos() + 4 * timings.statefileIntervalNanos();
        List<String> others = view.seenHosts().stream()
                .filter(host -> hasHadTime && host.isLive() && !host.id().equals(view.observer()))
                .filter(host ->
                        HostSet.contains(picture.reports().get(host.index()).heardSfdomain(), host.index())
                                && !PoolPicture.isLate(
                                        picture.heartbeatAgeMillis(host.index()), timings.heartbeatIntervalNanos()))
                .map(SeenHost::name)
                .toList();
        String lost = self.name() + " has lost access to the statefile.";
        Finding problem = others.isEmpty()
                ? Finding.of(
                        Code.HOST_LOST_STATEFILE,
                        lost + " It is not known yet whether other hosts have lost it too.",
                        "Check the storage, then " + self.name() + "'s path to it.")
                : Finding.of(
                        Code.HOST_LOST_STATEFILE,
                        lost,
                        "It kept working on " + Words.few(others) + ", so check " + self.name()
                                + "'s path to the storage. Otherwise it may be fenced.");
        return problem.on(self);
    }

    private void release(SeenHost host) {
        if (HostSet.contains(picture.status().sfdomain(), host.index())
                && !picture.reports().isEmpty()
                && picture.reports().get(host.index()).hasOlderRelease()) {
            add(
                    Code.HOST_RELEASE_TOO_OLD,
                    host,
                    0,
                    host.name() + " runs a release that is too old for this pool.",
                    host.isLive()
                            ? "Upgrade it, to " + ReleaseCheck.OLDEST + " first if it is older."
                            : "The pool does not take it in. Stop Liveset there, and upgrade it.");
        }
    }

    private void host(SeenHost host) {
        release(host);
        if (picture.fitness(host.index()).unresponsive()) {
            String words = picture.error(CallError.LISTING, host.index())
                    .map(said -> " It said: " + said + ".")
                    .orElse("");
            add(
                    Code.HOST_HYPERVISOR_SILENT,
                    host,
                    0,
                    "The hypervisor on " + host.name()
                            + " is not responding. Its VMs keep running, but it gets no new ones." + words,
                    "Check the hypervisor's service and storage on " + host.name() + ".");
        }
        if (host.state() == HostView.State.SUSPENDED) {
            add(
                    Code.HOST_SUSPENDED,
                    host,
                    work.leftMillis(host),
                    host.name() + " is suspended. Its VMs may be running, but are not restarted if it fails.",
                    "Start Liveset on " + host.name() + ". If the machine is off, confirm that.");
        } else if (host.isLive() && !host.isTakenOut()) {
            silence(host);
            fitness(host);
            UplinkProblems.of(host, picture).ifPresent(found::add);
        } else if (!host.isTakenOut() || work.of(host) == PlannedWork.Presence.FAILED) {
            found.add(offline(host).about(host.config()));
        } else if (work.of(host) == PlannedWork.Presence.OVERDUE) {
            add(
                    Code.HOST_OVERDUE,
                    host,
                    work.leftMillis(host),
                    host.name()
                            + (host.isInMaintenance()
                                    ? " has been in maintenance for more than an hour."
                                    : " left the pool as ordered more than an hour ago, and has not come back."),
                    host.isInMaintenance()
                            ? "If it is gone for good, remove it from the pool. Otherwise end its maintenance when the work is done."
                            : "Start the machine and Liveset on it. If it is gone for good, remove it from the pool.");
        } else if (host.state() == HostView.State.ENTERING_MAINTENANCE) {
            DrainProblems.of(host, moves, seen.drains().get(host.index()), seen.nowMillis())
                    .ifPresent(found::add);
        }
    }

    private static String stuck(SeenHost host) {
        return Words.few(host.seenVms().stream()
                .filter(vm -> vm.record().hold().isStuck())
                .map(SeenVm::name)
                .toList());
    }

    /** Returns why the last migration of a VM that cannot leave the host has failed, to follow another sentence. */
    private static Optional<String> migrationError(SeenHost host, PoolPicture picture) {
        Set<VmId> stuck = host.seenVms().stream()
                .map(SeenVm::record)
                .filter(vm -> vm.hold().isStuck())
                .map(VmRecord::vm)
                .collect(Collectors.toSet());
        return picture.hosts().stream()
                .filter(picture::isIn)
                .flatMap(member -> Stream.ofNullable(picture.manifest(member)))
                .flatMap(manifest -> manifest.answers().stream())
                .filter(answer -> (stuck.contains(answer.vm())
                                || answer.isBusy()
                                        && host.seenVms().stream()
                                                .anyMatch(vm -> vm.id()
                                                        .equals(answer.vm().uuid())))
                        && answer.kind() != Answer.Kind.STOPPED
                        && !answer.words().isBlank())
                .map(answer -> " The hypervisor said: " + answer.words().replaceFirst("\\.$", "") + ".")
                .findFirst();
    }

    private void silence(SeenHost host) {
        Timings timings = picture.pool().timings();
        int unheard = picture.heartbeatAgeMillis(host.index());
        int unseen = view.hasStatefileAccess() ? picture.statefileAgeMillis(host.index()) : -1;
        // Through a sick part, a healthy host looks late all the time.
        boolean isUnheard = PoolPicture.isLate(unheard, timings.heartbeatIntervalNanos())
                && !MeasuredProblems.explains(seen.local(), Code.HEARTBEATS_LATE);
        // A new agent, or a host whose storage is back, needs two reads to see that a section changes.
        long watchedMillis = seen.nowMillis() - seen.millis(Observations.Change.STATEFILE);
        boolean isUnseen = PoolPicture.isLate((int) Math.min(unseen, watchedMillis), timings.statefileIntervalNanos())
                && !MeasuredProblems.explains(seen.local(), Code.STATEFILE_SLOW);
        boolean isSelf = host.index() == picture.status().host();
        long cutOffMillis = cutOffMillis();
        if (cutOffMillis > 0 && isSelf) {
            add(
                    Code.HOST_NOT_RESPONDING,
                    host,
                    seen.nowMillis() - cutOffMillis,
                    host.name() + " hears none of the other hosts, although they keep writing to the statefile.",
                    "Check its network link, and then the switch. If the others hear each other, it will be fenced and"
                            + " its VMs restarted.");
        } else if (cutOffMillis == 0 && !isSelf && (isUnheard || isUnseen)) {
            String what = !isUnseen
                    ? " is not responding on the network."
                    : !isUnheard ? " has stopped writing to the statefile." : " is not responding.";
            add(
                    Code.HOST_NOT_RESPONDING,
                    host,
                    seen.nowMillis() - Math.max(unheard, unseen),
                    host.name() + what,
                    "Check its power, network and storage. If this continues, a host will be fenced and its"
                            + " VMs restarted.");
        }
    }

    /**
     * Returns for how long the observer has heard none of several peers that are alive, or 0. Then they are not to blame.
     * Their last heartbeats can be an interval apart.
     */
    private long cutOffMillis() {
        if (!view.hasStatefileAccess() || MeasuredProblems.explains(seen.local(), Code.HEARTBEATS_LATE)) {
            return 0;
        }
        Timings timings = picture.pool().timings();
        IntSummaryStatistics ages = new IntSummaryStatistics();
        for (int peer : picture.hosts()) {
            if (picture.isIn(peer) && peer != picture.status().host()) {
                if (PoolPicture.isLate(picture.statefileAgeMillis(peer), timings.statefileIntervalNanos())) {
                    return 0;
                }
                ages.accept(picture.heartbeatAgeMillis(peer));
            }
        }
        int apartMillis = (int) TimeUnit.NANOSECONDS.toMillis(2 * timings.heartbeatIntervalNanos());
        boolean isCutOff = ages.getCount() > 1
                && PoolPicture.isLate(ages.getMax(), timings.heartbeatIntervalNanos())
                && PoolPicture.isLate(ages.getMin() + apartMillis, timings.heartbeatIntervalNanos());
        return isCutOff ? ages.getMax() : 0;
    }

    private void fitness(SeenHost host) {
        String name = host.name();
        Manifest manifest = picture.manifest(host.index());
        if (manifest != null
                && !picture.hasRestarted(host.index())
                && !isSwitchingWatchdog(host, manifest)
                && !manifest.armed()
                && !manifest.haOff()
                && !picture.table().haOff()
                && !manifest.isWithoutVms()) {
            add(
                    Code.HOST_UNARMED,
                    host,
                    seen.of(host).sinceMillis(),
                    name + " has no armed watchdog, so its VMs will not restart elsewhere if it fails.",
                    "Set up a hardware watchdog on " + name + "; see WATCHDOG.md in the manual.");
        }
        Manifest.Fitness fitness = picture.fitness(host.index());
        if (fitness.degraded() && !fitness.unresponsive()) {
            String reason = CallError.lines(fitness).get(0);
            add(
                    Code.HOST_DEGRADED,
                    host,
                    0,
                    name + " is degraded: " + (reason.isEmpty() ? "its health check fails" : reason) + "."
                            + (stuck(host).isEmpty() ? "" : " These VMs cannot migrate: " + stuck(host) + ".")
                            + migrationError(host, picture).orElse(""),
                    "Fix the host. Until then its VMs move to healthy hosts, if there are any and HA is on.");
        }
        String error = picture.reports().isEmpty()
                ? ""
                : picture.reports().get(host.index()).errString();
        if (!error.isEmpty()) {
            add(
                    Code.HOST_MANAGEMENT_UNHEALTHY,
                    host,
                    0,
                    "The management agent of " + name + " is unhealthy: " + error + ".",
                    "Check its log.");
        }
    }

    /** A manifest says <i>not armed</i> before a host leaves, and for a few cycles after HA was turned on. */
    private boolean isSwitchingWatchdog(SeenHost host, Manifest manifest) {
        return !manifest.mayClaim() && picture.hasRunningWatchdog(host.index())
                || seen.nowMillis() - seen.millis(Observations.Change.HA_ON)
                        < picture.pool().timings().statefileTimeoutNanos() / 2_000_000;
    }

    private Finding offline(SeenHost host) {
        String name = host.name();
        Observations.Host known = seen.of(host);
        Manifest manifest = picture.manifest(host.index());
        if (known.isExpected()) {
            return Finding.of(
                    Code.HOST_NEW,
                    name + " is new, and has not joined the pool yet.",
                    "Start Liveset on " + name + ", unless it is already starting.");
        } else if (manifest != null && manifest.incarnation() == 0) {
            return Finding.of(
                            Code.HOST_NEVER_JOINED,
                            name + " has never joined the pool.",
                            "Start Liveset on " + name + ". If it does not join, check its status there.")
                    .withSince(known.sinceMillis());
        }
        HostFailure failure = known.failure();
        if (known.isJoining()) {
            return joining(name, known);
        }
        String what = failure == null ? known.recorded().orElse(name + " is offline.") : failure.withoutTime();
        String message = (what + " " + known.failover()).strip();
        String advice = failure == null
                ? "Check " + name + "'s power. If it is running, check its status there."
                : failure.advice(picture.pool().policy());
        boolean isUnfenced = manifest != null
                && !manifest.armed()
                && manifest.claims().stream().anyMatch(claim -> claim.state() != ClaimState.INCOMING)
                && !picture.isConfirmedDead(host.index());
        Finding problem = isUnfenced
                ? Finding.of(
                        Code.HOST_NOT_FENCED,
                        message + held(host),
                        "Its watchdog was not armed, so its VMs cannot restart yet. Make sure that it is powered"
                                + " off, then confirm.")
                : Finding.of(Code.HOST_FAILED, message, advice);
        return failure == null
                ? problem.withSince(known.sinceMillis())
                : problem.causedBy(failure.code(), failure.detail()).withSince(failure.atMillis());
    }

    /** What has fenced the host may still keep it out. */
    private Finding joining(String name, Observations.Host known) {
        Optional<HostFailure> fence = Optional.ofNullable(known.failure()).filter(HostFailure::isFence);
        return Finding.of(
                Code.HOST_JOINING,
                (fence.map(failure -> failure.withoutTime() + " It").orElse(name)
                                + " is running, but has not rejoined the pool yet. " + known.failover())
                        .strip(),
                fence.map(failure -> failure.advice(picture.pool().policy()) + " ")
                                .orElse("") + "If it does not join, check its status there.");
    }

    private static String held(SeenHost host) {
        List<String> names = host.seenVms().stream().map(SeenVm::name).toList();
        return names.isEmpty() ? "" : " It may still be running " + Words.few(names) + ".";
    }

    /** Whether a protected VM waits for a host that is not in maintenance, and should have finished its reboot. */
    private boolean waitsTooLong(VmRecord record) {
        return record.protection() == VmRecord.Protection.RESTART
                && picture.table().waitsForItsHost(record)
                && !picture.intent().isInMaintenance(record.assignment().host())
                && view.seenHosts().stream()
                        .anyMatch(host -> record.isAssignedTo(host.index())
                                && !host.isLive()
                                && seen.nowMillis() - expectedSinceMillis(host) >= PlannedWork.LONGEST_BOOT_MILLIS);
    }

    /** The journal's time counts, because this host may have rebooted since. It has none for the end of a maintenance. */
    private long expectedSinceMillis(SeenHost host) {
        JournalEntry last = seen.past().states().get("host " + host.id());
        return last != null && last.type() == JournalEvent.Type.HOST_LEFT
                ? last.millis()
                : Math.max(seen.of(host).sinceMillis(), seen.millis(Observations.Change.MAINTENANCE));
    }

    private void vm(SeenVm vm) {
        VmRecord record = vm.record();
        if (record.gone()) {
            found.add(DownReasons.gone(vm));
        } else if (view.knowsVmStates()
                && (vm.shouldRun()
                        || vm.state() == VmView.State.STOPPING
                        || vm.state() == VmView.State.UNKNOWN
                                && picture.isIn(vm.hostIndex())
                                && vm.claim().permit().epoch() > 0)) {
            vm.whyNotRunning()
                    .filter(why -> why.code() != Code.VM_ON_SUSPENDED_HOST)
                    .ifPresent(found::add);
        } else if (waitsTooLong(record)) {
            vm.whyNotRunning()
                    .ifPresent(why -> found.add(Finding.of(Code.VM_NEEDS_ABSENT_HOST, why.message(), why.advice())
                            .about(record)
                            .on(picture.pool().host(record.assignment().host()))));
        } else if (vm.isUp() && !record.desiredRunning() && vm.claim().permit().epoch() == 0) {
            found.add(Finding.of(
                            Code.VM_UNMANAGED,
                            "VM " + vm.name()
                                    + " was started outside the pool's control, so it would not be restarted.",
                            "Start it through the pool, which adopts it without a reboot.")
                    .about(record));
        }
        if (record.unmirroredHost() >= 0 && !(vm.shouldRun() && vm.state() == VmView.State.DOWN)) {
            found.add(DownReasons.unmirrored(vm, picture));
        }
        if (Moves.isReturnGivenUp(record)) {
            vm.whyNotMoved()
                    .filter(why -> why.code() == Code.VM_RETURN_GIVEN_UP)
                    .ifPresent(found::add);
        }
        String nowhere = whyNoRestart(vm);
        if (nowhere != null) {
            found.add(Finding.of(
                            Code.VM_CANNOT_RESTART,
                            "VM " + vm.name() + " is protected, but no other host could start it: " + nowhere + ".",
                            vm.unfitHosts().isEmpty()
                                    ? "Change its settings, or add a host."
                                    : "Find out what is missing there.")
                    .about(record));
        } else if (!vm.unfitHosts().isEmpty()) {
            found.add(Finding.of(
                            Code.VM_UNFIT_HOSTS,
                            "VM " + vm.name() + " cannot start on " + unfitHosts(vm) + ".",
                            "Find out what is missing there.")
                    .about(record));
        }
    }

    /** Returns null if a host could take the VM when empty, or an operator has tied it to its own host. */
    private String whyNoRestart(SeenVm vm) {
        if (!view.haEnabled() || !vm.isUp() || !vm.shouldRun() || vm.protection() != VmRecord.Protection.RESTART) {
            return null;
        }
        long allowed = vm.record().eligibleHosts() & picture.pool().countedHosts();
        long others = HostSet.without(allowed, vm.hostIndex());
        if (allowed == HostSet.EMPTY) {
            return vm.record().requirements().isEmpty()
                    ? "it is allowed on none"
                    : "none has the labels that it requires";
        } else if (others == HostSet.EMPTY) {
            return null;
        }
        long fit = others & ~vm.record().attributes().hosts(Attribute.CANNOT_START_ON);
        for (long rest = fit; rest != 0; rest &= rest - 1) {
            if (!isTooSmall(vm, HostSet.lowest(rest))) {
                return null;
            }
        }
        String small = vm.resources().isEmpty()
                ? "none has enough memory"
                : "none has enough memory and "
                        + String.join(" and ", vm.resources().keySet());
        return vm.unfitHosts().isEmpty() ? small : "it cannot start on " + unfitHosts(vm);
    }

    /** A host that has never started has not stated its memory. */
    private boolean isTooSmall(SeenVm vm, int host) {
        boolean lacksMemory = picture.memoryMib(host) > 0 && picture.memoryMib(host) < vm.memoryMib();
        return lacksMemory
                || !Room.areWithin(
                        vm.resources(),
                        LabelList.amounts(picture.table().hostAttributes(host).resources()));
    }

    private static String unfitHosts(SeenVm vm) {
        return Words.few(vm.unfitHosts().stream().map(HostView::name).toList());
    }

    /** An operator who has turned HA off knows that. Whoever has created the pool with HA off may not. */
    private void haNeverOn() {
        if (view.haEnabled() || picture.table().haOff()) {
            return;
        }
        List<String> exposed = view.seenVms().stream()
                .filter(vm -> vm.protection() != VmRecord.Protection.UNPROTECTED)
                .map(SeenVm::name)
                .toList();
        if (!exposed.isEmpty()) {
            add(
                    Code.HA_NEVER_ON,
                    0,
                    "HA is off and has never been on, so these protected VMs would not restart after a failure: "
                            + Words.few(exposed) + ".",
                    "Turn HA on.");
        }
    }

    private void capacity() {
        int target = view.haEnabled() ? view.failuresToTolerate() : 0;
        int now = target == 0 ? 0 : view.failuresTolerated().orElse(view.knowsVmStates() ? 0 : target);
        if (now < target) {
            add(
                    Code.OVERCOMMITTED,
                    seen.millis(Observations.Change.OVERCOMMITTED),
                    "The pool can tolerate " + Words.count(now, "host failure") + ", but its target is " + target + ".",
                    (target > picture.mostAtOnce()
                                    ? "Under the majority policy half of the hosts must survive, so add hosts"
                                    : Placements.of(view.picture())
                                            .remedy(
                                                    pool -> new SearchingPlanner().toleratedHostFailures(pool)
                                                            >= target,
                                                    ""))
                            + ", or lower the target.");
        }
        if (view.knowsVmStates()) {
            Placements.of(view.picture()).rackProblem().ifPresent(found::add);
            found.addAll(Placements.of(view.picture()).brokenRules());
        }
    }

    private void unfinishedCommands() {
        long waiting = view.seenVms().stream()
                .filter(vm -> vm.record().hold().isOff() && !picture.table().waitsForItsHost(vm.record()))
                .count();
        if (picture.intent().poolOff() || waiting > 0) {
            add(
                    Code.POOL_OFF,
                    0,
                    waiting + (waiting == 1 ? " VM was" : " VMs were") + " shut down with the pool.",
                    "To start them again, turn the pool on.");
        }
        if (picture.pool().edition().isUnderWay()) {
            add(
                    Code.POOL_CHANGING,
                    0,
                    "A change of the timings, the policy or the statefile is in progress.",
                    "Do not touch the storage until it is complete. If the command was interrupted, run it again"
                            + " on any host.");
        }
    }

    private void add(Code code, long sinceMillis, String message, String advice) {
        found.add(Finding.of(code, message, advice).withSince(sinceMillis));
    }

    private void add(Code code, SeenHost host, long sinceMillis, String message, String advice) {
        found.add(Finding.of(code, message, advice).about(host.config()).withSince(sinceMillis));
    }

    /** Returns the outages that a view still shows. */
    private static List<Problem> recentOutages(Map<String, JournalEntry> states, long nowMillis) {
        return states.values().stream()
                .filter(state -> state.get(Field.CODE).equals(Problem.Code.POOL_WAS_DOWN.name())
                        && Math.abs(nowMillis - state.millis()) < OUTAGE_SHOWN_MILLIS)
                .map(StoredEvent::problemIn)
                .toList();
    }
}
