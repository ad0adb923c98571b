package dev.liveset.sim;

import dev.liveset.internal.RuleBranch;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.runs.ScenarioPreamble;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.stories.FinalCheck;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Steers a pool into a situation, and then judges it like a random schedule. The steps, which {@code regressions.txt}
 * explains, wait for what the hosts do, so a script still gets there when their timing changes.
 */
final class Script {
    private static final long WAIT_NANOS = 60_000_000_000L;
    private static final String FIRST = "first ";
    private static final SimSettings CALM = SimSettings.calm().withLateWrites(Duration.ofSeconds(5));

    /** @param missed the step that did not happen, or null */
    record Result(Violation violation, String missed, List<String> story) {}

    private final SimPool pool;
    private final Checkers checkers;
    private final ActionRunner runner;
    private final List<SimAction> done = new ArrayList<>();
    private int linesRead;
    private long endOfFaultsNanos;

    private Script(SimPool pool) {
        this.pool = pool;
        checkers = Checkers.watch(pool);
        runner = new ActionRunner(pool, checkers, Long.MAX_VALUE);
    }

    static Result play(int hosts, List<String> steps, long seed) {
        try (SimPool pool = new SimPool(SimPools.fast(hosts), CALM, seed, true)) {
            String missed = new Script(pool).play(steps, seed);
            return new Result(ScheduleRunner.violation(pool), missed, pool.log().lines());
        }
    }

    private String play(List<String> steps, long seed) {
        act("live-moves");
        act("remember-ends");
        steps.stream().filter(step -> step.startsWith(FIRST)).forEach(step -> act(step.substring(FIRST.length())));
        int hosts = pool.hosts().size();
        for (SimAction action : Timeline.parse(ScenarioPreamble.lines(hosts, 2), hosts)) {
            pool.queue().at(action.atNanos(), () -> runner.run(action));
        }
        pass(ScenarioPreamble.SECONDS);
        int firstLine = pool.log().lines().size();
        Coverage before = ScheduleRunner.coverage(pool);
        linesRead = firstLine;
        for (String step : steps) {
            if (!step.startsWith(FIRST) && !take(step)) {
                return step;
            }
        }
        pool.runUntil(Math.max(pool.queue().now(), endOfFaultsNanos));
        Schedule schedule = new Schedule(pool.config(), CALM, seed, Plot.SCATTERED, done, endOfFaultsNanos);
        new FinalCheck(schedule, pool, checkers).judge();
        return steps.stream()
                .filter(step -> step.startsWith("!") && !hasHappened(step.substring(1), firstLine, before))
                .findFirst()
                .orElse(null);
    }

    private boolean take(String step) {
        switch (step.charAt(0)) {
            case '?' -> {
                return await(step.substring(1));
            }
            case '+' -> pass(Double.parseDouble(step));
            case '!' -> {}
            default -> act(step);
        }
        return pool.claims().violation() == null;
    }

    private void act(String words) {
        SimAction action =
                Timeline.parse(List.of("0 " + words), pool.hosts().size()).get(0);
        done.add(action);
        endOfFaultsNanos = Math.max(endOfFaultsNanos, pool.queue().now() + action.forNanos());
        runner.run(action);
    }

    private void pass(double seconds) {
        pool.runUntil(pool.queue().now() + Math.round(seconds * 1e9));
    }

    private boolean await(String text) {
        long limitNanos = pool.queue().now() + WAIT_NANOS;
        List<String> lines = pool.log().lines();
        while (pool.claims().violation() == null && pool.queue().nextTime() < limitNanos) {
            if (linesRead == lines.size()) {
                pool.queue().runNext();
            } else if (says(lines.get(linesRead++), text)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasHappened(String fact, int firstLine, Coverage before) {
        if (fact.matches("[A-Z0-9_]+")) {
            String counter = Coverage.name(RuleBranch.valueOf(fact));
            return ScheduleRunner.coverage(pool).count(counter) > before.count(counter);
        }
        return pool.log().lines().stream().skip(firstLine).anyMatch(line -> says(line, fact));
    }

    private static boolean says(String line, String text) {
        return line.replaceAll(" +", " ").contains(text);
    }
}
