package dev.liveset.runtime.support;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Creates threads and thread pools that do not keep the JVM alive. */
public final class DaemonThreads {
    private static final int IDLE_SECONDS = 5;

    private DaemonThreads() {}

    /** Returns a pool of up to {@code most} threads, which end when idle, with a queue for {@code waiting} tasks. */
    public static ThreadPoolExecutor pool(String name, int most, int waiting) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                most, most, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(waiting), named(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Returns a pool that starts a thread whenever none is idle. The caller must bound the number of its tasks. */
    public static ThreadPoolExecutor growing(String name) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), named(name));
    }

    public static Thread start(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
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

    private static ThreadFactory named(String prefix) {
        AtomicInteger count = new AtomicInteger();
        ThreadGroup group = Thread.currentThread().getThreadGroup(); // The owner's, whichever thread submits a task.
        return body -> {
            Thread thread = new Thread(group, body, prefix + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }
}
