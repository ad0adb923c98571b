package dev.liveset.agent.watchdog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Timings;
import org.junit.jupiter.api.Test;

public class SectionEntriesTest {
    private static final long WAIT = Timings.LATE_WRITE_NANOS;

    private final SectionEntries entries = new SectionEntries();

    @Test
    void shouldSettleWhatAHostsFirstAgentHasReadBack() {
        entries.onWrite(0b110);
        assertEquals(0, entries.settled());
        assertEquals(0b110, cycle(0b110, 0));
    }

    @Test
    void shouldNeedAWriteFromAfterThePredecessorsHaveLanded() {
        entries.onPredecessor(0);
        assertEquals(0, cycle(0b110, WAIT - 1));
        assertEquals(0b110, cycle(0b110, WAIT));
    }

    @Test
    void shouldWaitFromTheReturnOfAnAbandonedWriteForTheEntriesThatItLacks() {
        entries.onWrite(0b010);
        entries.onAbandoned();
        assertEquals(0b010, cycle(0b110, 5 * WAIT));

        entries.onReturned(5 * WAIT);
        assertEquals(0b010, cycle(0b110, 6 * WAIT - 1));
        assertEquals(0b110, cycle(0b110, 6 * WAIT));
    }

    @Test
    void shouldWaitForARepetitionOfThePredecessorsSectionThatHangs() {
        entries.onPredecessor(0);
        entries.onAbandoned();
        assertEquals(0, cycle(0b110, 2 * WAIT));
    }

    @Test
    void shouldDropAnEntryAsSoonAsAWriteWithoutItBegins() {
        cycle(0b110, 0);
        entries.onWrite(0b010);
        entries.onReadBack(0b110, 0);
        assertEquals(0b010, entries.settled());
    }

    @Test
    void shouldKeepWhatThePreviousAgentHadSettled() {
        entries.onPredecessor(0);
        entries.resume(0b010);
        entries.onAbandoned();
        assertEquals(0b010, cycle(0b110, 1));
    }

    private long cycle(long written, long beganNanos) {
        entries.onWrite(written);
        entries.onReadBack(written, beganNanos);
        return entries.settled();
    }
}
