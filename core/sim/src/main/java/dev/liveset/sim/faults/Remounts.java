package dev.liveset.sim.faults;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds faults between a host and its disk: stale and hanging handles, names that lead to copies, regions that cannot be
 * written, and writes that land minutes late. Some schedules last long enough for the ten-minute rule.
 */
public final class Remounts {
    private static final long SECOND = FaultGenerator.SECOND;
    private static final long TEN_MINUTES = 600 * SECOND;

    /** The hosts and VMs of a schedule have been started by then. */
    private static final long SET_UP_NANOS = 5 * SECOND;

    /** An undisturbed move is over after about this many cycles. */
    private static final int MOVE_CYCLES = 40;

    private static final List<Verb> COPIES = List.of(Verb.MOUNT_REPLICA, Verb.MOUNT_FOLLOWER, Verb.MOUNT_SNAPSHOT);

    private final Schedule drawn;
    private final SimRandom random;
    private final List<SimAction> actions;
    private final int hosts;
    private final long all;
    private final Timings timings;
    private final long timeoutNanos;
    private final long failoverNanos;

    private Remounts(Schedule drawn) {
        this.drawn = drawn;
        random = new SimRandom(SimRandom.mix(drawn.seed(), 43));
        actions = new ArrayList<>(drawn.actions());
        hosts = drawn.pool().hostCount();
        all = drawn.pool().allHosts();
        timings = drawn.pool().timings();
        timeoutNanos = timings.statefileTimeoutNanos();
        failoverNanos = RecoveryTimes.failoverNanos(drawn.pool());
    }

    /** Returns the schedule with these faults added. A few schedules get them in place of their own. */
    public static Schedule join(Schedule drawn) {
        Remounts faults = new Remounts(drawn);
        faults.draw();
        faults.actions.sort(Comparator.comparingLong(SimAction::atNanos));
        long end = drawn.endOfFaultsNanos();
        for (SimAction added : faults.actions) {
            end = drawn.actions().contains(added) ? end : Math.max(end, added.endNanos() + SECOND);
        }
        return new Schedule(drawn.pool(), drawn.settings(), drawn.seed(), drawn.plot(), faults.actions, end);
    }

    private void draw() {
        int kind = hosts == 1 ? -1 : random.below(20);
        if (kind == 0 && drawn.plot() != Plot.BAD_DISK) {
            restartInOutage(startAfresh());
        } else if (kind == 1 || kind == 2) {
            lateWrites(startAfresh());
        } else if (kind == 3) {
            lateWrites(drawn.endOfFaultsNanos() + failoverNanos);
        } else {
            for (int count = 1 + random.below(3); count > 0; count--) {
                remount(random.between(2 * SET_UP_NANOS, drawn.endOfFaultsNanos()));
            }
            drawn.actions().stream()
                    .filter(action -> hosts > 1 && action.verb() == Verb.MOVE_STATEFILE)
                    .forEach(move -> copyMirror(move.atNanos()));
        }
    }

    /** During a move, some hosts get a replica of the disk that they only write, and may then be cut off. */
    private void copyMirror(long moveNanos) {
        long at = moveNanos + random.between(0, MOVE_CYCLES * timings.statefileIntervalNanos());
        long set = random.between(1, all - 1);
        long nanos = random.between(timeoutNanos, 12 * timeoutNanos);
        add(at, Verb.MOUNT_MIRROR, set, nanos);
        if (random.chance(0.5)) {
            add(at + random.between(0, nanos / 2), Verb.SPLIT, set, nanos);
        }
    }

    /** Drops all but the set-up, and returns when the pool has settled. */
    private long startAfresh() {
        actions.clear();
        actions.addAll(
                Schedule.random(drawn.pool(), drawn.settings(), drawn.seed()).actions());
        actions.removeIf(action -> action.atNanos() >= SET_UP_NANOS);
        return SET_UP_NANOS + failoverNanos;
    }

