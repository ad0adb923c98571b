package dev.liveset.failover.search;

import java.util.Arrays;

/** Tracks, for each host, the total memory and the number of its VMs that have at least a given size. */
final class SizeCursor {

    private final LossModel model;
    private final boolean protectedOnly;
    private final long[] memory;
    private final long[] count;
    private int next;

    /** Creates a cursor over all VMs of the model, including best-effort VMs. */
    SizeCursor(LossModel model) {
        this(model, false);
    }

    private SizeCursor(LossModel model, boolean protectedOnly) {
        this.model = model;
        this.protectedOnly = protectedOnly;
        memory = new long[model.hosts.length];
        count = new long[model.hosts.length];
    }

    /** Returns a cursor over the protected VMs only. */
    static SizeCursor ofProtected(LossModel model) {
        return new SizeCursor(model, true);
    }

    /** Counts exactly the VMs of at least {@code size}. This is quick if the previous size was close. */
    void moveTo(long size) {
        for (; next < model.size.length && model.size[next] >= size; next++) {
            take(next, 1);
        }
        for (; next > 0 && model.size[next - 1] < size; next--) {
            take(next - 1, -1);
        }
    }

    private void take(int index, int sign) {
        int home = model.home[index];
        if (home >= 0 && (model.isProtected[index] || !protectedOnly)) {
            memory[home] += sign * model.size[index];
            count[home] += sign;
        }
    }

    /** Resets to the largest size. */
    void restart() {
        Arrays.fill(memory, 0);
        Arrays.fill(count, 0);
        next = 0;
    }

    long memory(int host) {
        return memory[host];
    }

    long count(int host) {
        return count[host];
    }
}
