package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a host resets itself only if a fault justifies it. A needless reset is a violation, just like a second
 * instance of a VM. {@link ResetPrices} defines which hosts each fault may take down.
 *
 * <p>A fault is active until the pool has recovered from it. Nothing is checked while several faults are active,
 * because together they may take down more hosts than each alone. Ordinary operations never justify a reset, however
 * many coincide. For hosts with a planted bug, only this last rule is checked; the rest is left to other checkers.
 */
public final class NeedlessReset extends Checker {
    private static final class Charge {
        final String fault;
        final long mayGo;
        final int most;
        final boolean isOperation;
        long untilNanos;
        long gone;

        Charge(String fault, long mayGo, int most, boolean isOperation, long untilNanos) {
            this.isOperation = isOperation;
            this.fault = fault;
            this.mayGo = mayGo;
            this.most = most;
            this.untilNanos = untilNanos;
        }
    }

    private final ResetPrices prices;
    private final long settleNanos;
    private final List<Charge> open = new ArrayList<>();

    NeedlessReset(SimPool pool) {
        super(pool);
        prices = new ResetPrices(pool.config(), pool.settings(), pool.configs());
        settleNanos = RecoveryTimes.boundNanos(pool.config(), pool.settings());
    }

    /** Called for each action applied to the pool. */
    public void happens(SimAction action) {
        long now = pool.queue().now();
        if (prices.isHarmless(action)) {
            return;
        }
        String fault = action.words(pool.hosts().size());
        if (action.verb() == Verb.POWER_OFF) { // it may stay off for long; its return is a separate event
            charge(fault, action, now + settleNanos);
            pool.queue()
                    .after(
                            action.forNanos(),
                            () -> charge("over: " + fault, action, pool.queue().now() + settleNanos));
        } else {
            charge(fault, action, now + action.forNanos() + settleNanos);
        }
    }

    private void charge(String fault, SimAction action, long untilNanos) {
        open.removeIf(charge -> charge.untilNanos < pool.queue().now());
        open.add(new Charge(
                fault, prices.mayGo(action), prices.most(action), ResetPrices.isOperation(action.verb()), untilNanos));
    }

    @Override
    public void onHostDied(SimHost host, String cause) {
        boolean byItself = cause.equals("fence") || cause.equals("watchdog");
        if (!byItself || pool.config().mode() == PoolConfig.Mode.INTEROP) {
            return;
        }
        open.removeIf(charge -> charge.untilNanos < pool.queue().now());
        if (!open.isEmpty() && open.stream().allMatch(charge -> charge.isOperation)) {
            violated(host.name() + " resets itself (" + cause + ") after ordinary operations only");
        } else if (isPlantedHere()) {
            return;
        } else if (host.disarmState().rests()) {
            violated(host.name() + " resets itself although HA is off");
        } else if (open.isEmpty()) {
            violated(host.name() + " resets itself (" + cause + ") although nothing has happened");
        } else if (open.size() == 1) {
            pool.tally().count("self-resets judged");
            judge(host, open.get(0));
        } else {
            pool.tally().count("self-resets not judged");
            pool.tally().note(Exemption.RESET_AMID_SEVERAL_FAULTS);
        }
    }

    /**
     * Returns whether this class was loaded a second time, for hosts with a planted bug. Only the base package is
     * shared with the normal classes.
     */
    private static boolean isPlantedHere() {
        return NeedlessReset.class.getClassLoader() != LivesetException.class.getClassLoader();
    }

    private void judge(SimHost host, Charge only) {
        only.gone = HostSet.with(only.gone, host.index());
        only.untilNanos = Math.max(only.untilNanos, pool.queue().now() + settleNanos);
        if (!HostSet.contains(only.mayGo, host.index()) || HostSet.size(only.gone) > only.most) {
            violated(host.name() + " resets itself for '" + only.fault + "', which may cost at most " + only.most
                    + " of " + HostSet.format(only.mayGo, pool.hosts().size()));
        }
    }
}
