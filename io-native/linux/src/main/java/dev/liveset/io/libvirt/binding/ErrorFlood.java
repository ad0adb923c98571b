package dev.liveset.io.libvirt.binding;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides when a host takes libvirt's events for I/O errors. A guest that repeats a failed request at once causes more of
 * them than libvirtd can relay. libvirtd then stops answering, so that nobody can restart the guest.
 */
final class ErrorFlood {
    /** The most events between two listings that are no flood. */
    static final int MOST_EVENTS = 50;

    static final long PAUSE_NANOS = 10_000_000_000L;

    private final AtomicInteger events = new AtomicInteger();
    private boolean isPaused;
    private long pausedNanos;

    /** May be called from any thread. */
    void onEvent() {
        events.incrementAndGet();
    }

    /** Returns whether to take events until the next call, which comes with the next listing. */
    boolean allowsEvents(long nowNanos) {
        boolean isFlood = events.getAndSet(0) > MOST_EVENTS;
        if (isPaused) {
            isPaused = nowNanos - pausedNanos < PAUSE_NANOS;
        } else if (isFlood) {
            isPaused = true;
            pausedNanos = nowNanos;
        }
        return !isPaused;
    }
}
