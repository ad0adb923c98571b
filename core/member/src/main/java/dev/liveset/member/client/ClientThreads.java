package dev.liveset.member.client;

import dev.liveset.member.support.Background;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a client's listeners and the application's callbacks, which may block. Each thread ends when it is idle. */
public final class ClientThreads implements Background, Executor {
    private static final long PAUSE_NANOS = 250_000_000L;

    private final ThreadPoolExecutor workers = DaemonThreads.growing("liveset-client-callback");
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, workers.getThreadFactory());
    private volatile boolean isClosed;

    public ClientThreads() {
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        var unused = timer.schedule(
                () -> DaemonThreads.execute(workers, task), isClosed ? 0 : delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs the round again and again on a thread of its own, with a pause after each that returns false. */
    void repeat(BooleanSupplier isWanted, BooleanSupplier round) {
        execute(() -> DaemonThreads.keepRunning(() -> {
            while (!isClosed && isWanted.getAsBoolean()) {
                LockSupport.parkNanos(round.getAsBoolean() ? 0 : PAUSE_NANOS);
            }
        }));
    }

    @Override
    public boolean hasEnded() {
        return isClosed;
    }

    /** The log starts only when it is needed, because that would double the CPU time of a short command. */
    @Override
    public Logger log() {
        return LoggerFactory.getLogger("dev.liveset");
    }

    /** Later tasks still run, because they complete the futures. */
    void close() {
        isClosed = true;
        workers.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        timer.setKeepAliveTime(10, TimeUnit.MILLISECONDS);
        for (Runnable waiting : timer.getQueue().toArray(Runnable[]::new)) {
            if (timer.remove(waiting)) {
                waiting.run();
            }
        }
    }
}
