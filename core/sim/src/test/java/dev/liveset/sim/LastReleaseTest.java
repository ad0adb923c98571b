package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.faults.AgentRestarts;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts of two releases live in one pool, as while it is upgraded (FORMATS.md, <i>What keeps an upgrade safe</i>). */
@Tag("slow")
class LastReleaseTest {
    private static final int SEEDS = Campaign.share(40);

    /**
     * Agents end and resume in a pool with one host of the last release. Whatever goes wrong besides, nothing runs twice.
     */
    @Test
    void shouldKeepEveryRuleWhileAgentsGoOnBesideAHostOfTheLastRelease() {
        Coverage coverage = new Coverage();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Schedule drawn = AgentRestarts.join(Schedule.random(SimPools.fast(3), SimSettings.rough(), seed));
            int old = (int) (seed % 3);
            List<SimAction> actions = new ArrayList<>(drawn.actions());
            SimAction installed = SimAction.of(0, Verb.LAST_RELEASE).on(old);
            actions.add(0, installed.lasting(drawn.endOfFaultsNanos()));
            RunReport report = new ScheduleRunner(drawn.withActions(actions), true).run();
            assertNull(report.violation(), () -> String.join("\n", report.story()));
            coverage.addAll(report.coverage());
        }
        assertTrue(coverage.count("agents that went on") > SEEDS / 2, () -> "" + coverage.count("agents that went on"));
    }
}
