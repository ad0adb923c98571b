package dev.liveset.fencing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class VerdictCodeTest {
    @Test
    void shouldSayWhatWouldHaveChangedEveryVerdict() {
        for (VerdictCode code : VerdictCode.values()) {
            Verdict verdict = new Verdict(code, 0, List.of(new Evidence("h2", "was last heard 2000 ms ago")));
            assertFalse(code.words().isBlank() || code.remedy().isBlank(), code.name());
            assertTrue(verdict.explanation().contains(code.rule()), verdict::explanation);
            assertTrue(verdict.explanation().contains("what would have changed it: " + code.remedy()));
            assertTrue(verdict.explanation().startsWith(code.words() + ": h2 was last heard 2000 ms ago"));
        }
    }

    @Test
    void shouldKnowWhichVerdictsEndALife() {
        assertTrue(VerdictCode.STATEFILE_LOST.endsLife());
        assertTrue(VerdictCode.AGENT_FAILED.endsLife());
        assertTrue(VerdictCode.LEFT.endsLife());
        assertFalse(VerdictCode.HOST_REMOVED.endsLife());
        assertFalse(VerdictCode.EVICTED.endsLife());
        assertFalse(VerdictCode.STARTED.endsLife());
    }
}
