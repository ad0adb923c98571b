package dev.liveset.failover.search;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.Proof;
import java.util.Optional;

/**
 * The result of an admission check: whether the pool could still restart its protected VMs after the target number of
 * host failures, once a proposed change is made.
 *
 * @param verdict the result and its reason
 * @param proof how the planner proved that the changed pool meets the target; empty unless the verdict is
 *     {@link Verdict#STILL_PROMISED}
 * @param counterExample for {@link Verdict#BREAKS}, a set of host failures, no more than the target number, that the
 *     changed pool would not survive. For {@link Verdict#WOULD_NOT_FIT}, it lists the VMs that do not fit, and its list
 *     of lost hosts is empty. For any other verdict there is no counter-example.
 */
public record Admission(Verdict verdict, Optional<Proof> proof, Optional<CounterExample> counterExample) {

    static Admission proven(Proof proof) {
        return new Admission(Verdict.STILL_PROMISED, Optional.of(proof), Optional.empty());
    }

    static Admission without(Verdict verdict) {
        return new Admission(verdict, Optional.empty(), Optional.empty());
    }

    static Admission refused(Verdict verdict, Optional<CounterExample> counterExample) {
        return new Admission(verdict, Optional.empty(), counterExample);
    }

    /** The possible results of an admission check. */
    public enum Verdict {
        /** Allowed: the pool is still guaranteed to tolerate the target number of host failures after the change. */
        STILL_PROMISED(true),
        /**
         * Allowed: even without the change, the pool is not guaranteed to tolerate the target number of host failures.
         */
        NO_PROMISE_NOW(true),
        /**
         * Refused: the planner found a set of host failures, no more than the target number, that the changed pool
         * would not survive.
         */
        BREAKS(false),
        /**
         * Refused: the planner could not prove within its search limits that the changed pool still tolerates the
         * target number of host failures.
         */
        NOT_PROVEN(false),
        /** Refused: the protected VMs would not fit into the changed pool, even if no host failed. */
        WOULD_NOT_FIT(false);

        private final boolean allows;

        Verdict(boolean allows) {
            this.allows = allows;
        }
    }

    /** Returns whether the change may be made. */
    public boolean isAllowed() {
        return verdict.allows;
    }
}
