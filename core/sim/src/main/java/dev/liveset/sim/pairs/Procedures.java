package dev.liveset.sim.pairs;

import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.StatefilePlace;
import dev.liveset.VmId;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.runtime.VmOrder;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.pairs.Answers.Goal;
import dev.liveset.sim.pairs.Wishes.Absence;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The steps of each operation, as the manual gives them. An operation ends at its first refusal, and nobody helps the
 * pool afterwards. Each result says whether the operation was carried out.
 */
final class Procedures {
    private static final int NEW_VM_NUMBER = 1000;
    private static final int KEY_PASSES = 3;

    private final SimPool pool;
    private final Stack stack;
    private final Wishes wishes;
    private final Console console;
    private final Answers answers;
    private boolean hasBegunKeyChange;
    private int probes;
    private int poolOffs;

    Procedures(SimPool pool, Stack stack, Wishes wishes, Answers answers) {
        this.answers = answers;
        this.pool = pool;
        this.stack = stack;
        this.wishes = wishes;
        console = new Console(pool, stack, wishes);
    }

    /** Adds one more VM without starting it, which any pool at rest must accept on any healthy host. */
    CompletableFuture<Boolean> probe(SimHost host) {
        VmId vm = SimAction.vm(NEW_VM_NUMBER + ++probes);
        return isDone(console.ask(host, member -> define(member.operations(), vm, "probe" + probes)));
    }

    private CompletableFuture<CommandResult> define(PoolOperations operations, VmId vm, String name) {
        pool.log().nameVm(vm, name);
        return operations.add(vm.uuid(), name, 1, Map.of());
    }

    CompletableFuture<Boolean> startVm(SimHost host) {
        VmId vm = SimAction.vm(NEW_VM_NUMBER);
        return then(
                then(
                        order(operations -> define(operations, vm, "new")),
                        () -> isDone(console.ask(member -> written(
                                member,
                                member.operations().start(vm.uuid(), id(host)),
                                new Goal("start", () -> instanceOf(vm) != null, host::equals))))),
                () -> now(() -> wishes.set(vm, true)));
    }

    CompletableFuture<Boolean> stopVm(SimHost host) {
        VmId vm = vmOn(host);
        return giveUp(
                !wishes.keeps(vm),
                off -> wishes.set(vm, !off),
                member -> written(
                        member,
                        member.operations().stop(vm.uuid()),
                        new Goal("stop", () -> instanceOf(vm) == null, runs(vm))));
    }

    /** The VM may stay stopped only if the member that restarts it fails before the order is written. */
    CompletableFuture<Boolean> restartVm(SimHost host) {
        VmId vm = vmOn(host);
        SimHost asked = console.usualHost();
        Member member = stack.member(asked);
        wishes.allowStop(vm);
        VmInstance before = instanceOf(vm);
        Goal goal = new Goal(
                "restart", () -> instanceOf(vm) != null && !instanceOf(vm).equals(before), host::equals);
        return console.ask(asked, one -> written(one, one.operations().restart(vm.uuid()), goal))
                .thenApply(status -> {
                    if (status == Status.UNKNOWN && stack.member(asked) != member) {
                        wishes.set(vm, false);
                    }
                    return status == Status.DONE;
                });
    }

    CompletableFuture<Boolean> releaseVm(SimHost host) {
        VmId vm = vmOn(host);
        return giveUp(
                wishes.isReleased(vm),
                released -> wishes.setReleased(vm, released),
                member -> member.operations().release(vm.uuid()));
    }

    CompletableFuture<Boolean> migrateFrom(SimHost host) {
        VmId vm = vmOn(host);
        SimHost to = other(host);
        Goal goal = new Goal("migrate", () -> runs(vm).test(to), runs(vm).or(to::equals));
        return isDone(console.ask(member -> done(member, member.operations().migrate(vm.uuid(), id(to)), goal)));
    }

    private CompletableFuture<CommandResult> done(Member member, VmOrder order, Goal goal) {
        return answers.follow(order, goal, () -> pool.hosts().stream().anyMatch(host -> stack.member(host) == member));
    }

