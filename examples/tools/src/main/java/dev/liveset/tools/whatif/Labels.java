package dev.liveset.tools.whatif;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats a pool's names and amounts for messages. */
final class Labels {

    private static final long MIB_PER_GIB = 1024;

    /** Larger amounts are rounded. */
    private static final long EXACT_MIB = 10 * MIB_PER_GIB;

    private final PlannerPool pool;

    Labels(PlannerPool pool) {
        this.pool = pool;
    }

    String hosts(Collection<Integer> indices) {
        return indices.isEmpty()
                ? "no host"
                : indices.stream().map(h -> pool.host(h).name()).collect(Collectors.joining(", "));
    }

    String leftOver(LeftOver left) {
        PlannerVm vm = pool.vm(left.vm());
        String who = vm.name() + " (" + mib(vm.memoryMib()) + ")";
        return switch (left.reason()) {
            case STRANDED -> who + " is not allowed on any remaining host";
            case ANTI_AFFINITY -> who + " fits only on a host that runs another VM of its anti-affinity group";
            case NO_ROOM ->
                left.nearestHost() == PlannerVm.NO_HOST
                        ? who + " has no host left to run on"
                        : who + " needs " + amount(left) + " more on "
                                + pool.host(left.nearestHost()).name() + ", the closest fit";
        };
    }

    private static String amount(LeftOver left) {
        return left.resource().equals("memory") ? mib(left.missing()) : left.missing() + " " + left.resource();
    }

    /** Compares the memory that these hosts' VMs need with the free memory of the other hosts. */
    String volume(Collection<Integer> lost) {
        long needed = 0;
        for (int v = 0; v < pool.vmCount(); v++) {
            PlannerVm vm = pool.vm(v);
            boolean moves = vm.incomingHost() >= 0 && !isLost(vm.incomingHost(), lost);
            if (vm.protection() == Protection.PROTECTED && !moves && (vm.host() < 0 || isLost(vm.host(), lost))) {
                needed += vm.memoryMib();
            }
        }
        long room = 0;
        for (int h = 0; h < pool.hostCount(); h++) {
            room += pool.host(h).enabled() && !isLost(h, lost) ? pool.freeMib(h) : 0;
        }
        return "The protected VMs to restart need " + mib(needed) + ", and the other hosts have " + free(room)
                + " free.";
    }

    private boolean isLost(int host, Collection<Integer> lost) {
        return lost.contains(host) || !pool.host(host).alive();
    }

    String placements(FailoverPlan plan) {
        return plan.waves().stream()
                .flatMap(wave -> wave.placements().stream())
                .map(p -> pool.vm(p.vm()).name() + " to " + pool.host(p.host()).name())
                .collect(Collectors.joining(", "));
    }

    /** Formats a required amount, rounded up by at most 0.1 GiB. */
    static String mib(long mib) {
        return amount(mib, RoundingMode.UP);
    }

    /** Formats a free amount, rounded down by at most 0.1 GiB. */
    static String free(long mib) {
        return amount(mib, RoundingMode.DOWN);
    }

    private static String amount(long mib, RoundingMode rounding) {
        if (mib < MIB_PER_GIB || mib < EXACT_MIB && mib % MIB_PER_GIB != 0) {
            return mib + " MiB";
        }
        return BigDecimal.valueOf(mib)
                        .divide(BigDecimal.valueOf(MIB_PER_GIB), 1, rounding)
                        .stripTrailingZeros()
                        .toPlainString()
                + " GiB";
    }
}
