package dev.liveset.member.commands;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.member.MemberState;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.member.RebalancePlan;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import dev.liveset.member.support.TrackedOrder;
import dev.liveset.member.view.CurrentPool;
import dev.liveset.member.view.MaintenanceForecast;
import dev.liveset.member.view.Placements;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.member.view.SeenPool;
import dev.liveset.member.view.SeenVm;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.runtime.commands.VmGoal;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.words.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The {@link PoolOperations} that take several commands, or wait between them. */
final class VmProcedures {
    /** How long a migration usually may take, and how long it may wait for its turn. */
    private static final Duration MOVE_LIMIT = Duration.ofMinutes(30);
    /** How long to wait without any further VM shutting down before giving up. */
    private static final long STOP_NANOS = Duration.ofMinutes(10).toNanos();
    /** Outlasts a failover of the master. */
    private static final long RETRY_NANOS = Duration.ofMinutes(5).toNanos();

    private static final long READ_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    private static final Set<Problem.Code> UNSTOPPABLE =
            Set.of(Problem.Code.VM_STOP_FAILING, Problem.Code.VM_ON_SUSPENDED_HOST, Problem.Code.VM_ON_UNFENCED_HOST);

    private final CurrentPool current;
    private final RecordedCommands commands;
    private final OrderWatch watch;
    private final MemberWorld world;
    private final Tasks tasks;

    VmProcedures(CurrentPool current, RecordedCommands commands, OrderWatch watch, MemberWorld world) {
        this.current = current;
        this.commands = commands;
        this.watch = watch;
        this.world = world;
        tasks = new Tasks(world);
    }

    /** Takes the next step only if the first is done. */
    static CompletableFuture<CommandResult> then(
            CompletableFuture<CommandResult> first, Supplier<CompletableFuture<CommandResult>> next) {
        return first.thenCompose(result -> result.status() == Status.DONE ? next.get() : completedFuture(result));
    }

    /** The table as this member has last read it; empty while it is out of the pool. */
    PoolTable table() {
        return current.status().map(PoolStatus::table).orElse(PoolTable.EMPTY);
    }

    CompletableFuture<Boolean> await(Predicate<PoolTable> wanted) {
        return tasks.until(() -> wanted.test(table()), READ_NANOS);
    }

    static PoolPicture settled(SeenPool view) {
        if (!isSettled(view)) {
            throw Refusal.CANNOT_REBALANCE
                    .of(view.whyStale().orElse("It is handling a failure; try again in a moment."))
                    .failure(LivesetException.Code.INVALID_LOCALHOST_STATE);
        }
        return view.picture();
    }

    static boolean isSettled(SeenPool view) {
        return !view.isStale() && view.picture().hasDisk() && view.picture().isSettled();
    }

    CompletableFuture<CommandResult> edit(VmRecord values, Set<VmSetting> fields) {
        return commands.submitUntilRead(PoolCommand.edit(values, fields));
    }

    /** @param preferredHost -1 for any host */
    TrackedOrder start(VmId vm, int preferredHost) {
        PoolCommand start = new PoolCommand.StartVm(vm, preferredHost);
        return commands.track(new VmGoal(vm, VmGoal.Kind.RUNNING), watch, () -> {
            VmRecord known = table().find(vm);
            // An interrupted startAnyway leaves its attribute behind.
            return known != null && known.startsAnyway() && !known.desiredRunning()
                    ? then(setAnyway(vm, false), () -> manageAndStart(vm, start))
                    : manageAndStart(vm, start);
        });
    }

    /** If the master refuses the attribute, as in a full table, this still releases a VM that is not mirrored. */
    TrackedOrder startAnyway(VmId vm, int preferredHost) {
        return commands.track(
                new VmGoal(vm, VmGoal.Kind.RUNNING),
                watch,
                () -> setAnyway(vm, true)
                        .thenCompose(accepted -> accepted.status() == Status.UNKNOWN || accepted.reason() == Reason.BUSY
                                ? completedFuture(accepted)
                                : then(
                                        commands.submitUntilRead(PoolCommand.unmirrored(vm, -1)),
                                        () -> manageAndStart(vm, new PoolCommand.StartVm(vm, preferredHost))))
                        .thenCompose(result -> result.status() == Status.DONE
                                ? completedFuture(result)
                                : setAnyway(vm, false).thenApply(any -> result)));
    }

