package dev.liveset.daemon.fence;

import static dev.liveset.daemon.fence.FenceAgentCommand.limitNanos;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FenceTimeoutTest {
    @Test
    void leavesTheLimitToPacemakerUnlessOneIsGiven() {
        Map<String, String> pacemaker = Map.of("PCMK_service", "pacemaker-fenced");
        assertEquals(Long.MAX_VALUE, limitNanos(null, pacemaker));
        assertEquals(2_000_000_000L, limitNanos("2s", pacemaker));
        assertEquals(50_000_000_000L, limitNanos(null, Map.of()));
        assertEquals(Long.MAX_VALUE, limitNanos("0", Map.of()));
    }
}
