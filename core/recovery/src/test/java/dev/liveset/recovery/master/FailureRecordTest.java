package dev.liveset.recovery.master;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.HostSet;
import org.junit.jupiter.api.Test;

class FailureRecordTest {
    private static final long MINUTE = 60_000_000_000L;

    @Test
    void shouldDoubleThePauseOfAWorkingVmAcrossMasters() {
        FailureRecord first = new FailureRecord();
        first.onFailure(63, 0);
        assertEquals(HostSet.EMPTY, first.barredForFailback(5 * MINUTE));
        first.onFailure(63, 7 * MINUTE);

        FailureRecord next = FailureRecord.parse(first.format(), 0);
        assertEquals(HostSet.of(63), next.barredForFailback(9 * MINUTE));
        assertEquals(HostSet.EMPTY, next.barredForFailback(10 * MINUTE));
    }

    @Test
    void shouldSkipWhatItCannotRead() {
        assertEquals(
                "move:4:0",
                FailureRecord.parse("later:1:0,outage:x:1,,move:4:0,restart", 0).format());
    }
}
