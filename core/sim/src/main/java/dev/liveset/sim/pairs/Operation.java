package dev.liveset.sim.pairs;

import dev.liveset.sim.world.SimHost;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Something that an operator does in the ordinary life of a pool. */
enum Operation implements Happening {
    START_VM(Target.ONE_HOST, State.IDLE, 0.3, 3),
    STOP_VM(Target.ONE_HOST, State.IDLE, 0.3, 3),
    RESTART_VM(Target.ONE_HOST, State.IDLE, 0.3, 1, 4),
    RELEASE_VM(Target.ONE_HOST, State.IDLE, 0.3, 1, 4),
    /** Migrates a VM away from the host. */
    MIGRATE(Target.EACH_HOST, State.IDLE, 10, 20.5, 24),
    /** Another tool migrates a VM to the host. */
    MIGRATE_BY_HAND(Target.ONE_HOST, State.IDLE, 1, 2.1, 6),
    /** Turns automatic rebalancing on. The pool migrates a VM to the host five minutes later. */
    REBALANCE(Target.ONE_HOST, State.EMPTY, 290, 299, 310, 320.5, 324),
    EVACUATE(Target.ONE_HOST, State.IDLE, 10, 20.5, 24),
    MAINTENANCE(Target.EACH_HOST, State.IDLE, 10, 21, 24),
    HOST_ON(Target.ONE_HOST, State.IN_MAINTENANCE, 2, 8),
    HA_OFF(Target.POOL, State.IDLE, 0.3, 3),
    HA_ON(Target.POOL, State.HA_IS_OFF, 0.3, 3),
    POOL_OFF(Target.POOL, State.IDLE, 0.3, 3),
    POOL_ON(Target.POOL, State.POOL_IS_OFF, 0.3, 3),
    REBOOT(Target.EACH_HOST, State.IDLE, 10, 24, 75, 90),
    SHUT_DOWN(Target.ONE_HOST, State.IDLE, 20.5, 30),
    /** The machine finishes booting as the operation begins. */
    POWER_ON(Target.ONE_HOST, State.DEAD, 2.5, 8),
    CONFIRM_OFF(Target.ONE_HOST, State.DEAD, 0.1, 3),
    RESTART_DAEMON(Target.EACH_HOST, State.IDLE, 1, 4),
    SUSPEND(Target.EACH_HOST, State.IDLE, 0.3, 1, 4),
    RESUME(Target.ONE_HOST, State.SUSPENDED, 1, 4, 8),
    YIELD_MASTER(Target.POOL, State.IDLE, 0.3, 3),
    CHANGE_KEY(Target.POOL, State.IDLE, 7, 30),
    CHANGE_TIMINGS(Target.POOL, State.IDLE, 1, 4, 9, 100, 230),
    CHANGE_POLICY(Target.POOL, State.IDLE, 1, 4, 15),
    MOVE_STATEFILE(Target.POOL, State.IDLE, 1, 4, 15),
    ADD_HOST(Target.ONE_HOST, State.REMOVED, 1, 4, 15),
    REMOVE_HOST(Target.ONE_HOST, State.SWITCHED_OFF, 1, 8);

    private final Target target;
    private final State needs;

    @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list.
    private final List<Double> moments;

    /** @param moments seconds from the beginning; the last one is after the end */
    Operation(Target target, State needs, double... moments) {
        this.target = target;
        this.needs = needs;
        this.moments = Arrays.stream(moments).boxed().toList();
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public boolean needsPoolVms() {
        return compareTo(EVACUATE) <= 0 || this == POOL_OFF || this == POOL_ON;
    }

    @Override
    public State needs() {
        return needs;
    }

    boolean callsHypervisor() {
        return needsPoolVms() || this == MAINTENANCE || this == REBOOT || this == SHUT_DOWN;
    }

    List<Double> moments() {
        return moments;
    }

    /** Begins the operation. The result says whether the pool carried it out. */
    CompletableFuture<Boolean> begin(Procedures pool, SimHost host) {
        return switch (this) {
            case START_VM -> pool.startVm(host);
            case STOP_VM -> pool.stopVm(host);
            case RESTART_VM -> pool.restartVm(host);
            case RELEASE_VM -> pool.releaseVm(host);
            case MIGRATE_BY_HAND -> pool.migrateByHandTo(host);
            case REBALANCE -> pool.rebalanceAutomatically();
            case EVACUATE -> pool.evacuate(host);
            case MIGRATE -> pool.migrateFrom(host);
            case MAINTENANCE -> pool.maintenance(host, false);
            case HOST_ON -> pool.hostOn(host);
            case HA_OFF -> pool.enableHa(false);
            case HA_ON -> pool.enableHa(true);
            case POOL_OFF -> pool.poolOff();
            case POOL_ON -> pool.poolOn();
            case REBOOT -> pool.reboot(host);
            case SHUT_DOWN -> pool.shutDown(host);
            case POWER_ON -> pool.powerOn(host);
            case CONFIRM_OFF -> pool.confirmOff(host);
            case RESTART_DAEMON -> pool.restartDaemon(host);
            case SUSPEND -> pool.suspend(host);
            case RESUME -> pool.resume(host);
            case YIELD_MASTER -> pool.yieldMaster();
            case CHANGE_KEY -> pool.changeKey();
            case CHANGE_TIMINGS -> pool.changeTimings();
            case CHANGE_POLICY -> pool.changePolicy();
            case MOVE_STATEFILE -> pool.moveStatefile();
            case ADD_HOST -> pool.add(host);
            case REMOVE_HOST -> pool.remove(host);
        };
    }
}
