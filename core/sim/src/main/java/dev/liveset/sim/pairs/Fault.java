package dev.liveset.sim.pairs;

import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.recovery.VmState;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.stories.TransientFaults;
import dev.liveset.sim.world.SimGuests;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimHypervisor.CallKind;
import dev.liveset.sim.world.SimPool;
import java.util.EnumSet;
import java.util.List;
import java.util.function.IntConsumer;

/** One thing that breaks. */
enum Fault implements Happening {
    POWER_CUT(Target.EACH_HOST, Cost.HOST, Fault.UNTIL_RECOVERED),
    /** The machine resets and boots again. */
    CRASH(Target.EACH_HOST, Cost.HOST, 0),
    CABLE(Target.EACH_HOST, Cost.HOST, Fault.UNTIL_RECOVERED),
    STORAGE_PATH(Target.EACH_HOST, Cost.HOST, Fault.UNTIL_RECOVERED),
    /** Each I/O of the host takes a third of the statefile's timeout. */
    SLOW_PATH(Target.EACH_HOST, Cost.HOST, 120),
    /** The host's card loses nine packets in ten. */
    LOSSY_CARD(Target.EACH_HOST, Cost.HOST, 120),
    /** The host can write its section, but no region. */
    REGION_WRITES(Target.EACH_HOST, Cost.HOST, 120),
    /** The process is killed, and the service manager starts another. */
    DAEMON_CRASH(Target.EACH_HOST, Cost.HOST, 0),
    DAEMON_HANG(Target.ONE_HOST, Cost.HOST, 0),
    /** The process pauses for nearly its pause budget. */
    PAUSE(Target.ONE_HOST, Cost.NOTHING, 0),
    LOCAL_DISK_FULL(Target.ONE_HOST, Cost.DELAY, 30),
    HYPERVISOR_DOWN(Target.ONE_HOST, Cost.DELAY, 30),
    /** One kind of call to the hypervisor keeps throwing. */
    START_THROWS(Target.ONE_HOST, Cost.DELAY, 80),
    STOP_THROWS(Target.ONE_HOST, Cost.DELAY, 80),
    MIGRATE_THROWS(Target.ONE_HOST, Cost.DELAY, 80),
    LIST_THROWS(Target.ONE_HOST, Cost.DELAY, 80),
    VM_CRASH(Target.ONE_HOST, Cost.VM, 0),
    VM_DISK_LOST(Target.ONE_HOST, Cost.VM, Fault.UNTIL_RECOVERED),
    PACKET_LOSS(Target.POOL, Cost.NOTHING, 30),
    STORAGE_STALL(Target.POOL, Cost.DELAY, 20),
    STORAGE_OUTAGE(Target.POOL, Cost.DELAY, 120),
    /** A storage outage just after every host has rebooted, while a write from before may be on its way. */
    EARLY_OUTAGE(Target.POOL, Cost.DELAY, 120),
    /** The same, when no such write can land any more. */
    LATE_OUTAGE(Target.POOL, Cost.DELAY, 120),
    /** An outage that reaches the last host later than the grace period allows. */
    SPREADING_OUTAGE(Target.POOL, Cost.DELAY, 120),
    /** An outage after which every host must open the statefile again. */
    REMOUNT(Target.POOL, Cost.DELAY, 20),
    /** Each I/O takes a third of the statefile's timeout. */
    SLOW_STORAGE(Target.POOL, Cost.DELAY, 120),
    /** Every link loses its carrier. */
    SWITCH_DOWN(Target.POOL, Cost.DELAY, 120),
    /** Every packet is lost, but the links keep their carrier. */
    SWITCH_HANG(Target.POOL, Cost.DELAY, 40),
    /** A switch that carries both the heartbeats and the storage restarts. */
    SHARED_SWITCH_DOWN(Target.POOL, Cost.DELAY, 40),
    BLACKOUT(Target.POOL, Cost.HOST, 0),
    NOTHING(Target.POOL, Cost.NOTHING, 0);

    /** What a fault may cost. */
    enum Cost {
        NOTHING,
        /** VMs that are down may stay down while it lasts. */
        DELAY,
        /** The VMs of its host may stop. */
        VM,
        /** The hosts that it hits may be reset. */
        HOST
    }

    /** The fault lasts no longer than the pool needs to recover from it. */
    static final int UNTIL_RECOVERED = -1;

    private static final int LOSS_PERCENT = 30;
    private static final int CARD_LOSS_PERCENT = 90;

    private final Target target;
    private final Cost cost;
    private final int seconds;