    private CompletableFuture<CommandResult> setAnyway(VmId vm, boolean isSet) {
        return commands.submitUntilRead(edit(vm, Attributes.anyway(isSet)));
    }

    TrackedOrder restart(VmId vm, boolean force) {
        return commands.track(
                VmGoal.afterStop(vm, VmGoal.Kind.RUNNING, current.host().status()),
                watch,
                () -> stopAndStart(vm, force));
    }

    TrackedOrder stop(VmId vm, boolean force) {
        return order(
                new PoolCommand.ShutdownVm(vm, force),
                VmGoal.afterStop(vm, VmGoal.Kind.STOPPED, current.host().status()));
    }

    TrackedOrder move(VmId vm, int to, boolean force) {
        return order(
                new PoolCommand.MoveVm(vm, to, force),
                VmGoal.moved(vm, to, current.host().status()));
    }

    private TrackedOrder order(PoolCommand command, VmGoal goal) {
        return commands.track(goal, watch, () -> commands.submitUntilRead(command));
    }

    /** A master of 0.8.0 refuses to remove a VM that is gone already. */
    CompletableFuture<CommandResult> remove(VmId vm) {
        return commands.submitUntilRead(new PoolCommand.RemoveVm(vm))
                .thenApply(result -> result.reason() == Reason.NO_SUCH_VM ? CommandResult.OK : result);
    }

    /** A running VM is first made {@link Attribute#UNMANAGED}. */
    CompletableFuture<CommandResult> release(VmId vm) {
        return remove(vm)
                .thenCompose(removed -> removed.status() != Status.REFUSED
                        ? completedFuture(removed)
                        : order(
                                        edit(vm, Attributes.NONE.with(Attribute.UNMANAGED, true)),
                                        new VmGoal(vm, VmGoal.Kind.RELEASED))
                                .done(HostRuntime.COMMAND_PATIENCE, true)
                                .thenCompose(released -> released.status() == Status.DONE
                                        ? remove(vm).thenApply(VmProcedures::afterRelease)
                                        : manageAgain(vm).thenApply(undone -> calledOff(released))));
    }

    private CompletableFuture<CommandResult> manageAgain(VmId vm) {
        return commands.submitUntilRead(edit(vm, Attributes.NONE.with(Attribute.UNMANAGED, false)));
    }

    private static CommandResult calledOff(CommandResult release) {
        return release.status() != Status.UNKNOWN
                ? release
                : release.withSentence(
                        release.sentence().replace(Refusal.IN_EFFECT, "")
                                + " The pool cannot stop managing a VM while it starts or migrates. Try again, or stop it first.");
    }

    /** The host has let go of the VM by now, so a failed removal does not mean that nothing has changed. */
    private static CommandResult afterRelease(CommandResult removed) {
        return removed.status() == Status.DONE
                ? removed
                : removed.withStatus(Status.UNKNOWN)
                        .withSentence("The VM is no longer protected, but may still be listed; release it again. "
                                + removed.sentence());
    }

    private static PoolCommand edit(VmId vm, Attributes changes) {
        VmRecord carrier = VmRecord.agile(vm, vm.toString(), 1, VmRecord.Protection.UNPROTECTED);
        return PoolCommand.edit(carrier.withAttributes(changes), Set.of(VmSetting.ATTRIBUTES));
    }

