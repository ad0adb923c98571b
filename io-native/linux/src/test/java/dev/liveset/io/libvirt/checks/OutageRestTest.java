package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OutageRestTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private long nowNanos = Long.MAX_VALUE - 100 * SECOND_NANOS;
    private boolean hasNfs = true;
    private final OutageRest rest = new OutageRest(() -> hasNfs, nowNanos);

    private int secondsOfRestAfter(int outageSeconds) {
        int seconds = 0;
        nowNanos += outageSeconds * SECOND_NANOS;
        for (rest.onAnswer(nowNanos); rest.isOn(); rest.onAnswer(nowNanos)) {
            nowNanos += SECOND_NANOS;
            seconds++;
        }
        return seconds;
    }

    @Test
    void shouldRestOnlyAfterALongOutageOfNfs() {
        assertEquals(0, secondsOfRestAfter(29));
        assertEquals(90, secondsOfRestAfter(120));
        assertEquals(0, secondsOfRestAfter(1));
        assertEquals(90, secondsOfRestAfter(30));
        hasNfs = false;
        assertEquals(0, secondsOfRestAfter(120));
    }
}
