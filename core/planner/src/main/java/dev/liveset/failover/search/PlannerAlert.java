package dev.liveset.failover.search;

import dev.liveset.failover.FailoverPromise;

/** An alert for the operator about failover capacity or a failed restart. {@link PlannerAlerts} raises them. */
public sealed interface PlannerAlert {

    /**
     * The pool tolerates fewer host failures than the operator's target.
     *
     * @param target the number of host failures that the pool should tolerate
     * @param promised the number of host failures that the pool is guaranteed to survive, or
     *     {@link FailoverPromise#DOES_NOT_FIT}
     */
    record Overcommitted(int target, int promised) implements PlannerAlert {}

    /** The pool once again tolerates the target number of host failures. */
    record NoLongerOvercommitted(int target) implements PlannerAlert {}

    /** The number of host failures that the pool is guaranteed to survive has dropped. */
    record PromiseDropped(int before, int now) implements PlannerAlert {}
}
