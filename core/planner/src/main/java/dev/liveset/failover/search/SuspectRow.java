package dev.liveset.failover.search;

/**
 * A VM size for which the packing test cannot prove a given number of losses. A VM of this size can be left unplaced
 * only if the lost hosts reach both thresholds.
 */
final class SuspectRow {

    /**
     * For each host, the memory of its VMs plus the restarted memory that it would hold. A set of hosts whose sum is
     * below {@link #memoryThreshold} is safe to lose.
     */
    final long[] memory;

    final long memoryThreshold;

    /** Like {@link #memory}, but in numbers of VMs. */
    final long[] count;

    final long countThreshold;

    SuspectRow(long[] memory, long memoryThreshold, long[] count, long countThreshold) {
        this.memory = memory;
        this.memoryThreshold = memoryThreshold;
        this.count = count;
        this.countThreshold = countThreshold;
    }

    /** Whether the test leaves open that losing these hosts leaves a VM of this size unplaced. */
    boolean suspects(int[] lost, int lostCount) {
        long memorySum = 0;
        long countSum = 0;
        for (int i = 0; i < lostCount; i++) {
            memorySum += memory[lost[i]];
            countSum += count[lost[i]];
        }
        return memorySum >= memoryThreshold && countSum >= countThreshold;
    }
}
