package dev.liveset.member.update;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.Patcher;
import dev.liveset.member.UpdatePlan;
import dev.liveset.member.UpdateStatus;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.settings.UpdateNote;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Chooses the hosts of one rolling update, and finds everything that speaks against it. */
public final class UpdatePlanner {
    static final int SETTLE_SECONDS = 10;

    private final UpdateCalls calls;
    private final Patcher patcher;
    private final UpdateOptions options;
    private final List<String> remarks = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private final Map<UUID, List<String>> otherGuests = new HashMap<>();
    private SeenPool view;

    public UpdatePlanner(UpdateCalls calls, Patcher patcher, UpdateOptions options) {
        this.calls = calls;
        this.patcher = patcher;
        this.options = options;
    }

    /** Returns the note of the stopped update that one with these options resumes, if there is any. */
    static UpdateNote resumed(SeenPool view, UpdateOptions options) {
        UpdateNote note = view.updateNote();
        return note.state() == UpdateNote.State.STOPPED && note.name() == options.nameInNote() ? note : UpdateNote.NONE;
    }

    /** Names the running guests that the pool does not manage. Its own record of them ends when the host leaves. */
    static List<String> otherGuests(SeenHost host, SeenPool view, Map<UUID, String> running) {
        Map<UUID, String> guests = new LinkedHashMap<>();
        host.facts().otherGuests().forEach(id -> guests.put(id, id.toString()));
        guests.putAll(running);
        guests.keySet().removeIf(id -> view.seenVm(id).isPresent());
        return List.copyOf(guests.values());
    }

    static String guestsInTheWay(SeenHost host, List<String> guests) {
        return "A reboot of " + host.name() + " would take down guests outside the pool: " + Words.few(guests)
                + ". Protect them, shut them down, or let the update stop them.";
    }

    public UpdatePlan plan() throws InterruptedException {
        view = calls.viewUntil(SETTLE_SECONDS, seen -> !UpdateGuard.isUnsettled(seen));
        List<SeenHost> hosts = new ArrayList<>();
        List<MaintenancePlan> maintenances = List.of();
        if (view.isStale() && !options.hosts.equals(List.of(view.observer()))) {
            refusals.add(UpdateCalls.host(view.observer(), view).name()
                    + " is in maintenance, and does not see the pool. Use another host, or update only this one.");
        } else if (!view.isStale()
                && view.update().filter(UpdateStatus::isRunning).isPresent()) {
            refusals.add("Another update is under way, at "
                    + view.nameInSlot(view.updateNote().host()) + ". Wait for it. "
                    + (view.updateNote().incarnation() > 0
                            ? "It runs on that host, so the pool notices a stop only after an hour. If it has stopped,"
                                    + " update only that host from there, or bring it back."
                            : "If it was killed, the pool notices that within five minutes."));
        } else {
            for (SeenHost host : candidates()) {
                if (takesPart(host)) {
                    hosts.add(host);
                }
            }
            maintenances = view.isStale() ? List.of() : maintenances(hosts);
            new UpdateGuard(view, resumed(view, options), id -> new Fate(id, 0, Fate.Kind.UNKNOWN, ""))
                    .objection(view, ids(hosts))
                    .ifPresent(refusals::add);
        }
        return new UpdatePlan(view, ids(hosts), maintenances, otherGuests, remarks, refusals);
    }

    private static List<UUID> ids(List<SeenHost> hosts) {
        return hosts.stream().map(SeenHost::id).toList();
    }

    private List<SeenHost> candidates() {
        Stream<SeenHost> hosts = options.hosts.isEmpty()
                ? view.seenHosts().stream()
                : options.hosts.stream().map(id -> UpdateCalls.host(id, view));
        return hosts.sorted(Comparator.comparing((SeenHost host) -> calls.isOwn(host.id()))
                        .thenComparing(host -> !isHalfDone(host)))
                .toList();
    }

    /** Such a host may have all its patches and still lack its reboot, whichever update has stopped there. */
    private boolean isHalfDone(SeenHost host) {
        UpdateNote note = view.updateNote();
        return note.state() == UpdateNote.State.STOPPED
                && note.step() != UpdateNote.Step.UNTOUCHED
                && note.host() == host.index();
    }

    /** Such a host is not emptied again. */
    private boolean onlyReturns(SeenHost host) {
        return isHalfDone(host)
                && resumed(view, options).step() == UpdateNote.Step.RETURNING
                && !host.isInMaintenance();
    }

    private boolean takesPart(SeenHost host) throws InterruptedException {
        boolean isNamed = !options.hosts.isEmpty();
        if (HostSet.contains(resumed(view, options).done(), host.index()) && !(isNamed && host.isInMaintenance())) {
            remarks.add(host.name() + " is skipped: this update has done it before it stopped.");
            return false;
        } else if (host.isInMaintenance() && !isNamed && !isHalfDone(host)) {
            remarks.add(host.name() + " is left alone: it is in maintenance. To update it and bring it back, name it.");
            return false;
        } else if (!host.isLive() && !isNamed && !isHalfDone(host)) {
            refusals.add(host.name() + " is not online. Bring it back, or put it into maintenance to leave it out.");
            return true;
        }
        try {
            var unused = UpdateCalls.ask(() -> patcher.bootId(host));
            if (!host.isInMaintenance() && !isHalfDone(host) && !UpdateCalls.ask(() -> patcher.needsPatch(host))) {
                remarks.add(host.name() + " is skipped: it has nothing to install.");
                return false;
            } else if (options.reboots) {
                checkGuests(host);
            }
        } catch (LivesetException e) {
            refusals.add(host.name() + " cannot be checked: " + e.getMessage());
        }
        if (host.isCordoned() && !host.seenVms().isEmpty()) {
            refusals.add(host.name() + " is cordoned, so its VMs could not come back. Uncordon it, move its VMs away,"
                    + " or name only the other hosts.");
        }
        return true;
    }

    private void checkGuests(SeenHost host) throws InterruptedException {
        List<String> guests = otherGuests(host, view, UpdateCalls.ask(() -> patcher.runningGuests(host)));
        if (!guests.isEmpty()) {
            otherGuests.put(host.id(), guests);
            remarks.add(host.name() + " runs guests outside the pool, which go down with it: "
                    + String.join(", ", guests) + ".");
            if (!options.stopsOtherGuests) {
                refusals.add(guestsInTheWay(host, guests));
            }
        }
    }

    private List<MaintenancePlan> maintenances(List<SeenHost> hosts) throws InterruptedException {
        List<MaintenancePlan> plans =
                calls.question(() -> calls.pool.operations().planMaintenance(ids(hosts), options.maintenance));
        List<MaintenancePlan> emptied = plans.stream()
                .filter(plan -> !onlyReturns(UpdateCalls.host(plan.host(), view)))
                .toList();
        Optional<MaintenancePlan> blocked = emptied.stream()
                .filter(plan -> plan.verdict().status() != CommandResult.Status.DONE)
                .findFirst();
        blocked.ifPresent(
                plan -> refusals.add(UpdateCalls.host(plan.host(), view).name() + " cannot go into maintenance. "
                        + plan.verdict().sentence()));
        if (!options.allowsRestarts) {
            GuestRestarts.objection(emptied, view).ifPresent(refusals::add);
        }
        return plans;
    }
}
