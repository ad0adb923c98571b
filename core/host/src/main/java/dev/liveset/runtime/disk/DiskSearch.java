package dev.liveset.runtime.disk;

import dev.liveset.IoReason;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Opens a failing disk again and again, and offers the first handle that the {@link DiskRecognizer} accepts. One thread
 * calls {@link #step} and {@link #end}; the statefile thread calls the rest.
 */
final class DiskSearch {
    static final long STEP_MILLIS = 250;

    private static final long PAUSE_NANOS = 1_000_000_000L;
    /** A trial lasts for this many heartbeats or statefile cycles. */
    private static final int CYCLES = 4;

    /** @param writes the count of writes to the old handle when the trial began */
    private record Offer(StatefileVdi disk, long writes) {}

    private final Supplier<StatefileVdi> opener;
    private final DiskRecognizer recognizer;
    private final Supplier<Object> mounts;
    private final Consumer<StatefileVdi> closer;
    private final LongSupplier clock;
    private final long trialNanos;
    private final long deadlineNanos;
    private final AtomicReference<Offer> offer = new AtomicReference<>();
    private final AtomicLong writes = new AtomicLong();
    private volatile String objection;

    /** The disk on trial; null between trials. */
    private Offer candidate;

    private DiskRecognizer.Trial trial;
    /** When the trial ends, the offer expires, or the next trial begins. Null before the first step. */
    private Long dueNanos;
    /** The pause after a trial that hung. It doubles, because each such trial leaves a thread behind. */
    private long hungPauseNanos;
    /** The mounts at the beginning of the last trial. */
    private Object triedMounts;

    /**
     * @param opener returns a disk whose calls fail after the pool's watchdog timeout
     * @param mounts returns a value that changes when a file system is mounted
     * @param closer closes a disk without delaying its caller
     */
    DiskSearch(
            PoolConfig pool,
            Supplier<StatefileVdi> opener,
            DiskRecognizer recognizer,
            Supplier<Object> mounts,
            Consumer<StatefileVdi> closer,
            LongSupplier clock) {
        this.opener = opener;
        this.recognizer = recognizer;
        this.mounts = mounts;
        this.closer = closer;
        this.clock = clock;
        Timings timings = pool.timings();
        trialNanos = Math.max(
                PAUSE_NANOS, CYCLES * Math.max(timings.heartbeatIntervalNanos(), timings.statefileIntervalNanos()));
        deadlineNanos = pool.longestWatchdogNanos();
    }

    /** Returns the recognized disk, which the caller then owns, or null. */
    StatefileVdi take() {
        Offer found = offer.getAndSet(null);
        if (found != null && found.writes != writes.get()) {
            discard(found.disk);
            return null;
        }
        return found == null ? null : found.disk;
    }

    /** Records a successful write, which a disk that was examined before may lack. */
    void outdate() {
        writes.incrementAndGet();
    }

    void discard(StatefileVdi disk) {
        closer.accept(disk);
    }

    /** Adds why the disk that has the name now is not used, if there is one. */
    IOException explain(IOException failure) {
        String why = objection;
        return why == null
                ? failure
                : new IOException(
                        IoReason.of(failure) + ". Its name can be opened again, but " + why
                                + ". Bring the original back, or move the pool to another disk",
                        failure);
    }

    void step() {
        long now = clock.getAsLong();
        if (dueNanos == null) {
            dueNanos = now + PAUSE_NANOS; // Most failures pass by themselves.
        } else if (trial != null) {
            look(now);
        } else if (now - dueNanos >= 0 || hungPauseNanos > 0 && !mounts.get().equals(triedMounts)) {
            withdraw();
            triedMounts = mounts.get();
            candidate = new Offer(opener.get(), writes.get());
            trial = recognizer.examine(candidate.disk);
            dueNanos = now + trialNanos;
            look(now);
        }
    }

    private void look(long beganNanos) {
        try {
            String why = trial.objection();
            hungPauseNanos = 0;
            if (why == null) {
                objection = null;
                offer.set(candidate);
                candidate = null;
                endTrial(trialNanos);
            } else if (beganNanos - dueNanos >= 0) {
                objection = why;
                endTrial(0);
            }
        } catch (IOException | RuntimeException e) {
            boolean hung = clock.getAsLong() - beganNanos >= deadlineNanos;
            hungPauseNanos = hung ? Math.max(deadlineNanos, 2 * hungPauseNanos) : 0;
            objection = null;
            endTrial(Math.max(PAUSE_NANOS, hungPauseNanos));
        }
    }

    private void endTrial(long pauseNanos) {
        if (trial != null) {
            trial.close();
            trial = null;
        }
        if (candidate != null) {
            discard(candidate.disk);
            candidate = null;
        }
        dueNanos = clock.getAsLong() + pauseNanos;
    }

    private void withdraw() {
        Offer unwanted = offer.getAndSet(null);
        if (unwanted != null) {
            discard(unwanted.disk);
        }
    }

    /** Releases everything. The next step begins a new search. */
    void end() {
        endTrial(0);
        withdraw();
        objection = null;
        dueNanos = null;
        hungPauseNanos = 0;
    }
}
