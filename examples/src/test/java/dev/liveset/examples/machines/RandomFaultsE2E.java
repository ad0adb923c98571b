package dev.liveset.examples.machines;

import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One random fault after the other; {@code -Dliveset.rounds} and {@code -Dliveset.seed} set their number and their
 * order.
 */
@Tag("release")
class RandomFaultsE2E extends MachinesTest {
    RandomFaultsE2E() {
        super(3, MachinePool.USUAL_TIMINGS, 2);
    }

    static Stream<Arguments> rounds() {
        long seed = Long.getLong("liveset.seed", System.nanoTime() % 1_000_000);
        System.out.println("random faults: the seed is " + seed);
        Random random = new Random(seed);
        return IntStream.rangeClosed(1, Integer.getInteger("liveset.rounds", 50))
                .mapToObj(round -> {
                    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                    return Arguments.of(fault, 1 + random.nextInt(3), "round " + round + " of seed " + seed);
                });
    }

    @ParameterizedTest(name = "{2}: {0} on host {1}")
    @MethodSource("rounds")
    void shouldSurviveARandomFault(Fault fault, int host, String round) {
        survive(fault, pool().machine("h" + host));
    }
}
