package dev.liveset.runtime.threads;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Creates threads and thread pools that do not keep the JVM alive, and applies the rule for an {@link Error}: it costs
 * only the work that it interrupts (ARCHITECTURE.md, "Errors"). Nothing here allocates between an error and the retry,
 * because the heap may still be full.
 */
public final class DaemonThreads {
    private static final long RETRY_NANOS = 100_000_000L;
    private static final long LONGEST_RETRY_NANOS = 10_000_000_000L;

    private DaemonThreads() {}

    /** Returns a pool of up to {@code most} threads, which end when idle, with a queue for {@code waiting} tasks. */
    public static ThreadPoolExecutor pool(String name, int most, int waiting) {
        return pool(name, most, waiting, null);
    }

    /** @param onFailure gets what a task has thrown; null for the JVM's default */
    public static ThreadPoolExecutor pool(String name, int most, int waiting, UncaughtExceptionHandler onFailure) {
        return new IdlingPool(most, most, new ArrayBlockingQueue<>(waiting), named(name, onFailure));
    }

    /** Returns a pool that starts a thread whenever none is idle. The caller must bound the number of its tasks. */
    public static ThreadPoolExecutor growing(String name) {
        return growing(name, null);
    }

    /** @param onFailure gets what a task has thrown; null for the JVM's default */
    public static ThreadPoolExecutor growing(String name, UncaughtExceptionHandler onFailure) {
        return new IdlingPool(0, Integer.MAX_VALUE, new SynchronousQueue<>(), named(name, onFailure));
    }

    /** Starts a thread that runs the loop until it returns. A loop that throws is entered again. */
    public static Thread start(String name, Runnable loop) {
        return startOnce(name, () -> keepRunning(loop), null);
    }

    /**
     * Starts a thread for work that cannot be repeated.
     *
     * @param onFailure gets what the work has thrown; null for the JVM's default
     */
    public static Thread startOnce(String name, Runnable work, UncaughtExceptionHandler onFailure) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(onFailure);
        AgentThread.runWithOrdinaryPriority(thread::start);
        return thread;
    }

    /** Runs the loop on this thread, again after each failure, until it returns. */
    public static void keepRunning(Runnable loop) {
        for (long pauseNanos = RETRY_NANOS; ; pauseNanos = Math.min(LONGEST_RETRY_NANOS, 2 * pauseNanos)) {
            try {
                loop.run();
                return;
            } catch (RuntimeException | Error e) {
                LockSupport.parkNanos(pauseNanos);
                report(e);
            }
        }
    }

    private static void report(Throwable failure) {
        try {
            LoggerFactory.getLogger("dev.liveset")
                    .error(
                            "Thread {} has failed, and starts again.",
                            Thread.currentThread().getName(),
                            failure);
        } catch (RuntimeException | Error e) {
            // The log is what has failed, or the heap is still full.
        }
    }

    /** Hands a task to the threads. If the JVM lacks the memory for that, it waits until there is some. */
    public static void execute(Executor threads, Runnable task) {
        while (true) {
            try {
                threads.execute(task);
                return;
            } catch (OutOfMemoryError e) {
                awaitMemory();
            }
        }
    }

    /** Pauses after an {@link OutOfMemoryError}. */
    public static void awaitMemory() {
        LockSupport.parkNanos(RETRY_NANOS);
    }

    /** Starts a thread that runs the task, with a pause after each run, until the task returns false. */
    public static void repeat(String name, long pauseMillis, BooleanSupplier task) {
        start(name, () -> {
            while (task.getAsBoolean()) {
                try {
                    TimeUnit.MILLISECONDS.sleep(pauseMillis);
                } catch (InterruptedException e) {
                    // Liveset never interrupts this thread, and the task is not finished.
                }
            }
        });
    }

    /** Waits at most {@code millis} for the thread to end. An interrupt ends the wait and stays set. */
    public static void awaitEnd(Thread thread, long millis) {
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Shuts the pool down and waits at most {@code millis} for its tasks. An interrupt ends the wait and stays set. */
    public static void awaitEnd(ExecutorService threads, long millis) {
        threads.shutdown();
        try {
            boolean unused = threads.awaitTermination(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ThreadFactory named(String prefix, UncaughtExceptionHandler onFailure) {
        AtomicInteger count = new AtomicInteger();
        ThreadGroup group = Thread.currentThread().getThreadGroup(); // The owner's, whichever thread submits a task.
        return body -> {
            Thread thread = new Thread(group, body, prefix + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler(onFailure);
            return thread;
        };
    }
}
