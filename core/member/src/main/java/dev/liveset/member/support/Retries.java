package dev.liveset.member.support;

import dev.liveset.LivesetException;
import java.util.Optional;

/** The failures in a row of work that is tried until it succeeds. It spaces out the attempts, and reports. Thread-safe. */
public final class Retries {
    private static final long FIRST_PAUSE_NANOS = 250_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 2_000_000_000L;

    /** A host that restarts is no news. */
    private static final long QUIET_NANOS = 60_000_000_000L;

    private static final long REMINDER_NANOS = 10 * QUIET_NANOS;

    private static final String ENDED = "The member has ended, or the client was closed.";

    private final Background background;

    /** Null while the work succeeds. */
    private String problem;

    private long pauseNanos;
    private long sinceNanos;

    /** When these failures were last logged, or null. */
    private Long reportedNanos;

    public Retries(Background background) {
        this.background = background;
    }

    /** Notes a read that has failed. One that waiting cannot repair is logged at once. */
    public void onFailure(String what, Throwable failure) {
        Throwable cause = Tasks.cause(failure);
        boolean mayPass = cause instanceof LivesetException e && e.code() != LivesetException.Code.INVALID_CONFIG;
        note(what + ". " + (cause instanceof LivesetException ? cause.getMessage() : cause), mayPass);
    }

    public void note(String sentence, boolean mayPass) {
        if (isToReport(sentence, mayPass)) {
            background.log().warn("{} Liveset keeps trying.", sentence);
        }
    }

    /** Notes what the application's listener has thrown. */
    public void onThrown(String what, Throwable thrown) {
        if (isToReport(what + ": " + thrown, false) || thrown instanceof Error) {
            background.onThrown(what, thrown);
        }
    }

    private synchronized boolean isToReport(String sentence, boolean mayPass) {
        long nowNanos = background.nanoTime();
        sinceNanos = problem == null ? nowNanos : sinceNanos;
        pauseNanos = problem == null ? FIRST_PAUSE_NANOS : Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
        problem = sentence;
        boolean isDue = reportedNanos == null
                ? !mayPass || nowNanos - sinceNanos >= QUIET_NANOS
                : nowNanos - reportedNanos >= REMINDER_NANOS;
        if (isDue) {
            reportedNanos = nowNanos;
        }
        return isDue && !background.hasEnded();
    }

    public synchronized void onSuccess() {
        problem = null;
        reportedNanos = null;
    }

    /** Returns how long to wait after the latest failure. */
    public synchronized long pauseNanos() {
        return pauseNanos;
    }

    public synchronized Optional<String> problem() {
        return Optional.ofNullable(background.hasEnded() ? ENDED : problem);
    }
}
