package dev.liveset.sim.runs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.Coverage;
import org.junit.jupiter.api.Test;

class CoverageGoalsTest {
    @Test
    void shouldAskForMovesByOtherToolsOnlyOfARunThatHasThem() {
        Coverage nothing = new Coverage();
        assertTrue(CoverageGoals.missing(nothing, false).contains("branch e3 claimed"));
        assertFalse(CoverageGoals.missing(nothing, false).contains("branch moved by others"));
        assertTrue(CoverageGoals.missing(nothing, true).contains("branch moved by others"));
    }
}
