package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.Conditions;
import dev.liveset.sim.world.RunningConfigs;
import java.util.EnumSet;
import java.util.Set;

/** Defines which hosts a fault may take down when it hits a settled pool, and how many of them. */
final class ResetPrices {
    /** Packet loss up to this percentage takes down no host (PROTOCOL.md §2, <i>Lost packets</i>). */
    private static final int MOST_LOSS = 60;

    private static final Set<Verb> OPERATIONS = EnumSet.of(
            Verb.ADD_HOST,
            Verb.ADMIT_HOST,
            Verb.REMOVE_HOST,
            Verb.STRETCH_TIMINGS,
            Verb.TAKE_TIMINGS,
            Verb.SWITCH_POLICY,
            Verb.MOVE_STATEFILE,
            Verb.REFUSE_CHANGES,
            Verb.FAIL_NEXT_AGENT,
            Verb.CHANGE_KEY,
            Verb.MAINTENANCE,
            Verb.HOST_ON,
            Verb.REBOOT,
            Verb.SWITCH_OFF,
            Verb.LEAVE,
            Verb.EXCLUDE);

    private final PoolConfig config;
    private final Timings timings;
    private final Conditions settings;

    private final RunningConfigs configs;

    ResetPrices(PoolConfig config, Conditions settings, RunningConfigs configs) {
        this.configs = configs;
        this.config = config;
        this.timings = config.timings();
        this.settings = settings;
    }

    /** Returns whether the action cannot take down any host, and so need not be tracked. */
    boolean isHarmless(SimAction action) {
        return action.verb().isExpectation()
                || action.verb().isGuestFault()
                || switch (action.verb()) {
                    case POWER_ON,
                            ENABLE_HA,
                            DISABLE_HA,
                            TOLERATE,
                            DEFINE_VM,
                            START_VM,
                            SHUTDOWN_VM,
                            MOVE_VM,
                            HALT_VM,
                            LIVE_MOVES,
                            REMEMBER_ENDS,
                            LAST_RELEASE,
                            NO_GOODBYE,
                            MOVE_BY_HAND,
                            STOP_BY_HAND,
                            PAUSE_VM,
                            AUTOSTART,
                            PROMOTE_VM,
                            DEMOTE_VM,
                            LET_VM_HALT,
                            SET_VM,
                            KEEP_APART,
                            SET_RACK,
                            TOLERATE_RACK,
                            WEIGH,
                            YIELD_MASTER,
                            ASK_FOR_MASTER,
                            FORWARD_COMMANDS,
                            OWN_SCHEDULER,
                            OUTSIDE_SCHEDULER,
                            HIDE_MACHINE_IDS,
                            SERIAL_DISKS,
                            ROOM,
                            FILL_POOL,
                            CALL_TIME,
                            MIGRATION_TIME,
                            USE_KEY,
                            POOL_OFF,
                            POOL_ON,
                            CORDON,
                            UNCORDON,
                            ALLOW_COLD_MOVES,
                            STOP_AND_START,
                            HA_OFF_AND_ON,
                            EDIT_TWICE,
                            RUN_FOREIGN_VM,
                            MOVE_OUT,
                            SNAPSHOT_STATEFILE,
                            CONFIRM_DEAD -> true;
                    default -> false;
                };
    }

    /** Returns whether this is an ordinary operation. No combination of those may take down a host. */
    static boolean isOperation(Verb verb) {
        return OPERATIONS.contains(verb);
    }

    /** Returns how many of the hosts from {@link #mayGo} may be lost. */
    int most(SimAction action) {
        return switch (action.verb()) {
            case CUT_LINK, CUT_ONE_WAY, LOSE_ON_LINK, LOSE_ON_CARD, LOSE_SENT, LOSE_RECEIVED -> 1;
            default -> HostSet.size(mayGo(action));
        };
    }

