package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent with a planted bug ends itself, and names the invariant, before any checker has something to report. */
@Tag("slow")
class InvariantsTest {
    @ParameterizedTest
    @CsvSource({
        "CLAIM_AFTER_START, 2, 1, a claim before a start",
        "LOWER_EPOCH_ACCEPTED, 3, 408, a permit of the promised epoch",
        "FED_BEFORE_SUCCESS, 2, 1, no deadline beyond its evidence"
    })
    void shouldStopTheAgent(PlantedBug bug, int hosts, long first, String invariant) {
        BrokenSimulation simulation = new BrokenSimulation(
                BrokenClasses.withInvariants(bug.edits()), new Simulation(SimPools.fast(hosts), SimSettings.rough()));

        Violation found = LongStream.range(first, first + 20)
                .mapToObj(seed -> simulation.run(seed).violation())
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();

        assertEquals("Invariants", found.checker(), found::toString);
        assertTrue(found.sentence().contains(invariant), found::toString);
    }
}
