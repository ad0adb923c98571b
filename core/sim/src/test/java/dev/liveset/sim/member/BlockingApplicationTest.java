package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.PoolView;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application that waits for its futures runs unchanged in the test kit. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockingApplicationTest extends SmallPool {
    @Test
    void shouldLetTimePassWhileTheTestWaits() throws Exception {
        pool.member("h2").joined().get();
        operations().protect(db(64).build()).get().orThrow();
        operations().start(DB).done().join().orThrow();
        operations().migrate(DB, id("h3")).done().get(1, TimeUnit.MINUTES).orThrow();

        assertEquals("h3", hostOf(DB));
        assertTrue(operations().export().get().contains("name=db"));
        assertTrue(pool.member("h1").view().thenApply(PoolView::haEnabled).get());
        assertEquals(Set.of(), pool.member("h3").enterMaintenance().get());
    }

    @Test
    void shouldMeasureALimitInVirtualTime() throws Exception {
        operations().protect(db(9000).build()).get().orThrow();
        var start = operations().start(DB).done(Duration.ofMinutes(3));

        assertThrows(TimeoutException.class, () -> start.get(90, TimeUnit.SECONDS));
    }

    @Test
    void shouldExplainAWaitInCodeThatThePoolCalls() {
        var nested =
                pool.member("h1").view().thenApply(any -> operations().export().join());

        assertTrue(assertThrows(RuntimeException.class, nested::join)
                .getMessage()
                .contains("only the test may let time pass"));
    }
}