    /** Calls off an interrupted release first, or the pool would let go of the VM as soon as it runs. */
    private CompletableFuture<CommandResult> manageAndStart(VmId vm, PoolCommand start) {
        VmRecord known = table().find(vm);
        if (known == null || !known.attributes().isSet(Attribute.UNMANAGED)) {
            return commands.submitUntilRead(start);
        }
        VmRecord managed = known.withAttributes(Attributes.NONE.with(Attribute.UNMANAGED, false));
        return then(
                commands.submitUntilRead(PoolCommand.edit(managed, Set.of(VmSetting.ATTRIBUTES))),
                () -> commands.submitUntilRead(start));
    }

    /** The start follows the stop at once, so the master remembers it for as long as the guest takes to shut down. */
    private CompletableFuture<CommandResult> stopAndStart(VmId vm, boolean force) {
        return current.view().thenCompose(view -> {
            if (!isSettled(view)) {
                return completedFuture(CommandResult.refused(Refusal.POOL_BUSY.of()));
            }
            PoolPicture picture = view.picture();
            VmRecord record = picture.table().find(vm);
            Why refusal = record == null ? Refusal.NO_VM.of(vm) : whyNoRestart(picture, picture.vm(record));
            if (refusal != null) {
                return completedFuture(CommandResult.refused(refusal));
            }
            PoolCommand start = new PoolCommand.StartVm(vm, picture.vm(record).host(), true);
            return commands.submitUntilDurable(new PoolCommand.ShutdownVm(vm, force))
                    .thenCompose(stop -> switch (stop.status()) {
                        case REFUSED, NOT_MASTER -> completedFuture(stop);
                        // The stop may have been stored, and the start changes nothing if it was not.
                        case UNKNOWN ->
                            startAgain(record, start, world.nanoTime()).thenApply(any -> stop);
                        // A table from before the stop would show the VM as running already.
                        case DONE ->
                            startAgain(record, start, world.nanoTime())
                                    .thenCompose(result -> await(table -> !record.equals(table.find(vm)))
                                            .thenApply(any -> result));
                    });
        });
    }

    private static Why whyNoRestart(PoolPicture picture, PoolPicture.Vm vm) {
        VmRecord record = vm.record();
        if (vm.state() != PoolPicture.VmState.RUNS || !record.isToRunNow()) {
            return Refusal.NOTHING_TO_RESTART.of(
                    record.name(), record.desiredRunning() ? "Wait until it runs." : "Start it instead.");
        }
        PlannerPool planned = picture.forMoves(); // A trial pool starts VMs without a watchdog too.
        int place = picture.table().vms().indexOf(record);
        PlannerPool.Builder stopped = planned.toBuilder()
                .set(place, planned.vm(place).on(PlannerVm.NO_HOST).with(Protection.PROTECTED));
        PlacementRules.newcomers(picture.table().vms()).stream()
                .forEach(later -> stopped.set(later, planned.vm(later).with(Protection.UNPROTECTED)));
        return new SearchingPlanner().plan(stopped.build(), new BitSet()).hostOf(place) >= 0
                ? null
                : Refusal.NO_PLACE_AFTER_STOP.of(
                        record.name(),
                        picture.isCordoned(vm.host())
                                ? "Uncordon " + picture.name(vm.host()) + " first."
                                : picture.lacksWatchdog(vm.host())
                                                && !planned.host(vm.host()).enabled()
                                        ? "Arm the watchdog of " + picture.name(vm.host()) + " first."
                                        : "Check its memory, resources, required labels, allowed hosts and group.");
    }

    private CompletableFuture<CommandResult> startAgain(VmRecord vm, PoolCommand start, long begunNanos) {
        return commands.submitUntilRead(start).thenCompose(result -> {
            boolean isFinal = result.status() == Status.REFUSED && result.reason() != Reason.BUSY;
            if (result.status() == Status.DONE) {
                return completedFuture(result);
            } else if (isFinal || current.status().isEmpty() || world.nanoTime() - begunNanos > RETRY_NANOS) {
                return completedFuture(result.withSentence(
                        "VM " + vm.name() + " was shut down, and needs to be started. " + result.sentence()));
            }
            return tasks.after(10 * POLL_NANOS).thenCompose(any -> startAgain(vm, start, begunNanos));
        });
    }

