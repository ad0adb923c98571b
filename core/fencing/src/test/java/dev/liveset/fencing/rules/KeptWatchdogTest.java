package dev.liveset.fencing.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.fencing.Watchdog;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptWatchdogTest {
    private static final long DEVICE_NANOS = 7;

    private final List<String> calls = new ArrayList<>();
    private final KeptWatchdog kept = new KeptWatchdog(this::open);
    /** The device's answer to every question of yes or no. */
    private boolean answer;

    private Watchdog open() {
        calls.add("open");
        return (Watchdog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Watchdog.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName() + (arguments == null ? "" : " " + arguments[0]));
                    if (method.getReturnType() == boolean.class) {
                        return answer;
                    }
                    return DEVICE_NANOS;
                });
    }

    @Test
    void shouldPassARunningTimerToTheNextAgentEvenIfTheDeviceCannotBeTakenUp() {
        try (Watchdog first = kept.lend()) {
            assertEquals(DEVICE_NANOS, first.arm(10));
        }
        try (Watchdog next = kept.lend()) {
            assertThrows(LivesetException.class, () -> next.arm(10), "that would move the deadline");
            assertTrue(next.takeUp(10));
            assertTrue(next.takeUp(20));
        }
        assertEquals(List.of("open", "arm 10", "takeUp 20"), calls);
    }

    @Test
    void shouldOpenTheDeviceAgainAfterItWasDisarmed() {
        try (Watchdog first = kept.lend()) {
            first.arm(10);
            first.disarm();
        }
        assertFalse(kept.lend().takeUp(10));
        assertEquals(List.of("open", "arm 10", "disarm", "close", "open", "takeUp 10"), calls);
    }

    @Test
    void shouldReleaseARunningTimerOnceAndWithoutStoppingIt() {
        answer = true;
        assertTrue(kept.lend().takeUp(10));
        kept.release();
        kept.release();
        assertEquals(List.of("open", "takeUp 10", "close"), calls);
    }

    /** A default of the interface could promise the pool more than the device does. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveEverythingElseToTheDevice(boolean given) {
        answer = given;
        Watchdog lent = kept.lend();
        lent.checkTimeout(1);
        lent.checkTakeUp();
        lent.feed(2);
        assertEquals(DEVICE_NANOS, lent.feedLast(3));
        lent.reset("evicted");
        assertEquals(List.of("open", "checkTimeout 1", "checkTakeUp", "feed 2", "feedLast 3", "reset evicted"), calls);
        assertEquals(DEVICE_NANOS, lent.granularityNanos());
        assertEquals(given, lent.guaranteesAllVms());
        assertEquals(given, lent.reachesOtherProcesses());
        assertEquals(given, lent.resetsMachine());
        assertEquals(given, lent.hasSurvivors());
    }
}
