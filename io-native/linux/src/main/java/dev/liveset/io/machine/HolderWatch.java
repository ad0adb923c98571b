package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.io.WatchdogDoubt;
import dev.liveset.io.probe.WatchdogFinding;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps a {@link Holder} running for as long as a watchdog's timer runs. A thread waits for the holder to die and then
 * starts another. Thread-safe. Only {@link #end} can block on a holder that is starting.
 */
public final class HolderWatch {
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final String device;
    private final Supplier<Holder> starter;
    /** Null while there is no holder. */
    private Holder holder;

    private long startedAtNanos;
    private volatile String failure = "";
    private final AtomicInteger losses = new AtomicInteger();
    private boolean ended;
    private volatile boolean reliable;

    private HolderWatch(String device, Supplier<Holder> starter) {
        this.device = device;
        this.starter = starter;
    }

    /**
     * Starts the first holder on the calling thread. {@link #isReliable} then reports whether that succeeded.
     *
     * @param starter starts a holder, or throws {@link LivesetException} with the reason
     */
    public static HolderWatch start(String device, Supplier<Holder> starter) {
        HolderWatch watch = new HolderWatch(device, starter);
        watch.replace();
        DaemonThreads.start("liveset-holder-watch", watch::run);
        return watch;
    }

    /** Whether the watchdog device stays open if this process dies, whatever kills it. */
    public boolean isReliable() {
        return reliable;
    }

    private void run() {
        try {
            Holder watched = current();
            while (shouldRestartAfter(watched)) {
                replace();
                watched = current();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Not expected; the current holder keeps running.
        }
    }

    private synchronized Holder current() {
        return holder;
    }

    /**
     * Waits for the watched holder to die, and returns whether to start another. Pauses first if holders keep dying.
     */
    private boolean shouldRestartAfter(Holder watched) throws InterruptedException {
        if (watched != null) {
            watched.awaitEnd();
        }
        synchronized (this) {
            if (watched != null && !ended) {
                reliable = false;
                holder = null;
                losses.incrementAndGet();
            }
            long until = startedAtNanos + PAUSE_NANOS;
            for (long left = until - System.nanoTime(); left > 0 && !ended; left = until - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return !ended;
        }
    }

    private synchronized void replace() {
        if (ended) {
            return;
        }
        startedAtNanos = System.nanoTime();
        try {
            holder = starter.get();
            failure = holder.weakness();
        } catch (LivesetException e) {
            failure = "none can be started: " + e.getMessage();
        }
        reliable = failure.isEmpty();
    }

    /** Returns the warnings about the holder for the operator. */
    public List<WatchdogFinding> findings() {
        String why = failure;
        List<WatchdogFinding> findings = new ArrayList<>();
        if (losses.get() > 0) {
            findings.add(
                    new WatchdogFinding(
                            WatchdogDoubt.HOLDER_KILLED,
                            "The process " + HolderProcess.NAME + " of the watchdog " + device
                                    + " was killed and replaced, "
                                    + losses.get()
                                    + " times so far. Find out what kills it: if it dies together with this host's process, the machine is reset later than the pool expects"));
        }
        if (!why.isEmpty()) {
            findings.add(new WatchdogFinding(
                    WatchdogDoubt.NO_HOLDER,
                    "The watchdog " + device
                            + " may fire late if Liveset crashes, so the pool waits one timeout longer before a failover. No reliable helper process keeps the device open: "
                            + why));
        }
        return findings;
    }

    /** Kills the holder. On return, only this process has the device open. */
    public void end() {
        Holder last;
        synchronized (this) {
            ended = true;
            reliable = false;
            last = holder;
            notifyAll();
        }
        if (last != null) {
            last.end();
        }
    }
}
