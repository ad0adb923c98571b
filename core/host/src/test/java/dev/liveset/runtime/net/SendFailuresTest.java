package dev.liveset.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SendFailuresTest {
    private final IOException unreachable = new IOException("Network is unreachable");

    private final List<String> told = new CopyOnWriteArrayList<>();
    private final SendFailures troubles =
            new SendFailures(HeartbeatAddressesTest.pool("10.0.0.1", "10.0.0.2", "10.0.0.3"), 0, told::add);

    @AfterEach
    void close() {
        troubles.close();
    }

    private void failing(int host, int beats, IOException trouble) {
        for (int beat = 0; beat < beats; beat++) {
            troubles.failed(0, host, trouble);
        }
    }

    @Test
    void shouldTellATroubleOnceHoweverLongItLasts() {
        for (int beat = 0; beat < 100; beat++) {
            failing(1, 1, unreachable);
            troubles.look();
        }
        assertEquals(
                List.of("Heartbeats from 10.0.0.1 to h2 (10.0.0.2) cannot be sent: Network is unreachable;"
                        + " add a route to that address on this host."),
                told);
        failing(1, 1, new IOException("Operation not permitted"));
        troubles.look();
        assertTrue(told.get(1).contains("let UDP port 6940 pass this host's own firewall"), told::toString);
    }

    @Test
    void shouldNotTellOfASingleBeat() {
        for (int beat = 0; beat < 100; beat++) {
            failing(1, 2, unreachable);
            troubles.sent(0, 1);
            troubles.look();
        }
        assertEquals(List.of(), told);
    }

    @Test
    void shouldTellItAgainWhenItWasOverForLong() {
        failing(1, 3, unreachable);
        troubles.look();
        for (int look = 0; look < 5; look++) {
            troubles.sent(0, 1);
            troubles.look();
            failing(1, 3, unreachable);
            troubles.look();
        }
        assertEquals(1, told.size(), "one that comes and goes is one");
        troubles.sent(0, 1);
        for (int look = 0; look < 30; look++) {
            troubles.look();
        }
        failing(1, 3, unreachable);
        troubles.look();
        assertEquals(2, told.size());
    }
}
