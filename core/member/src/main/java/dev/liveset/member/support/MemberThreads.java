package dev.liveset.member.support;

import dev.liveset.runtime.threads.DaemonThreads;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of one member. It uses none of the JDK's shared threads, which would keep the application's class loader
 * alive. The threads of its agents inherit its group, so that it can wait for them too.
 */
final class MemberThreads {
    private static final String PREFIX = "liveset-";
    private static final long END_NANOS = 2_000_000_000L;

    private final ThreadGroup group = new ThreadGroup("liveset");

    /** Each of the member's few activities has one task at a time, which bounds the number of threads. */
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), task -> thread("member-task", task));

    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, task -> thread("member-timer", task));

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    MemberThreads() {
        // Keeps the JVM alive between two agents. If it exited then, the watchdog would reset the machine.
        Thread keepAlive = thread("member", () -> DaemonThreads.keepRunning(closed::join));
        keepAlive.setDaemon(false);
        keepAlive.start();
    }

    private Thread thread(String name, Runnable task) {
        Thread thread = new Thread(group, task, PREFIX + name);
        thread.setDaemon(true);
        return thread;
    }

    /** A lost task would end one of the member's activities for good, so one that an error interrupts runs again. */
    void schedule(long delayNanos, Runnable task) {
        while (true) {
            try {
                Runnable work = () -> DaemonThreads.keepRunning(task);
                var unused =
                        timer.schedule(() -> DaemonThreads.execute(workers, work), delayNanos, TimeUnit.NANOSECONDS);
                return;
            } catch (OutOfMemoryError e) {
                DaemonThreads.awaitMemory();
            }
        }
    }

    boolean isClosed() {
        return closed.isDone();
    }

    /** Runs the waiting tasks now, and lets each thread end when it is idle. Later tasks still run. */
    void close() {
        closed.complete(null);
        workers.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        timer.setKeepAliveTime(10, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        for (Runnable waiting : timer.getQueue().toArray(Runnable[]::new)) {
            if (timer.remove(waiting)) {
                waiting.run();
            }
        }
    }

    /** Waits briefly for the threads to end. One that hangs in the application's code or in I/O is left behind. */
    void awaitEnd() {
        long deadlineNanos = System.nanoTime() + END_NANOS;
        try {
            for (Thread other = anyOther();
                    other != null && System.nanoTime() - deadlineNanos < 0;
                    other = anyOther()) {
                TimeUnit.NANOSECONDS.timedJoin(other, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The group also has the threads that the application has started from its callbacks. */
    private Thread anyOther() {
        Thread[] threads = new Thread[2 * group.activeCount() + 1];
        return Arrays.stream(threads, 0, group.enumerate(threads, false))
                .filter(thread -> thread.getName().startsWith(PREFIX) && !thread.equals(Thread.currentThread()))
                .findAny()
                .orElse(null);
    }
}
