package dev.liveset.failover.search;

import java.util.function.BooleanSupplier;

/** Places a set of VMs on the survivors. It tries decreasing any-fit with each rule in turn, then branch and bound. */
final class Packer {

    private final FitRule[] rules;
    private final BranchAndBound search;
    private boolean limitReached;
    private long steps;

    private Packer(FitRule[] rules, BranchAndBound search) {
        this.rules = rules;
        this.search = search;
    }

    /** Returns a packer that uses only this rule. */
    static Packer only(FitRule rule) {
        return new Packer(new FitRule[] {rule}, null);
    }

    /**
     * Returns a packer that tries BEST_FIT, WORST_FIT, FIRST_FIT and then a bounded search. If every VM size divides
     * the next larger one, WHOLE_SLOTS replaces BEST_FIT. If, in addition, memory is the only constraint, the packer
     * uses only WHOLE_SLOTS and skips the search.
     */
    static Packer searching(PoolArrays pool, int nodeLimit) {
        if (pool.isPlain && pool.sizes.divides) {
            // When all sizes divide each other, decreasing any-fit finds a placement if there is one (lemma 5).
            return only(FitRule.WHOLE_SLOTS);
        }
        FitRule first = pool.sizes.divides ? FitRule.WHOLE_SLOTS : FitRule.BEST_FIT;
        return new Packer(
                new FitRule[] {first, FitRule.WORST_FIT, FitRule.FIRST_FIT}, new BranchAndBound(pool, nodeLimit));
    }

    /** The rule that is tried first. Single VMs are placed by this rule alone. */
    FitRule firstRule() {
        return rules[0];
    }

    /** Counts one step for every 32 hosts that a placement or a search node examines. */
    private void countSteps(Survivors state, long tried) {
        steps += (tried * state.left() + 31) / 32;
    }

    /** Steps taken so far. */
    long steps() {
        return steps;
    }

    /** Limits each later search to the node limit divided by {@code parts}; 1 restores the full limit. */
    void divideSearchBy(int parts) {
        if (search != null) {
            search.divideLimitBy(parts);
        }
    }

    /** Whether the last {@link #startAll} failed without proving that no placement exists. */
    boolean isLimitReached() {
        return limitReached;
    }

    /** Starts all of {@code vms} (largest first), or none. */
    boolean startAll(Survivors state, int[] vms, int count) {
        return startByRules(state, vms, count, () -> true) || startBySearch(state, vms, count, () -> true);
    }

    /** Starts all VMs by the first rule that places them all and that {@code accept} approves, or starts none. */
    boolean startByRules(Survivors state, int[] vms, int count, BooleanSupplier accept) {
        limitReached = false;
        for (FitRule rule : rules) {
            int placed = 0;
            while (placed < count && start(state, rule, vms[placed])) {
                placed++;
            }
            countSteps(state, placed + 1);
            if (placed == count && accept.getAsBoolean()) {
                return true;
            }
            while (placed > 0) {
                state.stop(vms[--placed]);
            }
        }
        return false;
    }

    /** Starts all VMs in the first placement that the search finds and {@code accept} approves, or starts none. */
    boolean startBySearch(Survivors state, int[] vms, int count, BooleanSupplier accept) {
        if (search == null || count == 0) {
            return false;
        }
        boolean found = search.startAll(state, vms, count, accept);
        countSteps(state, search.nodes());
        limitReached = !found && search.isLimitReached();
        return found;
    }

    /**
     * Pins one VM to one host and places the others by a rule. Tries every VM, host and rule until {@code accept}
     * approves.
     */
    boolean startVariants(Survivors state, int[] vms, int count, BooleanSupplier accept) {
        for (FitRule rule : rules) {
            for (int forced = 0; forced < count; forced++) {
                for (int h = 0; h < state.pool.hostCount; h++) {
                    if (state.fits(vms[forced], h) && startVariant(state, vms, count, rule, forced, h, accept)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean startVariant(
            Survivors state, int[] vms, int count, FitRule rule, int forced, int host, BooleanSupplier accept) {
        state.start(vms[forced], host);
        int placed = 0;
        while (placed < count && (placed == forced || start(state, rule, vms[placed]))) {
            placed++;
        }
        countSteps(state, placed + 1);
        if (placed == count && accept.getAsBoolean()) {
            return true;
        }
        while (placed > 0) {
            if (--placed != forced) {
                state.stop(vms[placed]);
            }
        }
        state.stop(vms[forced]);
        return false;
    }

    static boolean start(Survivors state, FitRule rule, int vm) {
        int host = rule.choose(state, vm);
        if (host >= 0) {
            state.start(vm, host);
        }
        return host >= 0;
    }
}
