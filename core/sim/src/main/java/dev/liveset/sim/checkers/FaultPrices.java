package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.faults.MisconfiguredHosts;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.StorageLink;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.EnumSet;
import java.util.Set;

/** Defines the most hosts that each fault may take down, if it is the only fault and hits a settled pool. */
public final class FaultPrices {
    /** Operator actions that take a host out of the pool. */
    private static final Set<Verb> ENDS_HOSTS = EnumSet.of(
            Verb.END,
            Verb.LEAVE,
            Verb.EXCLUDE,
            Verb.EXCLUDE_OFFLINE,
            Verb.DISARM,
            Verb.INVALIDATE_POOL,
            Verb.MAINTENANCE,
            Verb.REBOOT,
            Verb.SWITCH_OFF);

    private final Schedule schedule;
    private final SimPool pool;
    private final Convergence convergence;
    private final BlastRadius radius;
    private final ResetPrices resets;
    /** False if faults overlap or machines are misconfigured. */
    private final boolean hasPrices;

    private long faultsEndNanos;
    private long endedNanos = Long.MIN_VALUE / 2;

    public FaultPrices(Schedule schedule, SimPool pool, Convergence convergence, BlastRadius radius) {
        this.schedule = schedule;
        this.pool = pool;
        this.convergence = convergence;
        this.radius = radius;
        this.resets = new ResetPrices(schedule.pool(), schedule.settings(), pool.configs());
        this.hasPrices = schedule.plot() == Plot.ONE_AT_A_TIME
                && schedule.actions().stream().noneMatch(action -> MisconfiguredHosts.does(action.verb()));
    }

    /**
     * Sets the limit for a fault that is starting. If the limit is unknown, nothing is checked until the next fault.
     */
    public void judge(SimAction action) {
        Verb verb = action.verb();
        if (verb.isFault()) {
            pool.tally().count("faults");
        }
        if (ENDS_HOSTS.contains(verb)) {
            endedNanos = action.atNanos();
            radius.end();
        }
        if (!hasPrices || !verb.isFault() || verb.isGuestFault()) {
            return;
        }
        // An option may add a fault to the plot just after another has begun, while the pool still looks settled.
        boolean isSecondFault = action.atNanos() < faultsEndNanos;
        faultsEndNanos = Math.max(faultsEndNanos, action.atNanos() + action.forNanos() + tailNanos(action));
        if (isSecondFault
                || !convergence.allAtRest()
                || !convergence.isComplete()
                || pool.changes().isShuttingDown()
                || !pool.hosts().stream()
                        .allMatch(host -> !host.isOnline() || host.watchdog().armed())
                || !pool.configs().keepsFirstPolicy()
                || !schedule.claimsLiveness()
                || pool.hosts().stream().anyMatch(FaultPrices::owesFault)
                || isMajorityLeaving(action.atNanos())
                || pool.masterHunt().goesOn()) {
            radius.end();
            return;
        }
        switch (verb) {
            case CUT_NETWORK, CUT_LINK, CUT_ONE_WAY, CUT_ALL_LINKS, MUTE_SWITCH -> judgeCut(action);
            case POWER_OFF, RESET, RESET_IN_STEP, CRASH_AGENT, HANG_STORAGE, FAIL_STORAGE, SLOW_STORAGE ->
                radius.begin(HostSet.of(action.host()), 1);
            case ROT_SECTION, FAIL_HEALTH, HANG_HEALTH, BLOCK_HEALTH -> radius.begin(HostSet.of(action.host()), 1);
            case FREEZE, FREEZE_IN_STEP, SUSPEND, SUSPEND_STILL -> judgePause(action);
            case LOSE_MASTER_AT -> radius.begin(schedule.pool().allHosts(), 1);
            case HANG_CALLS,
                    SLOW_CALLS,
                    FAIL_CALLS,
                    THROW_STARTS,
                    THROW_STOPS,
                    THROW_MIGRATIONS,
                    THROW_LISTINGS,
                    WATCHDOG_EARLY,
                    WATCHDOG_LATE,
                    ROT_REGION,
                    ROT_GLOBAL -> radius.begin(0, 0);
            case REPEAT_PACKETS -> radius.begin(0, 0);
            case HANG_ALL_STORAGE, FAIL_ALL_STORAGE -> {
                if (resets.mayGo(action) == 0) {
                    radius.begin(0, 0);
                } else {
                    radius.end();
                }
            }
            default -> radius.end();
        }
    }