    CompletableFuture<CommandResult> evacuate(int host) {
        return current.view().thenCompose(view -> {
            if (!isSettled(view)) {
                return completedFuture(CommandResult.refused(Refusal.POOL_BUSY.of()));
            }
            if (view.isLivesetOnly()) {
                return completedFuture(CommandResult.refused(
                        "Liveset does not manage this pool's VMs. Move them with your own scheduler."));
            }
            PoolConfig pool = view.picture().pool();
            List<RebalancePlan.Move> moves = new ArrayList<>();
            List<VmRecord> stuck = new ArrayList<>();
            Placements placements =
                    new Placements(view.picture(), view.picture().forMoves());
            placements.without(host).forEach((vm, to) -> {
                if (to < 0) {
                    stuck.add(vm);
                } else {
                    moves.add(new RebalancePlan.Move(
                            vm.vm().uuid(),
                            pool.idOf(host).uuid(),
                            pool.idOf(to).uuid()));
                }
            });
            if (stuck.isEmpty()) {
                return migrate(moves);
            }
            String names = Words.few(stuck.stream().map(VmRecord::name).toList());
            List<String> unarmed = placements.unarmedWithRoom(stuck);
            return completedFuture(CommandResult.refused(
                    unarmed.isEmpty()
                            ? Refusal.CANNOT_EVACUATE
                                    .of(names)
                                    .between("", new MaintenanceForecast(view).whyNoPlace(host, stuck))
                            : Refusal.NO_WATCHDOG.of(
                                    names + " cannot leave " + view.picture().name(host), Words.few(unarmed))));
        });
    }

    CompletableFuture<CommandResult> migrate(List<RebalancePlan.Move> moves) {
        CompletableFuture<CommandResult> all = completedFuture(CommandResult.OK);
        for (int done = 0; done < moves.size(); done++) {
            RebalancePlan.Move move = moves.get(done);
            String sofar = " " + done + " of " + moves.size() + " migrations were completed.";
            all = then(
                    all,
                    () -> move(VmId.of(move.vm()), current.placeOf(move.to()), false)
                            .done(moveLimit(VmId.of(move.vm())), true)
                            .thenApply(result -> result.status() == Status.DONE
                                    ? result
                                    : result.withSentence(result.sentence() + sofar)));
        }
        return all;
    }

    private Duration moveLimit(VmId vm) {
        VmRecord record = table().find(vm);
        return MOVE_LIMIT.plus(
                record == null
                        ? Duration.ZERO
                        : VmMove.timeLimit(
                                MOVE_LIMIT,
                                record.memoryMib(),
                                record.attributes().time(Attribute.MIGRATION_TIMEOUT)));
    }

    CompletableFuture<CommandResult> pauseRebalancing() {
        if (!AutoMoves.areOn(table().poolAttributes())) {
            return completedFuture(CommandResult.OK);
        }
        return then(
                commands.submitUntilRead(PoolCommand.editPool(AutoMoves.PAUSE)),
                () -> tasks.until(this::hasNoAutomaticMove, MOVE_LIMIT.toNanos())
                        .thenApply(isOver -> isOver
                                ? CommandResult.OK
                                : new CommandResult(
                                        Status.UNKNOWN,
                                        "Automatic rebalancing is paused, but its last migration has not ended.")));
    }

    private boolean hasNoAutomaticMove() {
        return current.status()
                .filter(status -> status.table().vms().stream().noneMatch(AutoMoves::isMoving))
                .isPresent();
    }

    /** The command is stored by now, so no later outcome is a refusal unless another command undoes it. */
    CompletableFuture<CommandResult> awaitAllStopped() {
        return tasks.until(() -> table().intent().poolOff() || current.status().isEmpty(), RETRY_NANOS)
                .thenCompose(isRead -> isRead
                        ? awaitAllStopped(List.of(), world.nanoTime())
                        : completedFuture(stillStopping(List.of(), "")));
    }

