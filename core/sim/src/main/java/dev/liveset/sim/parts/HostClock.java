package dev.liveset.sim.parts;

/**
 * The clock that a machine's agents use. Each boot starts a new one. During a suspend, the clock either stops too or
 * jumps ahead when the machine resumes.
 */
public final class HostClock {
    private static final long RUNS = Long.MIN_VALUE;

    private final EventQueue queue;
    private final SimRandom random;
    private final long mostPpm;
    private SimClock clock;
    private long suspendedUntil;
    /** The clock's value while it is stopped, or {@link #RUNS} while it is running. */
    private long stoodAt = RUNS;
    /** The total time for which the clock has been stopped since the machine booted. */
    private long stoodStillNanos;

    /** When the clock stopped, and the total time for which it has ever been stopped, in virtual time. */
    private long stoodSince;

    private long stoodInAllNanos;

    public HostClock(EventQueue queue, SimRandom random, long mostPpm) {
        this.queue = queue;
        this.random = random;
        this.mostPpm = mostPpm;
        boot();
    }

    /** Starts a new clock with a random origin and rate. */
    public void boot() {
        long ppm = random.between(-mostPpm, mostPpm);
        if (mostPpm > 0 && random.chance(0.3)) {
            ppm = ppm < 0 ? -mostPpm : mostPpm;
        }
        if (stoodAt != RUNS) {
            stoodInAllNanos += queue.now() - stoodSince;
        }
        stoodAt = RUNS;
        stoodStillNanos = 0;
        clock = new SimClock(queue.now(), random.between(0, 1_000_000_000_000L), ppm);
    }

    /** Ends any suspend, because the machine has died. */
    public void die() {
        suspendedUntil = 0;
    }

    /** Returns the clock's current value. */
    public long nanos() {
        return stoodAt != RUNS ? stoodAt : clock.shows(queue.now());
    }

    /** Returns the value of a second clock on the machine, which is identical except that it never stops. */
    public long steadyNanos() {
        return clock.shows(queue.now()) + stoodStillNanos;
    }

    /** Converts a duration on this clock to virtual time. */
    public long virtualDuration(long hostNanos) {
        return clock.virtualDuration(hostNanos);
    }

    /** Returns the virtual time, excluding the periods in which this clock was stopped. */
    public long countedNanos() {
        return (stoodAt != RUNS ? stoodSince : queue.now()) - stoodInAllNanos;
    }

    /** Stops the clock until the suspend that starts now has ended. */
    public void standStill() {
        if (stoodAt == RUNS) {
            stoodAt = nanos();
            stoodSince = queue.now();
        }
    }

    /** Suspends the machine for this duration, or for the rest of the current suspend if that is longer. */
    public void suspend(long nanos) {
        suspendedUntil = Math.max(suspendedUntil, queue.now() + nanos);
        queue.at(suspendedUntil, this::goOn);
    }

    private void goOn() {
        if (stoodAt != RUNS && !isSuspended()) {
            stoodInAllNanos += queue.now() - stoodSince;
            stoodStillNanos += clock.shows(queue.now()) - stoodAt;
            clock = clock.goesOn(queue.now(), stoodAt);
            stoodAt = RUNS;
        }
    }

    /** Returns whether this clock has stopped at any time since the machine booted. */
    public boolean hasStoodStill() {
        return stoodAt != RUNS || stoodStillNanos > 0;
    }

    public boolean isSuspended() {
        return queue.now() < suspendedUntil;
    }

    public long suspendedForNanos() {
        return suspendedUntil - queue.now();
    }
}
