package dev.liveset.sim;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * An invariant or expectation that was violated in a simulation.
 *
 * @param checker the name of the simulator's check that detected the violation
 * @param sentence a description of what the check observed
 * @param step the number of steps that the hosts' agents took before the violation
 * @param atNanos the virtual time of the violation, in nanoseconds
 */
@NullMarked
public record Violation(String checker, String sentence, long step, long atNanos) {
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s at %.3f s, step %d: %s", checker, atNanos / 1e9, step, sentence);
    }
}