    long mayGo(SimAction action) {
        if (isOperation(action.verb())) {
            return 0;
        }
        return switch (action.verb()) {
            case POWER_OFF,
                    RESET,
                    RESET_IN_STEP,
                    CRASH_AGENT,
                    LOSE_WATCHDOG,
                    MISCONFIGURE,
                    CUT_NETWORK,
                    HANG_STORAGE,
                    FAIL_STORAGE,
                    SLOW_STORAGE,
                    STALL_READ,
                    STALL_WRITE,
                    TEAR_WRITES,
                    DELAY_WRITES,
                    ROT_SECTION,
                    FAIL_HEALTH,
                    HANG_HEALTH,
                    BLOCK_HEALTH,
                    END,
                    LOSE_HOST,
                    EXCLUDE_OFFLINE,
                    SHUT_DOWN -> HostSet.of(action.host());
            case FREEZE, FREEZE_IN_STEP, SUSPEND, RESTART_AGENT, RESTART_IN_STEP -> pause(action);
            case CUT_LINK, CUT_ONE_WAY -> HostSet.of(action.host()) | HostSet.of(action.other());
            case LOSE_ON_LINK ->
                action.number() <= MOST_LOSS ? 0 : HostSet.of(action.host()) | HostSet.of(action.other());
            case LOSE_ON_CARD, LOSE_SENT, LOSE_RECEIVED -> card(action);
            case HANG_HANDLE -> HostSet.of(action.host());
            case STORAGE_LATENCY,
                    RANDOM_LATENCY,
                    UNMOUNT,
                    MOUNT_REPLICA,
                    MOUNT_FOLLOWER,
                    MOUNT_SNAPSHOT,
                    MOUNT_MIRROR,
                    FAIL_REGIONS -> action.set() == config.allHosts() ? 0 : action.set();
            case LOSE_PACKETS, CORRUPT_PACKETS -> action.number() <= MOST_LOSS ? 0 : config.allHosts();
            case LOSE_NETWORK, PULL_CABLE, CUT_LINK_ON, CUT_ONE_WAY_ON, SPLIT_ON ->
                settings.networks() > 1 ? 0 : config.allHosts();
            case REPEAT_PACKETS,
                    CUT_ALL_LINKS,
                    ROT_REGION,
                    ROT_GLOBAL,
                    WIPE_GLOBAL,
                    WIPE_MANIFEST,
                    WATCHDOG_EARLY,
                    WATCHDOG_LATE,
                    HANG_CALLS,
                    SLOW_CALLS,
                    FAIL_CALLS,
                    THROW_STARTS,
                    THROW_STOPS,
                    THROW_MIGRATIONS,
                    THROW_LISTINGS,
                    HANG_POWER,
                    REFUSE_POWER,
                    LIE_POWER,
                    CYCLE_POWER,
                    CUT_WITNESS,
                    LOSE_WITNESS -> 0;
            case MUTE_SWITCH -> configs.hostCount() > 2 && isSeenByAll(action) ? 0 : config.allHosts();
            case HANG_ALL_STORAGE, FAIL_ALL_STORAGE, LOSE_STATEFILE -> disk(action);
            default -> config.allHosts(); // a truncated disk loses only some hosts' sections
        };
    }

    /**
     * A pause within the budget takes down no host, and a long one takes down the paused host. A pause about as long as
     * a timeout divides the pool.
     */
    private long pause(SimAction action) {
        if (action.forNanos() <= timings.pauseBudgetNanos()) {
            return 0;
        }
        long interval = Math.max(timings.heartbeatIntervalNanos(), timings.statefileIntervalNanos());
        boolean isLong = action.forNanos() > RecoveryTimes.timeoutNanos(timings) + 2 * interval;
        return isLong ? HostSet.of(action.host()) : config.allHosts();
    }

    /** Two hosts cannot tell whose card loses the packets. */
    private long card(SimAction action) {
        if (action.number() <= MOST_LOSS) {
            return 0;
        }
        return configs.hostCount() > 2 ? HostSet.of(action.host()) : config.allHosts();
    }

    private boolean isSeenByAll(SimAction action) {
        return action.forNanos() > timings.heartbeatTimeoutNanos() + 2 * timings.heartbeatIntervalNanos();
    }

    /** A loss about as long as the timeout is seen by only some hosts, so rule 2 cannot hold for all of them. */
    private long disk(SimAction action) {
        long timeout = timings.statefileTimeoutNanos();
        boolean isShort = action.forNanos() < timeout / 2;
        long agreementNanos = 3 * timings.statefileIntervalNanos() + 4 * timings.ioBoundNanos();
        boolean isLong = action.forNanos() > timeout + agreementNanos + timeout / 2;
        return isShort || isLong && RecoveryTimes.watchdogNanos(timings) > timeout + agreementNanos
                ? 0
                : config.allHosts();
    }
}
