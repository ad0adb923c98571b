package dev.liveset.sim.pairs;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.VmId;
import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmSetting;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.PoolOrders;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.pairs.Wishes.Absence;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The steps of each operation, as the manual gives them. An operation ends at its first refusal, and nobody helps the
 * pool afterwards. Each result says whether the operation was carried out.
 */
@SuppressWarnings("deprecation") // A fault is timed against a single command.
final class Procedures {
    private static final VmId NEW_VM = SimAction.vm(1000);
    private static final int KEY_PASSES = 3;

    private final SimPool pool;
    private final Stack stack;
    private final Wishes wishes;
    private final Console console;
    private boolean hasBegunKeyChange;

    Procedures(SimPool pool, Stack stack, Wishes wishes) {
        this.pool = pool;
        this.stack = stack;
        this.wishes = wishes;
        console = new Console(pool, stack, wishes);
    }

    /** Defines a VM without starting it, which any pool at rest must accept. */
    CompletableFuture<Boolean> defineVm() {
        pool.log().nameVm(NEW_VM, "new");
        return order(orders ->
                orders.define(VmSpec.builder(NEW_VM, "new").memoryMib(1).build()));
    }

    CompletableFuture<Boolean> startVm(SimHost host) {
        return then(
                then(
                        defineVm(),
                        () -> order(orders -> orders.start(NEW_VM, id(host)).written())),
                () -> now(() -> wishes.set(NEW_VM, true)));
    }

    CompletableFuture<Boolean> stopVm(SimHost host) {
        VmId vm = vmOn(host);
        return giveUp(
                !wishes.wants(vm),
                off -> wishes.set(vm, !off),
                member -> member.orders().stop(vm).written());
    }

    CompletableFuture<Boolean> migrateFrom(SimHost host) {
        SimHost to = pool.host(host.index() == 0 ? 1 : 0);
        return order(orders -> orders.move(vmOn(host), id(to)).done());
    }

    private VmId vmOn(SimHost host) {
        List<VmInstance> running = host.hypervisor().running();
        return running.isEmpty() ? wishes.allVms().get(0) : running.get(0).vm();
    }

    CompletableFuture<Boolean> prefer(SimHost host) {
        VmSpec values = VmSpec.builder(vmOn(host), "any")
                .memoryMib(1)
                .prefer(Set.of(id(host)), true)
                .build();
        return order(orders -> orders.edit(values, Set.of(VmSetting.ATTRIBUTES)));
    }

    CompletableFuture<Boolean> enableHa(boolean enabled) {
        return order(orders -> orders.enableHa(enabled));
    }

    CompletableFuture<Boolean> poolOff() {
        return giveUp(
                wishes.isPoolOff(),
                wishes::setPoolOff,
                member -> member.orders().poolOff());
    }

    CompletableFuture<Boolean> poolOn() {
        return then(order(PoolOrders::poolOn), () -> now(() -> wishes.setPoolOff(false)));
    }

    CompletableFuture<Boolean> maintenance(SimHost host) {
        return takeOut(host, Absence.MAINTENANCE, member -> member.enterMaintenance(id(host).uuid()));
    }

    /** Only the host itself can end an absence that began without a master. */
    CompletableFuture<Boolean> hostOn(SimHost host) {
        return then(
                stack.member(host) == null
                        ? order(orders -> orders.hostOn(id(host)))
                        : isDone(console.ask(host, Member::rejoin)),
                () -> now(() -> wishes.set(host, Absence.MAINTENANCE, false)));
    }

    CompletableFuture<Boolean> shutDown(SimHost host) {
        wishes.set(host, Absence.SHUTTING_DOWN, true);
        return then(leave(host), () -> unplug(host))
                .whenComplete((done, failure) -> wishes.set(host, Absence.SHUTTING_DOWN, false));
    }

    private CompletableFuture<Boolean> leave(SimHost host) {
        CompletableFuture<?> empty = pool.births().hasOwnScheduler() ? stack.evacuate(host) : now(() -> {});
        int life = host.life();
        return empty.thenCompose(any -> console.ask(host, Member::leaveForReboot))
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
                () -> order(orders -> orders.confirmOff(id(host))));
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

    private boolean isAlive(SimHost host) {
        return host.isOnline() && stack.member(host).fate(id(host).uuid()).kind() == Fate.Kind.ALIVE;
    }

    CompletableFuture<Boolean> yieldMaster() {
        SimHost master = pool.hosts().stream()
                .filter(host -> host.isOnline() && host.process().master() == host.index())
                .findFirst()
                .orElse(pool.host(0));
        return isDone(console.ask(master, member -> member.host().yieldMaster(Duration.ofSeconds(10))));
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
        StatefilePlace place = pool.editions().format(SimPool.MAX_VMS);
        return change(config -> config.withStatefile(place));
    }

    CompletableFuture<Boolean> add(SimHost host) {
        return then(isDone(console.ask(member -> member.admit(id(host).uuid(), host.name()))), () -> {
            wishes.set(host, Absence.REMOVED, false);
            return powerOn(host);
        });
    }

    CompletableFuture<Boolean> remove(SimHost host) {
        return takeOut(host, Absence.REMOVED, member -> member.eject(id(host).uuid()));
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

    private CompletableFuture<Boolean> order(Function<PoolOrders, CompletableFuture<CommandResult>> command) {
        return isDone(console.ask(member -> command.apply(member.orders())));
    }

    private HostId id(SimHost host) {
        return pool.config().idOf(host.index());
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
