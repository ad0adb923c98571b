package dev.liveset.sim;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The result of one simulation run.
 *
 * @param violation the first invariant that was violated, or null if all held
 * @param claimsNothing the reason why Liveset's guarantees do not apply to this run, or null if they apply
 * @param coverage how often each kind of event happened
 * @param steps the number of steps that the hosts' agents took
 * @param events the number of simulated events, such as packets, completed I/Os, ticks and replies
 * @param simulatedNanos the length of the run in virtual time, in nanoseconds
 * @param restNanos how long the pool took to settle after the last fault, in nanoseconds; -1 if it never did
 * @param story the event log, one line per entry; empty for {@link Simulation#run}, which keeps no log
 */
@NullMarked
public record RunReport(
        @Nullable Violation violation,
        @Nullable String claimsNothing,
        Coverage coverage,
        long steps,
        long events,
        long simulatedNanos,
        long restNanos,
        List<String> story) {
    public RunReport {
        story = List.copyOf(story);
    }
}
