package dev.liveset.failover.search;

import dev.liveset.failover.Proof;

/** Answers an admission check from the packing tests alone, if they are conclusive. */
final class TestedVerdict {

    private TestedVerdict() {}

    /**
     * Returns the answer that {@link Promise#admission} would give, or null if a plan is needed to decide.
     *
     * @param model the packing model of the pool, or null if it has none
     * @param usedHosts the number of hosts that have VMs
     */
    static Admission of(LossModel model, int usedHosts, int target) {
        if (model == null || model.hasWaiting || target > model.hosts.length) {
            return null;
        }
        SizeRanges tests = new SizeRanges(model);
        if (!tests.proveAtOnce(target)) {
            return null;
        }
        if (tests.proveInSequence(target)) {
            return Admission.proven(Proof.PACKING_TEST);
        }
        // Beyond the number of losses that is searched, only the tests can prove anything.
        int searched = Promise.fewOrders(usedHosts);
        return target > searched && tests.proveInSequence(searched)
                ? Admission.without(Admission.Verdict.NOT_PROVEN)
                : null;
    }
}