    /** A request that begins on slow storage stays slow after the fault has ended. */
    private long tailNanos(SimAction action) {
        return switch (action.verb()) {
            case SLOW_STORAGE -> schedule.settings().diskLatency().toNanos() * StorageLink.SLOWDOWN;
            // A request has several I/Os, and a random one can take several times the mean.
            case STORAGE_LATENCY, RANDOM_LATENCY -> action.number() * 10_000_000L;
            default -> 0;
        };
    }

    /** A fault is not over while a delayed write is pending, or while the fault waits for the middle of a step. */
    private static boolean owesFault(SimHost host) {
        return host.storage().owesWrite()
                || host.process() != null && host.process().awaitsFault();
    }

    /**
     * Returns whether a host that counts towards the majority has just left. Until it is removed, the others need a
     * majority without it.
     */
    private boolean isMajorityLeaving(long nowNanos) {
        return schedule.pool().policy() == PoolConfig.Policy.MAJORITY
                && nowNanos - endedNanos < RecoveryTimes.failoverNanos(schedule.pool());
    }

    /** Once an operator has set weights, these decide which side of a cut loses. */
    private void judgeCut(SimAction action) {
        if (schedule.actions().stream().anyMatch(line -> line.verb() == Verb.WEIGH)) {
            radius.end();
        } else if (action.verb() == Verb.CUT_ALL_LINKS || action.verb() == Verb.MUTE_SWITCH) {
            judgeSwitch(action);
        } else if (action.verb() == Verb.CUT_NETWORK) {
            // With two hosts in an xhad pool, the index decides which one loses; the carrier has no weight there.
            boolean tie = schedule.pool().mode() == PoolConfig.Mode.INTEROP
                    && schedule.pool().hostCount() == 2;
            radius.begin(tie ? schedule.pool().allHosts() : HostSet.of(action.host()), 1);
        } else {
            radius.begin(HostSet.of(action.host()) | HostSet.of(action.other()), 1);
        }
    }

    /**
     * Losing the whole network takes down no host, with two exceptions. If no port goes down, two hosts cannot
     * distinguish the loss from a broken link. A loss about as long as the timeout is seen by only some hosts.
     */
    private void judgeSwitch(SimAction action) {
        PoolConfig config = schedule.pool();
        if (config.mode() == PoolConfig.Mode.STRICT && resets.mayGo(action) == 0) {
            radius.begin(0, 0);
        } else {
            // Under the majority policy, no host hears a majority.
            boolean majority = config.policy() == PoolConfig.Policy.MAJORITY && config.hostCount() > 2;
            radius.begin(config.allHosts(), config.hostCount() - (majority ? 0 : 1));
        }
    }

    /**
     * Sets the limit for a pause, depending on its length:
     * <ul>
     *   <li>Within the budget: no host is lost.
     *   <li>About as long as a timeout: one peer may miss the host while others do not, and either of the two may lose.
     *       Another peer may miss the host only on the disk. That peer then survives, and the paused host is lost.
     *   <li>Longer: the paused host is lost. A host whose clock stopped does not know that it paused. It keeps its
     *       weight in the next round and may win a tie, yet still be reset before it has fed its watchdog.
     * </ul>
     */
    private void judgePause(SimAction action) {
        Timings timings = pool.config().timings();
        long shorter = Math.min(
                timings.heartbeatTimeoutNanos() - 2 * timings.heartbeatIntervalNanos(),
                timings.statefileTimeoutNanos() - 2 * timings.statefileIntervalNanos());
        long longer = Math.max(
                timings.heartbeatTimeoutNanos() + 2 * timings.heartbeatIntervalNanos(),
                timings.statefileTimeoutNanos() + 2 * timings.statefileIntervalNanos());
        if (action.forNanos() <= timings.pauseBudgetNanos()) {
            radius.begin(0, 0);
        } else if (action.forNanos() > longer) {
            boolean comesBackUnaware =
                    action.verb() == Verb.SUSPEND_STILL && action.forNanos() < RecoveryTimes.watchdogNanos(timings);
            if (comesBackUnaware) {
                radius.begin(schedule.pool().allHosts(), 2, HostSet.of(action.host()));
            } else {
                radius.begin(HostSet.of(action.host()), 1);
            }
        } else {
            boolean lostTwice = action.forNanos() >= shorter && schedule.pool().hostCount() > 2;
            radius.begin(schedule.pool().allHosts(), lostTwice ? 2 : 1, HostSet.of(action.host()));
        }
    }
}