    /** The operator does not wait for the end of the order, but it is judged. */
    private CompletableFuture<CommandResult> written(Member member, VmOrder order, Goal goal) {
        var unused = done(member, order, goal);
        return order.written();
    }

    private static Predicate<SimHost> runs(VmId vm) {
        return host -> host.hypervisor().runs(vm);
    }

    private VmInstance instanceOf(VmId vm) {
        return pool.hosts().stream()
                .filter(runs(vm))
                .map(host -> host.hypervisor().instance(vm))
                .findFirst()
                .orElse(null);
    }

    private boolean hasVms(SimHost host) {
        return host.hypervisor().running().stream().anyMatch(instance -> !wishes.isReleased(instance.vm()));
    }

    private Goal leaving(String command, SimHost host) {
        return new Goal(command, () -> !hasVms(host), host::equals);
    }

    CompletableFuture<Boolean> migrateByHandTo(SimHost host) {
        return now(() -> pool.otherHands().move(vmOn(other(host)), host));
    }

    CompletableFuture<Boolean> evacuate(SimHost host) {
        List<VmInstance> before = List.copyOf(host.hypervisor().running());
        BooleanSupplier haveLeft =
                () -> before.stream().map(VmInstance::vm).noneMatch(vm -> wishes.wants(vm) && runs(vm).test(host));
        return order(operations ->
                answers.follow(operations.evacuate(id(host)), new Goal("evacuate", haveLeft, host::equals)));
    }

    private SimHost other(SimHost host) {
        return pool.host(host.index() == 0 ? 1 : 0);
    }

    private VmId vmOn(SimHost host) {
        List<VmInstance> running = host.hypervisor().running();
        return running.isEmpty() ? wishes.allVms().get(0) : running.get(0).vm();
    }

    CompletableFuture<Boolean> prefer(SimHost host) {
        return order(
                operations -> operations.setVm(vmOn(host).uuid(), Map.of("prefer", host.name(), "failback", "yes")));
    }

    CompletableFuture<Boolean> rebalanceAutomatically() {
        return order(operations -> operations.setPool("rebalance", "auto"));
    }

    CompletableFuture<Boolean> enableHa(boolean enabled) {
        return order(operations -> operations.setPool("ha", enabled ? "yes" : "no"));
    }

    CompletableFuture<Boolean> poolOff() {
        poolOffs++;
        return giveUp(
                wishes.isPoolOff(),
                wishes::setPoolOff,
                member -> answers.follow(
                        member.operations().poolOff(),
                        new Goal("pool-off", () -> pool.hosts().stream().noneMatch(this::hasVms), this::hasVms)));
    }

    /** Its answer does not cancel the wish of a later {@link #poolOff}. */
    CompletableFuture<Boolean> poolOn() {
        int before = poolOffs;
        return then(order(PoolOperations::poolOn), () -> now(() -> wishes.setPoolOff(poolOffs != before)));
    }

    CompletableFuture<Boolean> maintenance(SimHost host, boolean anyway) {
        wishes.set(host, Absence.SHUTTING_DOWN, pool.births().hasOwnScheduler());
        return emptyFirst(host).thenCompose(any -> {
            wishes.set(host, Absence.SHUTTING_DOWN, false);
            return takeOut(
                    host,
                    Absence.MAINTENANCE,
                    member -> answers.follow(enterMaintenance(member, host, anyway), leaving("maintenance", host)));
        });
    }

    /** The goal is that the host is out, wherever its VMs are by then. */
    private CompletableFuture<CommandResult> enterMaintenance(Member member, SimHost host, boolean anyway) {
        return member.operations()
                .enterMaintenance(id(host), MaintenanceOptions.NONE.withAnyway(anyway))
                .thenApply(result -> result.reason() == Reason.VMS_NOT_BACK ? CommandResult.OK : result);
    }

