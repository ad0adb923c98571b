package dev.liveset.sim.pairs;

import dev.liveset.sim.world.SimHost;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A state in which a pool may stay for days. */
enum State implements Happening {
    DEAD,
    CONFIRMED_OFF,
    IN_MAINTENANCE,
    /** The host has shut down cleanly. */
    SWITCHED_OFF,
    REMOVED,
    /** Its member has ended, and its VMs run on. */
    SUSPENDED,
    /** Its VM returns to the host whenever it can. */
    PREFERRED,
    /** Its VMs were moved away. */
    EMPTY,
    HA_IS_OFF,
    POOL_IS_OFF,
    IDLE;

    @Override
    public Target target() {
        return compareTo(EMPTY) <= 0 ? Target.ONE_HOST : Target.POOL;
    }

    @Override
    public boolean needsPoolVms() {
        return this == PREFERRED || this == EMPTY || this == POOL_IS_OFF;
    }

    @Override
    public State needs() {
        return this;
    }

    /** Returns the steps that lead to this state. The pool comes to rest after each. */
    List<Supplier<CompletableFuture<Boolean>>> steps(Procedures pool, SimHost host) {
        return switch (this) {
            case DEAD -> List.of(() -> pool.unplug(host));
            case CONFIRMED_OFF -> List.of(() -> pool.unplug(host), () -> pool.confirmOff(host));
            // Beside a dead host, a pool gets here only if its operator insists.
            case IN_MAINTENANCE -> List.of(() -> pool.maintenance(host, true));
            case SWITCHED_OFF -> List.of(() -> pool.shutDown(host));
            case REMOVED -> List.of(() -> pool.shutDown(host), () -> pool.remove(host));
            case SUSPENDED -> List.of(() -> pool.suspend(host));
            case PREFERRED -> List.of(() -> pool.prefer(host));
            case EMPTY -> List.of(() -> pool.evacuate(host));
            case HA_IS_OFF -> List.of(() -> pool.enableHa(false));
            case POOL_IS_OFF -> List.of(pool::poolOff);
            case IDLE -> List.of();
        };
    }
}
