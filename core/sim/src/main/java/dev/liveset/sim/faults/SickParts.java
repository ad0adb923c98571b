package dev.liveset.sim.faults;

import static dev.liveset.sim.faults.FaultGenerator.MILLI;
import static dev.liveset.sim.faults.FaultGenerator.SECOND;

import dev.liveset.HostSet;
import dev.liveset.sim.parts.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adds parts that are sick rather than dead: slow storage, outages that go from host to host, and lossy cards. */
public final class SickParts {
    private static final List<Verb> LOSSES = List.of(Verb.LOSE_ON_CARD, Verb.LOSE_SENT, Verb.LOSE_RECEIVED);

    private final SimRandom random;
    private final List<SimAction> actions;
    private final int hosts;
    private final long allHosts;
    private final long timeoutNanos;
    private final long lastNanos;

    private SickParts(Schedule drawn) {
        random = new SimRandom(SimRandom.mix(drawn.seed(), 41));
        actions = new ArrayList<>(drawn.actions());
        hosts = drawn.pool().hostCount();
        allHosts = drawn.pool().allHosts();
        timeoutNanos = drawn.pool().timings().statefileTimeoutNanos();
        lastNanos = drawn.endOfFaultsNanos() - SECOND;
    }

    /** Returns the schedule with one to three of these faults added. */
    public static Schedule join(Schedule drawn) {
        SickParts parts = new SickParts(drawn);
        for (int count = 1 + parts.random.below(3); count > 0; count--) {
            parts.draw();
        }
        parts.actions.sort(Comparator.comparingLong(SimAction::atNanos));
        return drawn.withActions(parts.actions);
    }

    private void draw() {
        long begin = random.between(Math.min(8 * SECOND, lastNanos / 2), lastNanos - SECOND);
        long end = random.between(begin + SECOND, lastNanos);
        switch (random.below(5)) {
            case 0, 1 -> latency(begin, end);
            case 2 -> outage(begin, end);
            default -> {
                SimAction loss = SimAction.of(begin, LOSSES.get(random.below(LOSSES.size())));
                int percent = (int) random.between(random.chance(0.5) ? 10 : 75, 99);
                actions.add(loss.on(random.below(hosts)).number(percent).lasting(end - begin));
            }
        }
    }

    /** The views of the hosts differ most when a few I/Os in a row take about one timeout. */
    private void latency(long begin, long end) {
        long most = random.chance(0.7) ? timeoutNanos * 2 / 3 : timeoutNanos * 5 / 2;
        long set = random.chance(0.5)
                ? allHosts
                : random.chance(0.7) ? HostSet.of(random.below(hosts)) : random.between(1, allHosts);
        actions.add(SimAction.of(begin, random.chance(0.5) ? Verb.STORAGE_LATENCY : Verb.RANDOM_LATENCY)
                .among(set)
                .number((int) (random.between(timeoutNanos / 20, most) / MILLI))
                .lasting(end - begin));
    }

    /** Each host loses the storage, and gets it back, at a time of its own. One mount may stay stale. */
    private void outage(long begin, long end) {
        long spread = Math.min(random.between(0, 5 * timeoutNanos), (end - begin) / 3);
        int stale = random.chance(0.3) ? random.below(hosts) : -1;
        Verb verb = random.chance(0.5) ? Verb.HANG_STORAGE : Verb.FAIL_STORAGE;
        for (int host = 0; host < hosts; host++) {
            long from = begin + random.between(0, spread);
            long to = host == stale ? lastNanos : end - random.between(0, spread);
            actions.add(SimAction.of(from, verb).on(host).lasting(to - from));
        }
    }
}