    Fault(Target target, Cost cost, int seconds) {
        this.target = target;
        this.cost = cost;
        this.seconds = seconds;
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public boolean needsPoolVms() {
        return cost == Cost.VM || EnumSet.range(HYPERVISOR_DOWN, LIST_THROWS).contains(this);
    }

    @Override
    public State needs() {
        return State.IDLE;
    }

    Cost cost() {
        return cost;
    }

    /** Returns how long an outage lasts, and how long any other fault lasts at least. */
    int seconds() {
        return seconds;
    }

    /** Whether the pool must recover before the repair. It need not during an outage of the whole pool. */
    boolean awaitsRecovery() {
        return seconds != 0 && !(target == Target.POOL && cost == Cost.DELAY);
    }

    /** Begins the fault, and returns its repair. The host is null for a fault of the whole pool. */
    Runnable begin(SimPool pool, SimHost host, Wishes wishes) {
        Timings timings = pool.config().timings();
        return switch (this) {
            case POWER_CUT -> wishes.cutPower(host);
            case CRASH -> once(() -> host.die("reset"));
            case CABLE -> lasting(pool, host, Verb.CUT_NETWORK);
            case STORAGE_PATH -> lasting(pool, host, Verb.HANG_STORAGE);
            case SLOW_PATH -> slow(List.of(host), timings);
            case SLOW_STORAGE -> slow(pool.hosts(), timings);
            case LOSSY_CARD ->
                lasting(change -> new TransientFaults(pool)
                        .change(
                                SimAction.of(0, Verb.LOSE_ON_CARD)
                                        .on(host.index())
                                        .number(CARD_LOSS_PERCENT),
                                change));
            case DAEMON_CRASH -> once(() -> host.restartAgent(Pace.processStartNanos(timings)));
            case DAEMON_HANG -> once(() -> host.freeze(2 * timings.watchdogTimeoutNanos(), false));
            case PAUSE -> once(() -> host.freeze(timings.pauseBudgetNanos() * 9 / 10, false));
            case LOCAL_DISK_FULL -> lasting(pool, host, Verb.FILL_LOCAL_DISK);
            case HYPERVISOR_DOWN -> lasting(pool, host, Verb.FAIL_CALLS);
            case START_THROWS -> lasting(change -> host.hypervisor().fail(CallKind.START, change));
            case STOP_THROWS -> lasting(change -> host.hypervisor().fail(CallKind.STOP, change));
            case MIGRATE_THROWS -> lasting(change -> host.hypervisor().fail(CallKind.MIGRATE, change));
            case LIST_THROWS -> lasting(change -> host.hypervisor().fail(CallKind.LIST, change));
            case VM_CRASH ->
                once(() -> List.copyOf(host.hypervisor().running())
                        .forEach(instance -> host.hypervisor().end(instance.vm(), VmState.FAILED)));
            case VM_DISK_LOST -> {
                List<VmId> vms = wishes.allVms();
                yield lasting(change ->
                        vms.forEach(vm -> pool.guests().change(SimGuests.Kind.LOSE_VM_DISK, vm, host.index(), change)));
            }
            case PACKET_LOSS -> lasting(change -> pool.network().loseMore(change * LOSS_PERCENT / 100.0));
            case STORAGE_STALL -> lasting(pool, host, Verb.HANG_ALL_STORAGE);
            case REGION_WRITES -> lasting(host.storage()::failRegions);
            case REMOUNT ->
                lasting(change ->
                        pool.hosts().forEach(each -> each.storage().mount().unmount(change)));
            case SPREADING_OUTAGE ->
                spread(pool, Math.min(timings.storageGraceNanos() * 5 / 4, seconds * Pace.SECOND / 2));
            case STORAGE_OUTAGE, EARLY_OUTAGE, LATE_OUTAGE -> lasting(pool, host, Verb.FAIL_ALL_STORAGE);
            case SWITCH_DOWN -> lasting(pool, host, Verb.CUT_ALL_LINKS);
            case SWITCH_HANG -> lasting(pool, host, Verb.MUTE_SWITCH);
            case SHARED_SWITCH_DOWN -> lasting(pool, host, Verb.CUT_ALL_LINKS, Verb.HANG_ALL_STORAGE);
            case BLACKOUT -> once(() -> pool.hosts().forEach(each -> each.die("power")));
            case NOTHING -> () -> {};
        };
    }

    private static Runnable slow(List<SimHost> hosts, Timings timings) {
        long nanos = timings.statefileTimeoutNanos() / 3;
        return lasting(change -> hosts.forEach(host -> host.storage().addLatency(change * nanos)));
    }

    private static Runnable spread(SimPool pool, long nanos) {
        for (SimHost host : pool.hosts()) {
            pool.queue()
                    .after(
                            nanos * host.index() / (pool.hosts().size() - 1),
                            () -> host.storage().hang(1));
        }
        return () -> pool.hosts().forEach(host -> host.storage().hang(-1));
    }

    private static Runnable once(Runnable fault) {
        fault.run();
        return () -> {};
    }

    private static Runnable lasting(SimPool pool, SimHost host, Verb... verbs) {
        TransientFaults faults = new TransientFaults(pool);
        return lasting(change -> {
            for (Verb verb : verbs) {
                faults.change(SimAction.of(0, verb).on(host == null ? -1 : host.index()), change);
            }
        });
    }

    private static Runnable lasting(IntConsumer change) {
        change.accept(1);
        return () -> change.accept(-1);
    }
}
