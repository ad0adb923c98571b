package dev.liveset.failover.search;

/** Chooses a host for a VM among those with room. Ties go to the lowest index, so every rule is deterministic. */
public enum FitRule {
    /**
     * The host that loses the fewest slots for larger VMs (see {@link SizeChain#damage}), with ties going to the least
     * free memory. For pools whose VM sizes divide each other.
     */
    WHOLE_SLOTS,
    /** The host with the least free memory. */
    BEST_FIT,
    /** The host with the most free memory. */
    WORST_FIT,
    /** The host with the lowest index. */
    FIRST_FIT;

    /**
     * Returns the host for {@code vm}, or -1 if none has room. Prefers hosts without a VM of the same anti-affinity
     * group.
     */
    public int choose(Survivors state, int vm) {
        return state.pool.isPlain ? choosePlain(state, vm) : chooseRuled(state, vm);
    }

    private int choosePlain(Survivors state, int vm) {
        long need = state.pool.need[vm];
        int above = this == WHOLE_SLOTS ? state.pool.sizes.above(need) : 0;
        long[] free = state.free;
        int best = -1;
        long bestCost = Long.MAX_VALUE;
        for (int h = 0; h < state.pool.hostCount; h++) {
            if (free[h] >= need) {
                long cost = cost(state.pool, above, need, free[h]);
                if (cost < bestCost) {
                    best = h;
                    bestCost = cost;
                }
            }
        }
        return best;
    }

    private int chooseRuled(Survivors state, int vm) {
        long need = state.pool.need[vm];
        int above = this == WHOLE_SLOTS ? state.pool.sizes.above(need) : 0;
        int best = -1;
        int bestShares = 0;
        long bestCost = Long.MAX_VALUE;
        for (int h = 0; h < state.pool.hostCount; h++) {
            if (!state.fits(vm, h)) {
                continue;
            }
            int shares = state.groupOnHost(vm, h) > 0 ? 2 : Math.min(1, state.groupNear(vm, h));
            long cost = cost(state.pool, above, need, state.free[h]);
            if (best < 0 || (shares == bestShares ? cost < bestCost : shares < bestShares)) {
                best = h;
                bestShares = shares;
                bestCost = cost;
            }
        }
        return best;
    }

    private long cost(PoolArrays pool, int above, long need, long free) {
        return switch (this) {
            case BEST_FIT -> free;
            case WORST_FIT -> -free;
            case FIRST_FIT -> 0;
            case WHOLE_SLOTS -> pool.sizes.damage(above, need, free) * (Checks.MAX_AMOUNT + 1) + free;
        };
    }
}
