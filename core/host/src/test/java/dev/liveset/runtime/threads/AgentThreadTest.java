package dev.liveset.runtime.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class AgentThreadTest {
    private static <T> T onAgent(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        AgentThread.start("h1", task);
        return task.get();
    }

    @Test
    void shouldEndTheStarterWithTheAgent() throws Exception {
        CompletableFuture<Thread> starter = new CompletableFuture<>();

        AgentThread.start(
                "h1", () -> AgentThread.runWithOrdinaryPriority(() -> starter.complete(Thread.currentThread())));

        assertEquals("liveset-starter-h1", starter.get().getName());
        starter.get().join(60_000);
        assertFalse(starter.get().isAlive());
    }

    @Test
    void shouldPassOnAFailedStartAndKeepAnInterrupt() throws Exception {
        assertTrue(onAgent(() -> {
            Thread.currentThread().interrupt();
            assertThrows(
                    OutOfMemoryError.class,
                    () -> AgentThread.runWithOrdinaryPriority(() -> {
                        throw new OutOfMemoryError("unable to create native thread");
                    }));
            AgentThread.runWithOrdinaryPriority(() -> {});
            return Thread.interrupted();
        }));
    }

    @Test
    void shouldKeepTheLimitsOfAPool() throws Exception {
        ThreadPoolExecutor limited = DaemonThreads.pool("limited", 2, 1);
        ThreadPoolExecutor closed = DaemonThreads.growing("closed");
        closed.shutdown();
        CompletableFuture<Void> end = new CompletableFuture<>();

        int threads = onAgent(() -> {
            for (int task = 0; task < 3; task++) {
                limited.execute(end::join);
            }
            assertThrows(RejectedExecutionException.class, () -> limited.execute(end::join));
            assertThrows(RejectedExecutionException.class, () -> closed.execute(end::join));
            return limited.getPoolSize();
        });

        end.complete(null);
        assertEquals(2, threads);
    }
}
