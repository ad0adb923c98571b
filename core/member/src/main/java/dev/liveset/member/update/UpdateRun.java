package dev.liveset.member.update;

import static dev.liveset.member.update.UpdateCalls.ask;
import static dev.liveset.member.update.UpdateCalls.failure;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.HostView;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.Member;
import dev.liveset.member.Patcher;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdatePlan;
import dev.liveset.member.UpdateProgress;
import dev.liveset.member.UpdateProgress.Stage;
import dev.liveset.member.UpdateResult;
import dev.liveset.member.UpdateResult.Outcome;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.settings.UpdateNote;
import dev.liveset.recovery.settings.UpdateNote.State;
import dev.liveset.recovery.settings.UpdateNote.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One run of a {@link RollingUpdate}: the turns of its hosts, and the words for where it has stopped. */
public final class UpdateRun {
    private static final int LOOK_SECONDS = 2;
    private static final int LOOKS_PER_CHECK = 15;
    private static final int LOOKS_PER_REQUEST = 900;
    private static final int DOUBT_SECONDS = 120;
    private static final int LONG_WAIT_SECONDS = 300;
    private static final int BOOT_MINUTES = 30;

    /** A host makes its start checks when its process starts, and repeats them about every 30 s. */
    private static final int CHECK_AFTER_BOOT_SECONDS = 10;

    private static final int CHECK_SECONDS = 40;

    private final UpdateCalls calls;
    private final UpdateOptions options;
    private final UpdateLease lease;
    private final List<UUID> done = new ArrayList<>();
    private final List<UUID> left = new ArrayList<>();
    private Patcher patcher;
    private SeenPool planned;
    private UpdateNote resumed;
    private UpdateGuard guard;

    /** The first host that is not done, as it was last seen. */
    private SeenHost host;

    /** Null until this run has touched that host. */
    private Stage stage;

    private boolean isOut;
    private boolean hasTouchedAny;
    /** Whether a VM that has come since the plan could be restarted without permission. */
    private boolean checksRestarts;

    /** See {@link UpdateNote#incarnation}. */
    private long lastIncarnation;

    /** Whether the own host has left the pool. The note then ends by itself when that host is back. */
    private boolean hasLostMaster;

    private String lastDetail = "";
    private boolean hasWarnedOfNote;

    public UpdateRun(UpdateCalls calls, UpdateOptions options) {
        this.calls = calls;
        this.options = options;
        lease = new UpdateLease(calls);
    }

    private interface Work {
        UpdateResult run() throws InterruptedException;
    }

    public UpdateResult run(Patcher patcher) {
        this.patcher = patcher;
        return conclude(this::planAndUpdate);
    }

    public UpdateResult finish(Member member) {
        return conclude(() -> finishOwnTurn(member));
    }

