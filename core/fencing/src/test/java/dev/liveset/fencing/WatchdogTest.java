package dev.liveset.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class WatchdogTest {
    private final Watchdog withDefaults = (Watchdog) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Watchdog.class}, InvocationHandler::invokeDefault);

    /** Other hosts would restart this one's VMs at the stated time. */
    @Test
    void shouldPromiseNoEarlyResetByDefault() {
        assertEquals(Long.MAX_VALUE, withDefaults.feedLast(5));
    }

    /** The host would count as armed without a timer. */
    @Test
    void shouldTakeOverNoTimerByDefault() {
        assertFalse(withDefaults.takeUp());
        assertFalse(withDefaults.takeUp(5));
    }
}
