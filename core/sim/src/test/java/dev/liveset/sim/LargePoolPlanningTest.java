package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random schedules in which the master waits for its planner, and assigns VMs in parts, as in a large pool. */
@Tag("slow")
class LargePoolPlanningTest {

    @Test
    void shouldKeepEveryRuleWhileAnswersOfThePlannerAreLate() {
        long plans = 0;
        for (long seed : Campaign.seeds(60)) {
            Simulation simulation = new Simulation(SimPools.fast(2 + (int) (seed % 4)), SimSettings.rough())
                    .withOtherHands()
                    .withGuestFaults()
                    .withOperations();
            RunReport report = new ScheduleRunner(
                            simulation.schedule(seed),
                            false,
                            pool -> pool.births().planAsInALargePool())
                    .run();

            assertNull(report.violation(), "seed " + seed);
            plans += report.coverage().count("plans on another thread");
        }
        assertTrue(plans > Campaign.share(60), plans + " plans");
    }
}
