package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The budget that all tests over many seeds share. CI plays 5 % of each test's full count.
 * {@code -Dliveset.sim.percent=100} plays all of it, and {@code -Dliveset.sim.seed=S} starts at another seed.
 */
public final class Campaign {
    static final long FIRST_SEED = Long.getLong("liveset.sim.seed", 1);
    private static final int PERCENT = Integer.getInteger("liveset.sim.percent", 5);

    private Campaign() {}

    /** Returns this build's share of the full count, which is at least 1. */
    static int share(int full) {
        return (int) Math.max(1, ((long) full * PERCENT + 99) / 100);
    }

    public static long[] seeds(int full) {
        return LongStream.range(FIRST_SEED, FIRST_SEED + share(full)).toArray();
    }

    /**
     * Plays this build's share of the schedules, and fails on a violation. So that a small share still tests something,
     * it plays on until each of the goals has been counted, and fails if the full count does not suffice.
     */
    static Coverage play(int full, LongFunction<RunReport> run, String... goals) {
        Coverage coverage = new Coverage();
        Predicate<String> isMissing = goal -> coverage.count(goal) == 0;
        for (int played = 0; played < share(full) || Stream.of(goals).anyMatch(isMissing); played++) {
            if (played >= Math.max(full, share(full))) {
                fail("no schedule has reached "
                        + Stream.of(goals).filter(isMissing).toList());
            }
            long seed = FIRST_SEED + played;
            RunReport report = run.apply(seed);
            if (report.violation() != null) {
                fail(report.violation() + "\nReplay this test with -Dliveset.sim.seed=" + seed + "\n"
                        + String.join("\n", report.story()));
            }
            coverage.addAll(report.coverage());
        }
        return coverage;
    }

    public static Coverage play(int full, Simulation simulation, String... goals) {
        return play(
                full,
                seed -> {
                    RunReport report = simulation.run(seed);
                    return report.violation() == null ? report : simulation.tell(seed);
                },
                goals);
    }
}