    /** Only the host itself can end an absence that began without a master. */
    CompletableFuture<Boolean> hostOn(SimHost host) {
        return then(
                stack.member(host) == null
                        ? order(operations -> operations.endMaintenance(id(host)))
                        : isDone(console.ask(host, Member::rejoin)),
                () -> now(() -> wishes.set(host, Absence.MAINTENANCE, false)));
    }

    CompletableFuture<Boolean> shutDown(SimHost host) {
        wishes.set(host, Absence.SHUTTING_DOWN, true);
        return then(leave(host), () -> unplug(host))
                .whenComplete((done, failure) -> wishes.set(host, Absence.SHUTTING_DOWN, false));
    }

    private CompletableFuture<?> emptyFirst(SimHost host) {
        return pool.births().hasOwnScheduler() ? stack.evacuate(host) : now(() -> {});
    }

    private CompletableFuture<Boolean> leave(SimHost host) {
        CompletableFuture<?> empty = emptyFirst(host);
        int life = host.life();
        return empty.thenCompose(any -> console.ask(
                        host, member -> answers.follow(member.leaveForReboot(), leaving("shut-down", host))))
                .thenApply(status -> {
                    if (status == Status.UNKNOWN) {
                        // The next process may finish the command. Only a clean end in the same boot counts as that.
                        var unused = console.when(
                                        () -> host.life() == life && !host.isMeantToRun(),
                                        Pace.recoveryNanos(pool.config().timings()))
                                .thenAccept(hasLeft -> wishes.set(host, Absence.LEFT, hasLeft));
                    }
                    return status == Status.DONE;
                });
    }

    CompletableFuture<Boolean> reboot(SimHost host) {
        return then(shutDown(host), () -> now(() -> wishes.set(host, Absence.SWITCHED_OFF, false)));
    }

    CompletableFuture<Boolean> unplug(SimHost host) {
        return now(() -> wishes.set(host, Absence.SWITCHED_OFF, true));
    }

    /** The pool notices nothing of a boot until it is over, so this skips it. */
    CompletableFuture<Boolean> powerOn(SimHost host) {
        return now(() -> {
            host.slowDownBoots(0);
            wishes.set(host, Absence.SWITCHED_OFF, false);
            host.slowDownBoots(Pace.BOOT_NANOS);
        });
    }

    CompletableFuture<Boolean> confirmOff(SimHost host) {
        return then(
                CompletableFuture.completedFuture(!wishes.hasPower(host)),
                () -> order(operations -> operations.confirmOff(id(host))));
    }

    CompletableFuture<Boolean> restartDaemon(SimHost host) {
        return console.ask(host, Member::handOver).thenCompose(status -> {
            if (status == Status.REFUSED || !host.isUp()) {
                return CompletableFuture.completedFuture(false);
            } else if (host.watchdog().armed()) {
                host.startNextProcess(Pace.processStartNanos(pool.config().timings()));
            } else {
                host.powerOn(); // The simulator takes an end without a watchdog for a departure.
            }
            return console.when(() -> isAlive(host), Pace.BOOT_NANOS);
        });
    }

    CompletableFuture<Boolean> suspend(SimHost host) {
        int life = host.life();
        boolean before = wishes.is(host, Absence.SUSPENDED);
        wishes.set(host, Absence.SUSPENDED, host.isUp());
        Goal goal = new Goal("suspend", () -> !host.watchdog().armed(), any -> false);
        return console.ask(host, member -> answers.follow(member.suspend(), goal))
                .thenApply(status -> {
                    // The simulator ends the process with its member, which may be just before the answer.
                    boolean hasEnded = status != Status.REFUSED && host.life() == life && !host.isMeantToRun();
                    wishes.set(host, Absence.SUSPENDED, hasEnded || before && host.life() == life);
                    if (status == Status.UNKNOWN && !hasEnded) {
                        var unused = console.when(
                                        () -> host.life() == life && !host.isMeantToRun(),
                                        Pace.recoveryNanos(pool.config().timings()))
                                .thenAccept(late -> wishes.set(host, Absence.SUSPENDED, late));
                    }
                    return hasEnded;
                });
    }

