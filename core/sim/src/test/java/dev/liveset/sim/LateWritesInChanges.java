package dev.liveset.sim;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Random schedules in which one host is added, removed or both, while the members abandon writes. The members then lose
 * the storage, those writes land, and the host boots without hearing the members.
 */
final class LateWritesInChanges {
    private static final long SECOND = 1_000_000_000L;
    private static final long SET_UP_NANOS = 5 * SECOND;

    /** Long enough for the host to form a liveset, if it takes the members for dead. */
    private static final long OUTAGE_NANOS = 45 * SECOND;

    private static final List<List<Verb>> CHANGES = List.of(
            List.of(Verb.ADMIT_HOST),
            List.of(Verb.REMOVE_HOST),
            List.of(Verb.REMOVE_HOST, Verb.ADD_HOST),
            List.of(Verb.REMOVE_HOST, Verb.ADMIT_HOST));

    private final SimRandom random;
    private final PoolConfig pool;
    private final int outsider;
    private final long members;
    private final List<SimAction> actions = new ArrayList<>();

    /** The faults whose write lands when they end, which is during the outage. */
    private final List<SimAction> pending = new ArrayList<>();

    private long nowNanos = 2 * SET_UP_NANOS;

    private LateWritesInChanges(long seed) {
        random = new SimRandom(SimRandom.mix(seed, 47));
        PoolConfig.Policy policy = random.chance(0.3) ? PoolConfig.Policy.MAJORITY : PoolConfig.Policy.XENSERVER;
        pool = SimPools.fast(2 + random.below(3)).withPolicy(policy);
        outsider = pool.hostCount() - 1;
        members = HostSet.without(pool.allHosts(), outsider);
    }

    static Schedule schedule(long seed) {
        return new LateWritesInChanges(seed).draw(seed);
    }

    private Schedule draw(long seed) {
        SimSettings settings = random.chance(0.5) ? SimSettings.calm() : SimSettings.rough();
        Schedule.random(pool, settings, seed).actions().stream()
                .filter(action -> action.atNanos() < SET_UP_NANOS)
                .forEach(actions::add);
        change(CHANGES.get(random.below(CHANGES.size())));
        long endNanos = cutOff() + SECOND;
        actions.sort(Comparator.comparingLong(SimAction::atNanos));
        return new Schedule(pool, settings, seed, Plot.SCATTERED, actions, endNanos);
    }

    /** Takes the outsider down, and makes the changes. The members abandon their writes before one of them. */
    private void change(List<Verb> changes) {
        boolean isInPool = changes.get(0) == Verb.REMOVE_HOST;
        nowNanos += isInPool ? 0 : pool.timings().bootJoinTimeoutNanos();
        add(isInPool && random.chance(0.8) ? Verb.SWITCH_OFF : Verb.POWER_OFF, outsider);
        int first = random.below(changes.size());
        for (int step = 0; step < changes.size(); step++) {
            nowNanos += 10 * SECOND;
            if (step == first) {
                abandonWrites();
            }
            add(changes.get(step), outsider);
        }
    }

    private void abandonWrites() {
        for (long rest = members; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (random.chance(0.6)) {
                pending.add(SimAction.of(nowNanos, Verb.LATE_GOODBYE).on(host));
                add(Verb.REBOOT, host);
                nowNanos += pool.timings().bootJoinTimeoutNanos() + 5 * SECOND;
            } else if (random.chance(0.5)) {
                pending.add(SimAction.of(nowNanos, Verb.HANG_HANDLE).on(host));
                nowNanos += 10 * SECOND;
            }
        }
    }

    /** Begins the outage, mostly while the last change is under way, and returns when it ends. */
    private long cutOff() {
        nowNanos += random.between(0, (random.chance(0.7) ? 5 : 25) * SECOND);
        actions.add(SimAction.of(nowNanos, Verb.SPLIT).among(members).lasting(OUTAGE_NANOS));
        long spreadNanos = random.chance(0.5) ? 0 : SECOND;
        for (long rest = members; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            actions.add(SimAction.of(nowNanos + random.between(0, spreadNanos), Verb.HANG_STORAGE)
                    .on(host)
                    .lasting(OUTAGE_NANOS));
            if (random.chance(0.15)) {
                actions.add(SimAction.of(nowNanos + random.between(-SECOND, 8 * SECOND), Verb.RESTART_AGENT)
                        .on(host)
                        .lasting(pool.timings().pauseBudgetNanos() / 4));
            }
        }
        for (SimAction fault : pending) {
            actions.add(fault.lasting(nowNanos + random.between(SECOND, 6 * SECOND) - fault.atNanos()));
        }
        actions.add(SimAction.of(nowNanos + random.between(0, 8 * SECOND), Verb.POWER_ON)
                .on(outsider));
        return nowNanos + spreadNanos + OUTAGE_NANOS;
    }

    private void add(Verb verb, int host) {
        actions.add(SimAction.of(nowNanos, verb).on(host));
    }
}
