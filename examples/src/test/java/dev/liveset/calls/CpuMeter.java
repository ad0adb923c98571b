package dev.liveset.calls;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Adds up the CPU time of this JVM's Java threads. That leaves out the compilers and the collector. */
final class CpuMeter {
    interface Work {
        Object run() throws Exception;
    }

    /** @param outcome what the work has returned or thrown */
    record Cost(double cpuMillis, double wallMillis, Object outcome) {}

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private CpuMeter() {}

    /** The work's threads must outlive it, because the JVM forgets the time of one that has ended. */
    static Cost measure(Work work) {
        Map<Long, Long> before = nanosByThread();
        long begunNanos = System.nanoTime();
        Object outcome;
        try {
            outcome = work.run();
        } catch (Exception e) {
            outcome = e;
        }
        long wallNanos = System.nanoTime() - begunNanos;
        long cpuNanos = nanosByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
        return new Cost(cpuNanos / 1e6, wallNanos / 1e6, outcome);
    }

    /** Lets the pool's threads work for a time that is part of the measurement. */
    static void idle(long millis) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (endNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }

    private static Map<Long, Long> nanosByThread() {
        Map<Long, Long> nanos = new HashMap<>();
        for (long thread : THREADS.getAllThreadIds()) {
            nanos.put(thread, THREADS.getThreadCpuTime(thread));
        }
        return nanos;
    }
}
