package dev.liveset.sim.world;

import dev.liveset.sim.parts.EventQueue;
import java.util.Locale;
import java.util.Set;

/** Tracks what a run guarantees, and the first rule that was violated. That violation ends the run. */
public final class RunClaims {
    /** A broken rule. The API returns it as a {@code Violation}, which prints the same. */
    public record Failure(String checker, String sentence, long step, long atNanos) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s at %.3f s, step %d: %s", checker, atNanos / 1e9, step, sentence);
        }
    }

    /** The checkers that judge availability. Any other counts as one of safety. */
    private static final Set<String> AVAILABILITY =
            Set.of("Convergence", "VmsRun", "BlastRadius", "NeedlessReset", "FailoverInTime");

    private final EventQueue queue;
    private final SimLog log;
    private final RunTally tally;
    private Failure violation;
    private String claimsNothing;
    private Set<String> ignored = Set.of();

    RunClaims(EventQueue queue, SimLog log, RunTally tally) {
        this.queue = queue;
        this.log = log;
        this.tally = tally;
    }

    /** Drops all guarantees for the rest of the run, because no pool could withstand its faults. */
    public void claimNothing(String why) {
        if (claimsNothing == null) {
            claimsNothing = why;
            tally.count("runs that claim nothing: " + why);
            log.add(-1, () -> "this run claims nothing any more: " + why);
        }
    }

    /** Returns why the run guarantees nothing, or null. */
    public String claimsNothing() {
        return claimsNothing;
    }

    /** Lets the run go on after a loss of availability, which could otherwise hide a later breach of safety. */
    public void claimOnlySafety() {
        ignored = AVAILABILITY;
    }

    public void violated(String checker, String sentence) {
        if (claimsNothing != null || ignored.contains(checker)) {
            log.add(-1, () -> "no claim: " + checker + ": " + sentence);
        } else if (violation == null) {
            violation = new Failure(checker, sentence, tally.steps(), queue.now());
            log.add(-1, () -> "VIOLATION " + violation);
        }
    }

    /** Reports an unmet timeline expectation. This is a violation even if the run guarantees nothing. */
    public void disappointed(String sentence) {
        claimsNothing = null;
        violated("Expectations", sentence);
    }

    /** Reports an exception. This is a violation even if the run guarantees nothing. */
    public void threw(RuntimeException e) {
        claimsNothing = null;
        StackTraceElement[] trace = e.getStackTrace();
        violated("NothingThrown", e + (trace.length == 0 ? "" : " at " + trace[0]));
    }

    /** Returns the first violation, or null. */
    public Failure violation() {
        return violation;
    }
}
