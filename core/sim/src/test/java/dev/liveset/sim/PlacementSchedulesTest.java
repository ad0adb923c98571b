package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random schedules in pools whose VMs have preferred hosts, failback, groups and racks. */
class PlacementSchedulesTest {

    /** Gives each VM its rules as soon as it is defined. */
    private static Schedule withRules(Schedule drawn) {
        Random random = new Random(drawn.seed());
        int hosts = drawn.pool().hostCount();
        List<SimAction> actions = new ArrayList<>();
        for (SimAction action : drawn.actions()) {
            actions.add(action);
            if (action.verb() == Verb.DEFINE_VM) {
                SimAction set = SimAction.of(action.atNanos(), Verb.SET_VM).number(action.number());
                actions.add(set.word("prefer=h" + (1 + random.nextInt(hosts))));
                actions.add(set.word(List.of("failback=yes", "failback=yes", "together=1", "apart-racks=yes")
                        .get(random.nextInt(4))));
                actions.add(SimAction.of(action.atNanos(), Verb.KEEP_APART)
                        .number(action.number())
                        .word("if-possible"));
                actions.add(SimAction.of(action.atNanos(), Verb.SET_RACK)
                        .on(random.nextInt(hosts))
                        .word("a"));
            }
        }
        return drawn.withActions(actions);
    }

    @Tag("slow")
    @Test
    void shouldKeepEveryRule() {
        List<String> failures = new ArrayList<>();
        for (long seed : Campaign.seeds(20)) {
            Schedule drawn = Schedule.random(SimPools.fast(3 + (int) (seed % 2)), SimSettings.rough(), seed);
            Violation violation =
                    new ScheduleRunner(withRules(drawn), false).run().violation();
            if (violation != null) {
                failures.add("seed " + seed + ": " + violation);
            }
        }
        assertEquals(List.of(), failures);
    }
}
