package dev.liveset.failover.search;

import dev.liveset.failover.Protection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The packing tests for pools with placement constraints: several resources, allowed hosts and hard anti-affinity
 * (lemma 9 of PLANNER.md). Each distinct protected VM has a row. Rows are visited by descending memory.
 */
final class RuledProof implements PackingTest {

    private final PoolArrays pool;
    private final RuledVms vms;
    private final boolean inSequence;
    private final int kinds;
    private final int hosts;
    private final LastLoss[] losses;

    /** By class, kind and host: how much the host's loss displaces that competes for room with VMs of that class. */
    private final long[][][] own;

    /** Like {@link #own}, but counting only protected VMs with at least the memory of the current row. */
    private final long[][][] ofRow;

    private final long[][] waiting;
    private final long[] loads;
    private RuledLoads taken;
    private int next;
    private final Set<List<Long>> seen = new HashSet<>();
    private final int[] rowVms;
    private int rowCount;

    private RuledProof(Survivors state, boolean inSequence) {
        pool = state.pool;
        vms = new RuledVms(state);
        this.inSequence = inSequence;
        taken = new RuledLoads(pool);
        kinds = taken.kinds;
        hosts = vms.hosts.length;
        losses = new LastLoss[kinds];
        for (int kind = 0; kind < kinds; kind++) {
            losses[kind] = new LastLoss(hosts);
        }
        ofRow = new long[vms.classes][kinds][hosts];
        own = inSequence ? new long[vms.classes][kinds][hosts] : ofRow;
        waiting = new long[vms.classes][kinds];
        loads = new long[hosts];
        rowVms = new int[vms.vm.length];
    }

    /** Returns the test for simultaneous losses. */
    static RuledProof atOnce(Survivors state) {
        return new RuledProof(state, false);
    }

    /** Returns the test for sequential losses. Every protected VM that fits must already be placed in the state. */
    static RuledProof inSequence(Survivors state) {
        return new RuledProof(state, true);
    }

    @Override
    public int losses() {
        int proven = hosts;
        start();
        while (nextRows()) {
            for (int r = 0; r < rowCount; r++) {
                proven = Math.min(proven, row(rowVms[r], proven));
            }
        }
        return proven;
    }

    @Override
    public List<SuspectRow> suspects(int wanted) {
        List<SuspectRow> suspects = new ArrayList<>();
        start();
        while (nextRows()) {
            for (int r = 0; r < rowCount; r++) {
                if (row(rowVms[r], wanted) < wanted) {
                    suspects.add(suspect(rowVms[r]));
                }
            }
        }
        return suspects;
    }

    private SuspectRow suspect(int vm) {
        long memory = sums(0, vm);
        long count = sums(pool.resourceCount, vm);
        return new SuspectRow(losses[0].key.clone(), memory, losses[pool.resourceCount].key.clone(), count);
    }

    private void start() {
        taken = new RuledLoads(pool);
        next = 0;
        for (int c = 0; c < vms.classes; c++) {
            Arrays.fill(waiting[c], 0);
            for (int kind = 0; kind < kinds; kind++) {
                Arrays.fill(ofRow[c][kind], 0);
                Arrays.fill(own[c][kind], 0);
            }
        }
        for (int i = 0; i < vms.vm.length && inSequence; i++) {
            taken.take(vms.vm[i]);
            add(own, i);
        }
    }

    /** Advances to the VMs of the next smaller memory size. Returns false at the end. */
    private boolean nextRows() {
        rowCount = 0;
        seen.clear();
        int first = next;
        while (next < vms.vm.length && pool.need[vms.vm[next]] == pool.need[vms.vm[first]]) {
            int vm = vms.vm[next];
            if (pool.protection[vm] == Protection.PROTECTED) {
                taken.take(vm);
                add(ofRow, next);
                if (seen.add(vms.row(vm))) {
                    rowVms[rowCount++] = vm;
                }
            }
            next++;
        }
        return next > first;
    }

    private void add(long[][][] sums, int index) {
        int vm = vms.vm[index];
        for (int c = 0; c < vms.classes; c++) {
            if (vms.compete(c, vms.classOf(vm))) {
                for (int kind = 0; kind < kinds; kind++) {
                    if (vms.home[index] >= 0) {
                        sums[c][kind][vms.home[index]] += taken.amount(kind, vm);
                    } else {
                        waiting[c][kind] += taken.amount(kind, vm);
                    }
                }
            }
        }
    }

    /** Returns how many losses this VM's row proves, up to {@code most}, using the kind that proves the most. */
    private int row(int vm, int most) {
        int proven = 0;
        for (int kind = 0; kind < kinds && proven < most; kind++) {
            long threshold = sums(kind, vm);
            proven = Math.max(proven, losses[kind].below(threshold));
            if (vms.isBound(vm)) {
                proven = Math.max(proven, sparingOne(kind, vm, threshold));
            }
        }
        return Math.min(proven, most);
    }

    /** Sets the keys and discounts for this VM's row. Returns the threshold. */
    private long sums(int kind, int vm) {
        int c = vms.classOf(vm);
        long[] key = losses[kind].key;
        long[] discount = losses[kind].discount;
        long threshold = taken.amount(kind, vm) - waiting[c][kind];
        for (int h = 0; h < hosts; h++) {
            loads[h] = vms.mayTake(h, vm) ? load(kind, vm, h) : 0;
            key[h] = own[c][kind][h] + loads[h];
            discount[h] = own[c][kind][h] - ofRow[c][kind][h];
            threshold += loads[h];
        }
        int closed = vms.closedByGroup(vm);
        if (closed > 0) {
            Arrays.sort(loads);
            for (int i = hosts - 1; i >= Math.max(0, hosts - closed); i--) {
                threshold -= loads[i];
            }
        }
        return threshold;
    }

    /** Returns the minimum amount of restarted VMs on a survivor that no longer has room for this VM. */
    private long load(int kind, int vm, int host) {
        long least = Long.MAX_VALUE;
        for (int r = 0; r < pool.resourceCount; r++) {
            long need = pool.need(r, vm);
            long room = vms.room(r, host);
            if (need > room) {
                return 0;
            }
            if (need > 0) {
                long held = taken.held(kind, r, room - need + 1);
                if (kind == 0 && !inSequence) {
                    held = Math.max(held, taken.held(pool.resourceCount, r, room - need + 1) * pool.need[vm]);
                }
                least = Math.min(least, held);
            }
        }
        return least;
    }

    /**
     * Losing all hosts on which a restricted VM may run strands that VM. So any loss that counts against the guarantee
     * spares at least one of those hosts.
     */
    private int sparingOne(int kind, int vm, long threshold) {
        long[] key = losses[kind].key;
        int lightest = -1;
        for (int h = 0; h < hosts; h++) {
            if (vms.mayTake(h, vm) && (lightest < 0 || key[h] < key[lightest])) {
                lightest = h;
            }
        }
        long[] others = key.clone();
        others[lightest] = 0;
        return WorstLosses.below(others, hosts, threshold);
    }
}