    private CompletableFuture<CommandResult> awaitAllStopped(List<String> before, long progressNanos) {
        return current.view().thenCompose(view -> {
            if (current.status().isEmpty() || world.nanoTime() - progressNanos > STOP_NANOS) {
                return completedFuture(stillStopping(before, ""));
            }
            PoolPicture picture = view.picture();
            boolean isCurrent = !view.isStale() && picture.hasDisk();
            if (isCurrent && !picture.intent().poolOff()) {
                return completedFuture(CommandResult.refused(Refusal.POOL_ON_AGAIN.of()));
            }
            List<String> up = isCurrent ? names(stillUp(picture)) : before;
            if (isCurrent && up.isEmpty()) {
                return completedFuture(CommandResult.OK);
            }
            List<Optional<Problem>> obstacles = !isCurrent
                    ? List.of()
                    : stillUp(picture).stream()
                            .filter(vm ->
                                    vm.record().hold() != VmRecord.Hold.OFF_PENDING || isOnSuspendedHost(vm, picture))
                            .map(vm -> view.seenVm(vm.record().vm().uuid())
                                    .flatMap(SeenVm::whyNotRunning)
                                    .filter(why -> UNSTOPPABLE.contains(why.code())))
                            .toList();
            if (!obstacles.isEmpty() && obstacles.stream().allMatch(Optional::isPresent)) {
                Problem why = obstacles.get(0).orElseThrow();
                return completedFuture(stillStopping(up, " " + why.message() + " " + why.advice()));
            }
            return tasks.after(POLL_NANOS)
                    .thenCompose(
                            any -> awaitAllStopped(up, up.size() == before.size() ? progressNanos : world.nanoTime()));
        });
    }

    private static boolean isOnSuspendedHost(PoolPicture.Vm vm, PoolPicture picture) {
        return vm.host() >= 0 && picture.isSuspended(vm.host());
    }

    private static CommandResult stillStopping(List<String> vms, String advice) {
        return new CommandResult(
                Status.UNKNOWN,
                "Some VMs have not stopped" + (vms.isEmpty() ? "" : ": " + Words.few(vms))
                        + ". The pool is still stopping them." + advice);
    }

    private static List<String> names(List<PoolPicture.Vm> vms) {
        return vms.stream().map(vm -> vm.record().name()).toList();
    }

    private static List<PoolPicture.Vm> stillUp(PoolPicture picture) {
        return picture.vms().stream()
                .filter(vm -> vm.record().hold() == VmRecord.Hold.OFF_PENDING
                        || !vm.record().shouldRun()
                                && (vm.state() == PoolPicture.VmState.STOPS || isOnSuspendedHost(vm, picture))
                        || vm.record().hold() == VmRecord.Hold.OFF && vm.state() != PoolPicture.VmState.OFF)
                .toList();
    }

    /** A member that cannot form the pool starts one agent after another, and has none between two of them. */
    CompletableFuture<CommandResult> submitToAnyAgent(PoolCommand command) {
        return current.state() == MemberState.ONLINE
                ? commands.submitUntilRead(command)
                : submitToNextAgent(command, world.nanoTime());
    }

    private CompletableFuture<CommandResult> submitToNextAgent(PoolCommand command, long begunNanos) {
        HostRuntime agent = current.host();
        Supplier<CompletableFuture<CommandResult>> again =
                () -> tasks.atLeast(POLL_NANOS / 10).thenCompose(any -> submitToNextAgent(command, begunNanos));
        if (world.nanoTime() - begunNanos > READ_NANOS) {
            return completedFuture(CommandResult.refused("This host cannot start, so it cannot accept the command. "
                    + current.problem().orElse("")));
        } else if (agent.status() == null || agent.ended().isDone()) {
            return again.get();
        }
        return commands.submitUntilRead(command)
                .thenCompose(result ->
                        result.status() != Status.DONE && agent.ended().isDone()
                                ? again.get()
                                : completedFuture(result));
    }
}