    private UpdateResult conclude(Work work) {
        boolean isInterrupted = false;
        try {
            return work.run();
        } catch (LivesetException e) {
            return stop(e.getMessage());
        } catch (InterruptedException e) {
            isInterrupted = true;
            return stop("The update was interrupted.");
        } finally {
            if (endNote() || isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether the thread was interrupted meanwhile. */
    private boolean endNote() {
        lease.stopRenewing();
        try {
            if (guard != null && !(hasLostMaster && isOut)) {
                lastIncarnation = isOut ? lastIncarnation : 0;
                boolean isUntouched = done.isEmpty() && resumed.done() == 0 && step() == Step.UNTOUCHED;
                lease.end(note(left.isEmpty() || isUntouched ? State.OVER : State.STOPPED));
            }
            return false;
        } catch (InterruptedException e) {
            return true;
        }
    }

    private UpdateResult planAndUpdate() throws InterruptedException {
        UpdatePlan plan = new UpdatePlanner(calls, patcher, options).plan();
        planned = (SeenPool) plan.view();
        left.addAll(plan.hosts());
        checksRestarts = !options.allowsRestarts && !GuestRestarts.areRuledOut(plan.maintenances());
        options.onPlan.accept(plan);
        if (!plan.refusals().isEmpty()) {
            return stop(String.join("\n", plan.refusals()));
        } else if (left.isEmpty()) {
            return result(Outcome.DONE, "No host needs the update." + leftAlone());
        }
        resumed = UpdatePlanner.resumed(planned, options);
        host = UpdateCalls.host(left.get(0), planned);
        guard = new UpdateGuard(planned, resumed, calls.pool::fate);
        while (!left.isEmpty()) {
            host = UpdateCalls.host(left.get(0), planned);
            if (!takeTurn()) {
                return result(
                        Outcome.OWN_HOST_REBOOTS,
                        "The update is done, except that " + host.name() + " is rebooting." + leftAlone());
            }
        }
        List<String> names =
                done.stream().map(id -> UpdateCalls.host(id, planned).name()).toList();
        return result(Outcome.DONE, "The update is done on " + String.join(", ", names) + "." + leftAlone());
    }

    /** Such a host may be one at which an update has stopped that the pool no longer knows of. */
    private String leftAlone() {
        List<String> names = planned.seenHosts().stream()
                .filter(other -> options.hosts.isEmpty() && other.isInMaintenance())
                .filter(other -> !done.contains(other.id()) && !left.contains(other.id()))
                .map(SeenHost::name)
                .toList();
        return names.isEmpty() ? "" : " It has left out the hosts in maintenance: " + String.join(", ", names) + ".";
    }

    /** The note counts as over once that host has joined, but it still has what the checks need. */
    private UpdateResult finishOwnTurn(Member member) throws InterruptedException {
        var unused = calls.within(member.joined(), Integer.MAX_VALUE);
        planned = calls.view();
        resumed = planned.updateNote();
        host = UpdateCalls.host(member.id(), planned);
        if (resumed.incarnation() == 0 || resumed.host() != host.index()) {
            return result(Outcome.DONE, "The pool knows of no update that has rebooted " + host.name() + ".");
        }
        options.nameHash = resumed.name();
        left.add(host.id());
        guard = new UpdateGuard(planned, resumed, calls.pool::fate);
        guard.onTurn(host, planned);
        enter(Stage.RETURNING);
        awaitReturn(CHECK_AFTER_BOOT_SECONDS);
        return result(Outcome.DONE, "The update is done on " + host.name() + ".");
    }

    /** Returns false if the own host is rebooting. */
    private boolean takeTurn() throws InterruptedException {
        SeenPool view = check();
        guard.onTurn(host, view);
        boolean reboots = false;
        if (step() != Step.RETURNING || isOut) {
            prepareForPatch(view);
            ask(() -> {
                patcher.patch(host);
                return null;
            });
            reboots = options.reboots && ask(() -> patcher.needsReboot(host));
        }
        if (reboots && !reboot()) {
            return false;
        }
        enter(Stage.RETURNING);
        endMaintenance();
        awaitReturn(reboots ? CHECK_AFTER_BOOT_SECONDS : CHECK_SECONDS);
        return true;
    }

    private void awaitReturn(int checkSeconds) throws InterruptedException {
        await(() -> calls.pool.operations().awaitReturn(host.id()), HostView.State.ONLINE);
        guard.expect(host.id());
        enter(Stage.CHECKING);
        calls.pause(checkSeconds);
        check();
        tell(Stage.DONE, "");
        done.add(left.remove(0));
        stage = null;
    }

    /** Throws unless the pool is as sound as the update has found it. */
    private SeenPool check() throws InterruptedException {
        SeenPool view = calls.viewUntil(DOUBT_SECONDS, seen -> !guard.isInDoubt(seen));
        see(view);
        require(guard.objection(view, left));
        return view;
    }

    private void see(SeenPool view) {
        host = UpdateCalls.host(host.id(), view);
        isOut = host.isInMaintenance();
        hasLostMaster |= view.isStale();
    }

    private static void require(Optional<String> objection) {
        if (objection.isPresent()) {
            throw failure(objection.get());
        }
    }

    private void prepareForPatch(SeenPool view) throws InterruptedException {
        String boot = ask(() -> patcher.bootId(host));
        if (options.reboots) {
            requireNoOtherGuests(view, ask(() -> patcher.runningGuests(host)));
        }
        if (checksRestarts && !view.isStale() && !host.seenVms().isEmpty()) {
            List<MaintenancePlan> plans = calls.question(
                    () -> calls.pool.operations().planMaintenance(List.of(host.id()), options.maintenance));
            require(GuestRestarts.objection(plans, view));
        }
        boolean wasOut = isOut;
        lastIncarnation = calls.isOwn(host.id()) ? calls.pool.fate(host.id()).incarnation() : 0;
        try {
            enter(Stage.EMPTYING);
            if (!view.isStale()) {
                isOut = true;
                CommandResult begun = calls.command(this::beginMaintenance);
                isOut = wasOut || begun.status() != CommandResult.Status.REFUSED;
                hasTouchedAny |= isOut;
                warn(begun.orThrow().sentence());
                await(() -> calls.pool.operations().awaitMaintenance(host.id()), HostView.State.ENTERING_MAINTENANCE);
                check();
            }
            if (!boot.equals(ask(() -> patcher.bootId(host)))) {
                throw failure(host.name() + " has restarted while it was emptied. Find out why before you resume.");
            }
            requireEmpty();
            enter(Stage.PATCHING);
        } catch (LivesetException e) {
            // The pool needs this host more than ever if another has failed, and no patch has touched it yet.
            Optional<String> cause = guard.objection(calls.view(), List.of());
            if (isOut && !wasOut && cause.isPresent()) {
                endMaintenance();
            }
            stage = isOut ? stage : null;
            throw cause.filter(why -> !why.equals(e.getMessage()))
                    .map(why -> failure(why + " " + e.getMessage()))
                    .orElse(e);
        }
    }

    private CompletableFuture<CommandResult> beginMaintenance() {
        return calls.pool.operations().beginMaintenance(host.id(), options.maintenance);
    }

    private void endMaintenance() throws InterruptedException {
        calls.command(() -> calls.pool.operations().endMaintenance(host.id())).orThrow();
        isOut = false;
    }

    private void requireNoOtherGuests(SeenPool view, Map<UUID, String> running) {
        List<String> guests = UpdatePlanner.otherGuests(host, view, running);
        if (!guests.isEmpty() && !options.stopsOtherGuests) {
            throw failure(UpdatePlanner.guestsInTheWay(host, guests));
        }
    }

    /** A host whose process the patch has restarted may join for a moment. */
    private SeenPool requireEmpty() throws InterruptedException {
        SeenPool view = calls.viewUntil(
                DOUBT_SECONDS,
                seen -> UpdateCalls.host(host.id(), seen).state() != HostView.State.ENTERING_MAINTENANCE);
        see(view);
        if (!isOut) {
            throw failure("The maintenance of " + host.name() + " was ended during its turn.");
        } else if (host.state() != HostView.State.MAINTENANCE
                || !view.isStale() && !host.seenVms().isEmpty()) {
            throw failure(host.name() + " is no longer empty and out of the pool.");
        }
        return view;
    }

    /** Returns false for the own host, whose boot the update cannot wait for. */
    private boolean reboot() throws InterruptedException {
        String before = ask(() -> patcher.bootId(host));
        Map<UUID, String> running = ask(() -> patcher.runningGuests(host));
        write();
        check();
        SeenPool view = requireEmpty();
        requireNoOtherGuests(view, running);
        if (running.keySet().stream().anyMatch(id -> view.seenVm(id).isPresent())) {
            throw failure(host.name() + " runs a VM of the pool, although it is in maintenance.");
        }
        stage = Stage.REBOOTING;
        tell(stage, "");
        ask(() -> {
            patcher.reboot(host);
            return null;
        });
        if (calls.isOwn(host.id())) {
            return false;
        }
        awaitBoot(before);
        return true;
    }

    /** Each attempt to reach a machine that is down may take long itself, so the real time counts too. */
    private void awaitBoot(String before) throws InterruptedException {
        long endSeconds = calls.waitedSeconds() + TimeUnit.MINUTES.toSeconds(BOOT_MINUTES);
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(BOOT_MINUTES);
        while (true) {
            boolean isUp = true;
            try {
                if (!before.equals(ask(() -> patcher.bootId(host)))) {
                    return;
                }
            } catch (LivesetException e) {
                isUp = false;
            }
            if (calls.waitedSeconds() >= endSeconds || System.nanoTime() - endNanos > 0) {
                throw failure(host.name() + (isUp ? " has not shut down" : " has not come up") + " within "
                        + BOOT_MINUTES + " minutes. Check its console.");
            }
            warn("Waiting for " + host.name() + (isUp ? " to shut down." : " to boot."));
            calls.pause(2);
        }
    }

    /** Asks again for as long as the host's VMs only wait for something that ends by itself. */
    private void await(Supplier<CompletableFuture<CommandResult>> request, HostView.State meanwhile)
            throws InterruptedException {
        UpdateWait wait = new UpdateWait(host.id(), meanwhile);
        while (true) {
            long since = calls.waitedSeconds();
            CommandResult result = follow(request, wait);
            if (result.status() == CommandResult.Status.DONE || isCrowdedSinceStop(result)) {
                warn(result.sentence());
                return;
            } else if (!wait.goesOn(calls.view(), calls.waitedSeconds() - since > LONG_WAIT_SECONDS)) {
                throw failure(result.sentence());
            }
            calls.pause(1);
        }
    }

    /** A failover may have filled the host at which the update had stopped. No repair gives that room back. */
    private boolean isCrowdedSinceStop(CommandResult result) {
        return stage == Stage.RETURNING
                && result.reason() == Reason.NO_ROOM
                && resumed.state() == State.STOPPED
                && resumed.host() == host.index();
    }

    /** Watches the other hosts meanwhile. Asks anew every half hour, in case the request has died with its host. */
    private CommandResult follow(Supplier<CompletableFuture<CommandResult>> request, UpdateWait wait)
            throws InterruptedException {
        CompletableFuture<CommandResult> open = request.get();
        try {
            for (int look = 1; ; look++) {
                Optional<CommandResult> result = calls.within(open, LOOK_SECONDS);
                if (result.isPresent()) {
                    return result.get();
                }
                // The own host sees nothing until it has joined.
                SeenPool view = calls.isOwn(host.id()) ? (SeenPool) calls.question(calls.pool::view) : calls.view();
                guard.onLook(view);
                require(guard.lostHosts(view));
                require(look % LOOKS_PER_CHECK == 0 ? guard.restartedHosts(view) : Optional.empty());
                warn(view.isStale() ? "" : wait.news(view));
                if (look % LOOKS_PER_REQUEST == 0 && open.cancel(false)) {
                    open = request.get();
                }
            }
        } finally {
            open.cancel(false);
        }
    }

    private void enter(Stage next) throws InterruptedException {
        Stage before = stage;
        stage = next;
        String unnoted;
        try {
            unnoted = write();
            if (step() == Step.TAKEN_OUT) {
                check(); // If the master has just died, the write has waited for the next one.
            }
        } catch (LivesetException e) {
            stage = before;
            throw e;
        }
        tell(next, "");
        if (!unnoted.isEmpty() && !hasWarnedOfNote) {
            hasWarnedOfNote = true;
            warn("The pool cannot note this update, so it will not refuse a second one. " + unnoted);
        }
    }

    private String write() throws InterruptedException {
        if (hasLostMaster) {
            lease.stopRenewing();
            return "";
        }
        return lease.write(note(State.RUNNING));
    }

    private Step step() {
        if (stage != null) {
            return stage.compareTo(Stage.RETURNING) < 0 ? Step.TAKEN_OUT : Step.RETURNING;
        }
        UpdateNote found = planned.updateNote();
        if (found.state() != State.STOPPED || found.host() != host.index()) {
            return Step.UNTOUCHED;
        }
        // A host that another update has left half done needs its whole turn.
        return found.step() == Step.RETURNING && !found.equals(resumed) ? Step.TAKEN_OUT : found.step();
    }

    private UpdateNote note(State state) {
        return new UpdateNote(
                lease.run,
                planned.updateNote().run(),
                state,
                options.nameInNote(),
                (resumed.done() | setOf(done)) & ~setOf(left),
                setOf(left),
                host.index(),
                step(),
                guard.faultsBefore(),
                lastIncarnation,
                0);
    }

    private long setOf(List<UUID> hosts) {
        return hosts.stream()
                .mapToLong(id -> HostSet.of(UpdateCalls.host(id, planned).index()))
                .reduce(HostSet.EMPTY, (some, more) -> some | more);
    }

    private void warn(String detail) {
        if (!detail.isEmpty() && !detail.equals(lastDetail)) {
            tell(stage, detail);
        }
    }

    private void tell(Stage now, String detail) {
        lastDetail = detail;
        options.onProgress.accept(new UpdateProgress(host, done.size() + 1, done.size() + left.size(), now, detail));
    }

    private UpdateResult stop(String why) {
        if (stage == null && done.isEmpty() && !hasTouchedAny) {
            isOut = false;
            return result(Outcome.REFUSED, "No host was touched. " + why);
        }
        String where = isOut ? "is in maintenance" : "is back in use";
        String state = stage == null
                ? "has not been updated."
                : switch (stage) {
                    case EMPTYING -> where + ", and has not been patched.";
                    case PATCHING -> where + ", and has not been rebooted.";
                    case REBOOTING -> where + ". It is patched, but its reboot is not confirmed.";
                    case RETURNING, CHECKING, DONE -> "is updated, but its return is not confirmed.";
                };
        return result(Outcome.STOPPED, why + "\nStopped at " + host.name() + ", which " + state);
    }

    private UpdateResult result(Outcome outcome, String sentence) {
        return new UpdateResult(outcome, sentence, done, left, isOut);
    }
}
