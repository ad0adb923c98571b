package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.Schedule;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Random schedules over pools of 2 to 8 hosts. {@code -Dliveset.sim.hosts=3} plays only one size. */
class RandomSchedulesTest {

    static IntStream hosts() {
        Integer chosen = Integer.getInteger("liveset.sim.hosts");
        return chosen == null ? IntStream.rangeClosed(2, 8) : IntStream.of(chosen);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepEveryRuleInRandomSchedules(int hosts) {
        keepsEveryRule(SimPools.fast(hosts), 300);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepEveryRuleByAMajority(int hosts) {
        PoolConfig pool = SimPools.fast(hosts).withPolicy(PoolConfig.Policy.MAJORITY);
        keepsEveryRule(pool, 100);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void shouldKeepEveryRuleWithAllOptionsTogether(int hosts) {
        Campaign.play(100, withAllOptions(hosts), "evictions");
    }

    @Test
    void shouldKeepEveryRuleInASampleOfSchedules() {
        Campaign.play(20, withAllOptions(3), "evictions");
    }

    static Simulation withAllOptions(int hosts) {
        return new Simulation(SimPools.fast(hosts), SimSettings.rough())
                .withOtherHands()
                .withStrangeHosts()
                .withSuccessors()
                .withChanges()
                .withOperations();
    }

    private static void keepsEveryRule(PoolConfig pool, int schedules) {
        long evictions = Campaign.play(schedules, new Simulation(pool, SimSettings.rough()), "evictions")
                .count("evictions");
        assertTrue(evictions >= Campaign.share(schedules) * 3 / 4, evictions + " evictions");
    }

    @Test
    void shouldTellTheSameStoryForTheSameSeed() {
        Schedule schedule = Schedule.random(SimPools.fast(3), SimSettings.rough(), 7);
        RunReport first = new ScheduleRunner(schedule, true).run();
        RunReport second = new ScheduleRunner(schedule, true).run();
        assertTrue(first.story().size() > 50, first.story()::toString);
        assertTrue(first.story().equals(second.story()) && first.steps() == second.steps());
    }
}