    private void remount(long at) {
        long nanos = random.between(timeoutNanos / 10, 12 * timeoutNanos);
        long set = random.chance(0.4) ? all : random.between(1, all);
        switch (random.below(6)) {
            case 0 -> add(at, Verb.UNMOUNT, set, nanos / 2);
            case 1 -> addOn(at, Verb.HANG_HANDLE, random.below(hosts), nanos);
            case 2 -> add(at, Verb.FAIL_REGIONS, set, nanos);
            default -> {
                long outageNanos = random.chance(0.7) ? random.between(1, 3 * timeoutNanos) : 0;
                if (outageNanos > 0 && set != all) {
                    add(at, Verb.UNMOUNT, all, outageNanos);
                }
                add(at, COPIES.get(random.below(COPIES.size())), set, outageNanos + nanos);
                if (set != all && random.chance(0.6)) {
                    add(at + outageNanos + random.between(0, nanos / 2), Verb.SPLIT, set, nanos);
                }
            }
        }
        if (random.chance(0.3)) {
            addOn(
                    at + random.between(0, nanos / 2),
                    Verb.RESTART_AGENT,
                    random.below(hosts),
                    timings.pauseBudgetNanos() / 2);
        }
    }

    /** One operation meets one fault, an outage that ends host by host, so no host may be reset. */
    private void restartInOutage(long at) {
        long leastNanos = 4 * timeoutNanos;
        long spreadNanos = Math.min(8 * timeoutNanos, 60 * SECOND);
        Verb verb = List.of(Verb.HANG_STORAGE, Verb.FAIL_STORAGE, Verb.UNMOUNT).get(random.below(3));
        for (int host = 0; host < hosts; host++) {
            actions.add(SimAction.of(at, verb)
                    .on(host)
                    .among(HostSet.of(host))
                    .lasting(leastNanos + random.between(0, spreadNanos)));
        }
        addOn(
                at + random.between(2 * timeoutNanos, 3 * timeoutNanos),
                Verb.RESTART_AGENT,
                random.below(hosts),
                timings.pauseBudgetNanos() / 4);
        add(at + leastNanos + spreadNanos + failoverNanos, Verb.EXPECT_DIED, HostSet.EMPTY, 0);
    }

    /** A host is off. The others lose the storage, their old writes land, and that host boots without hearing them. */
    private void lateWrites(long begin) {
        int absent = random.below(hosts);
        long members = HostSet.without(all, absent);
        long off = begin + timings.watchdogTimeoutNanos() + failoverNanos;
        long leave = off + failoverNanos + (random.chance(0.15) ? TEN_MINUTES : 0);
        boolean hangs = random.chance(0.15);
        long outage = leave + hosts * failoverNanos + (hangs ? TEN_MINUTES : 0);
        long landing = outage + random.between(timeoutNanos / 2, 2 * timeoutNanos);
        long lasting = 4 * timings.bootJoinTimeoutNanos();
        addOn(off, Verb.POWER_OFF, absent, landing - off + random.between(0, timeoutNanos));
        for (long rest = members; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long at = leave + host * failoverNanos;
            if (hangs) {
                addOn(begin, Verb.HANG_HANDLE, host, landing - begin);
            } else if (random.chance(0.85)) {
                addOn(at, Verb.LATE_GOODBYE, host, Math.min(landing - at, TEN_MINUTES));
                addOn(at, Verb.REBOOT, host, 0);
            }
            addOn(outage, Verb.HANG_STORAGE, host, lasting);
        }
        if (hangs) {
            addOn(begin, Verb.HANG_HANDLE, absent, off - begin);
        }
        add(outage, Verb.SPLIT, members, lasting);
    }

    private void add(long at, Verb verb, long set, long nanos) {
        actions.add(SimAction.of(at, verb).among(set).lasting(nanos));
    }

    private void addOn(long at, Verb verb, int host, long nanos) {
        actions.add(SimAction.of(at, verb).on(host).lasting(nanos));
    }
}