    CompletableFuture<Boolean> resume(SimHost host) {
        return then(CompletableFuture.completedFuture(wishes.is(host, Absence.SUSPENDED)), () -> {
            wishes.set(host, Absence.SUSPENDED, false);
            host.powerOn();
            return console.when(() -> isAlive(host), Pace.BOOT_NANOS);
        });
    }

    private boolean isAlive(SimHost host) {
        return host.isOnline() && stack.member(host).fate(id(host)).kind() == Fate.Kind.ALIVE;
    }

    CompletableFuture<Boolean> yieldMaster() {
        SimHost master = pool.hosts().stream()
                .filter(host -> host.isOnline() && host.process().master() == host.index())
                .findFirst()
                .orElse(pool.host(0));
        return isDone(console.ask(
                master, member -> MemberAccess.of(member).host().requests().yieldMaster(Duration.ofSeconds(10))));
    }

    CompletableFuture<Boolean> changeKey() {
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(!hasBegunKeyChange);
        hasBegunKeyChange = true;
        for (int pass = 0; pass < KEY_PASSES; pass++) {
            done = then(done, () -> now(pool.keys()::installNextFile));
            for (SimHost host : pool.hosts()) {
                done = then(done, () -> restartDaemon(host));
            }
        }
        return done;
    }

    CompletableFuture<Boolean> changeTimings() {
        return change(
                config -> config.withTimings(Pace.distantPreset(pool.config().timings())));
    }

    CompletableFuture<Boolean> changePolicy() {
        boolean isMajority = pool.config().policy() == PoolConfig.Policy.MAJORITY;
        return change(
                config -> config.withPolicy(isMajority ? PoolConfig.Policy.XENSERVER : PoolConfig.Policy.MAJORITY));
    }

    CompletableFuture<Boolean> moveStatefile() {
        StatefilePlace place = pool.editions().format(pool.statefileSwap().room());
        return change(config -> config.withStatefile(place));
    }

    CompletableFuture<Boolean> add(SimHost host) {
        return then(isDone(console.ask(member -> member.admit(id(host), host.name()))), () -> {
            wishes.set(host, Absence.REMOVED, false);
            return powerOn(host);
        });
    }

    CompletableFuture<Boolean> remove(SimHost host) {
        return takeOut(host, Absence.REMOVED, member -> member.eject(id(host)));
    }

    private CompletableFuture<Boolean> takeOut(
            SimHost host, Absence why, Function<Member, CompletableFuture<?>> command) {
        return giveUp(wishes.is(host, why), out -> wishes.set(host, why, out), command);
    }

    /** A command may act before it is answered, so its host or VM is not expected unless it certainly had no effect. */
    private CompletableFuture<Boolean> giveUp(
            boolean before, Consumer<Boolean> givenUp, Function<Member, CompletableFuture<?>> command) {
        givenUp.accept(true);
        return console.ask(command).thenApply(status -> {
            givenUp.accept(before || status == Status.DONE || status == Status.UNKNOWN);
            return status == Status.DONE;
        });
    }

    private CompletableFuture<Boolean> change(UnaryOperator<PoolConfig> edit) {
        return isDone(console.ask(member -> member.change(edit)));
    }

    private CompletableFuture<Boolean> order(Function<PoolOperations, CompletableFuture<CommandResult>> command) {
        return isDone(console.ask(member -> command.apply(member.operations())));
    }

    private UUID id(SimHost host) {
        return pool.config().idOf(host.index()).uuid();
    }

    private static CompletableFuture<Boolean> isDone(CompletableFuture<Status> answer) {
        return answer.thenApply(status -> status == Status.DONE);
    }

    private static CompletableFuture<Boolean> now(Runnable step) {
        step.run();
        return CompletableFuture.completedFuture(true);
    }

    private static CompletableFuture<Boolean> then(
            CompletableFuture<Boolean> step, Supplier<CompletableFuture<Boolean>> next) {
        return step.thenCompose(done -> done ? next.get() : CompletableFuture.completedFuture(false));
    }
}
