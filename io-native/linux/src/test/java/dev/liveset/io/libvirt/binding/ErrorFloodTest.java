package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ErrorFloodTest {
    private final ErrorFlood flood = new ErrorFlood();

    private boolean allowsAfter(int events, long nowNanos) {
        for (int event = 0; event < events; event++) {
            flood.onEvent();
        }
        return flood.allowsEvents(nowNanos);
    }

    @Test
    void shouldTakeASteadyTrickle() {
        for (int listing = 0; listing < 10; listing++) {
            assertTrue(allowsAfter(ErrorFlood.MOST_EVENTS, listing));
        }
    }

    @Test
    void shouldPauseForEachFlood() {
        assertFalse(allowsAfter(ErrorFlood.MOST_EVENTS + 1, 0));
        assertFalse(allowsAfter(0, ErrorFlood.PAUSE_NANOS - 1));
        assertTrue(allowsAfter(0, ErrorFlood.PAUSE_NANOS));
        assertFalse(allowsAfter(ErrorFlood.MOST_EVENTS + 1, ErrorFlood.PAUSE_NANOS + 1));
    }

    @Test
    void shouldNotExtendThePauseForEventsThatWereOnTheirWay() {
        assertFalse(allowsAfter(1_000, 0));
        assertFalse(allowsAfter(1_000, 1));
        assertTrue(allowsAfter(0, ErrorFlood.PAUSE_NANOS));
    }
}
