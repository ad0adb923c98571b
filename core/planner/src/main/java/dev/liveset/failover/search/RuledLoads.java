package dev.liveset.failover.search;

/**
 * Lower bounds for lemma 9: VMs that hold a given amount of a resource hold at least a certain amount of each
 * <i>kind</i>. The kinds are each resource and the number of VMs. Pools with several resources have one more kind: a
 * weighted sum in which scarce resources weigh more. The bounds cover the VMs passed to {@link #take} so far.
 */
final class RuledLoads {

    /** A margin for rounding errors in quotients. */
    private static final double ROUNDING = 1 - 1e-9;

    /** A weighted sum is used only if it stays below this value, far from overflowing a long. */
    private static final double LARGEST_SUM = 1e17;

    final int kinds;

    private final PoolArrays pool;
    private final int resources;
    private final long[] weight;

    /** The largest need of any VM, by resource. {@link #gcd} holds the greatest common divisor of all needs. */
    private final long[] most;

    private final long[] gcd;

    /** The smallest amount of a kind that any VM has per unit of a resource, by kind and resource. */
    private final double[] least;

    RuledLoads(PoolArrays pool) {
        this.pool = pool;
        resources = pool.resourceCount;
        kinds = resources + (resources == 1 ? 1 : 2);
        weight = weights(pool);
        most = new long[resources];
        gcd = new long[resources];
        least = new double[kinds * resources];
        java.util.Arrays.fill(least, Double.MAX_VALUE);
    }

    void take(int vm) {
        for (int r = 0; r < resources; r++) {
            long need = pool.need(r, vm);
            if (need > 0) {
                most[r] = Math.max(most[r], need);
                gcd[r] = WorstLosses.gcd(gcd[r], need);
                for (int kind = 0; kind < kinds; kind++) {
                    int at = kind * resources + r;
                    least[at] = Math.min(least[at], (double) amount(kind, vm) / need);
                }
            }
        }
    }

    /** What a VM adds to the sums of this kind. */
    long amount(int kind, int vm) {
        if (kind <= resources) {
            return kind == resources ? 1 : pool.need(kind, vm);
        }
        long sum = 0;
        for (int r = 0; r < resources; r++) {
            sum += weight[r] * pool.need(r, vm);
        }
        return sum;
    }

    /** Returns weights that make the pool's total free capacity count about the same in every resource. */
    private static long[] weights(PoolArrays pool) {
        double[] free = new double[pool.resourceCount];
        double most = 1;
        for (int r = 0; r < free.length; r++) {
            free[r] = 1;
            for (int h = 0; h < pool.hostCount; h++) {
                free[r] += pool.free(r, h);
            }
            most = Math.max(most, free[r]);
        }
        long[] weight = new long[free.length];
        double sum = 0;
        for (int r = 0; r < free.length; r++) {
            weight[r] = (long) Math.ceil(16 * most / free[r]);
            for (int v = 0; v < pool.vmCount; v++) {
                sum += (double) weight[r] * pool.need(r, v);
            }
            sum += weight[r] * free[r];
        }
        return sum > LARGEST_SUM ? new long[free.length] : weight;
    }

    /** Returns the minimum amount of the kind in any VMs that together hold at least {@code held} of a resource. */
    long held(int kind, int resource, long held) {
        if (kind == resource) {
            return SimultaneousProof.roundUp(held, gcd[resource]);
        }
        if (kind == resources) {
            return (held + most[resource] - 1) / most[resource];
        }
        return (long) Math.ceil(held * least[kind * resources + resource] * ROUNDING);
    }
}
