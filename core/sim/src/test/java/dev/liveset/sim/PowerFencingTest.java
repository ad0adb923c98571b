package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.PoolConfig;
import dev.liveset.internal.RuleBranch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random schedules in which every host has a power fencer that now and then answers late or never, refuses, has not seen what
 * it did, or gives the power back at once. Whoever is switched off by mistake is dead as well, so every rule must hold.
 */
@Tag("slow")
class PowerFencingTest {
    private static final int SCHEDULES = 60;

    @ParameterizedTest
    @CsvSource({"2, XENSERVER", "3, XENSERVER", "5, XENSERVER", "2, MAJORITY", "4, MAJORITY"})
    void shouldKeepEveryRuleWhateverThePowerFencersDo(int hosts, PoolConfig.Policy policy) {
        Simulation simulation = new Simulation(
                SimPools.fast(hosts).withPolicy(policy), SimSettings.rough().withPowerFencers());
        Campaign.play(
                SCHEDULES,
                simulation,
                Coverage.name(RuleBranch.SILENCE_ENDED_BY_POWER_OFF),
                Coverage.name(RuleBranch.POWER_FENCER_LATE),
                Coverage.name(RuleBranch.POWER_FENCER_CONFIRMED_NOTHING));
    }

    @Test
    void shouldAskNobodyWithoutPowerFencers() {
        Simulation simulation = new Simulation(SimPools.fast(3), SimSettings.rough());
        for (long seed : Campaign.seeds(20)) {
            Coverage coverage = simulation.run(seed).coverage();
            assertEquals(0, coverage.count(Coverage.name(RuleBranch.POWER_FENCER_CONFIRMED)));
            assertEquals(0, coverage.count(Coverage.name(RuleBranch.POWER_FENCER_CONFIRMED_NOTHING)));
            assertEquals(0, coverage.count(Coverage.name(RuleBranch.POWER_FENCER_LATE)));
        }
    }
}
