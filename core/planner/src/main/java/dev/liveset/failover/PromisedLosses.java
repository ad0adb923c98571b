package dev.liveset.failover;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How many host failures a pool is guaranteed to survive, for either simultaneous or sequential failures.
 *
 * @param promised the number of host failures that the pool is guaranteed to survive, or
 *     {@link FailoverPromise#DOES_NOT_FIT} if the protected VMs do not fit even when no host fails
 * @param upperBound an upper bound on the number of host failures that any planner could guarantee the pool to survive
 * @param proof how {@code promised} was established
 * @param counterExample a loss of {@code promised + 1} hosts that the planner cannot handle; empty if none was found
 */
@NullMarked
public record PromisedLosses(int promised, int upperBound, Proof proof, Optional<CounterExample> counterExample) {

    /** Returns whether {@link #promised()} equals {@link #upperBound()}, so that no planner could do better. */
    public boolean isExact() {
        return promised == upperBound;
    }
}
