package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.Protection;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Finds the protected VMs for which the number of tolerated host failures promises nothing. */
public final class Coverage {
    private Coverage() {}

    /** Returns those VMs by index, each with its reason as a clause. */
    public static Map<Integer, String> gaps(PlannerPool pool, int tolerated, FailoverPlanner planner) {
        Map<Integer, String> gaps = new TreeMap<>();
        planner.plan(pool, new BitSet()).leftOver().forEach(left -> gaps.put(left.vm(), "no host can take it now"));
        for (int vm = 0; vm < pool.vmCount(); vm++) {
            List<Integer> hosts = pool.vm(vm).allowedHosts() == null ? List.of() : hostsOf(vm, pool);
            if (!hosts.isEmpty() && hosts.size() <= Math.max(1, tolerated)) {
                List<String> names =
                        hosts.stream().map(host -> pool.host(host).name()).toList();
                gaps.putIfAbsent(vm, "it can run only on " + Breach.few(names, " and "));
            }
        }
        for (int host = 0; host < pool.hostCount() && tolerated < 1; host++) {
            BitSet lost = new BitSet();
            lost.set(host);
            String reason =
                    "no host could take it after a loss of " + pool.host(host).name();
            planner.plan(pool, lost).leftOver().forEach(left -> gaps.putIfAbsent(left.vm(), reason));
        }
        gaps.keySet().removeIf(vm -> pool.vm(vm).protection() != Protection.PROTECTED);
        return gaps;
    }

    /** Whether the guarantee for this many host failures promises anything for some VM. */
    public static boolean coversAny(PlannerPool pool, int tolerated, FailoverPlanner planner) {
        Map<Integer, String> gaps = gaps(pool, tolerated, planner);
        return IntStream.range(0, pool.vmCount())
                .anyMatch(vm -> pool.vm(vm).protection() == Protection.PROTECTED && !gaps.containsKey(vm));
    }

    /** Returns the live hosts that run the VM or may take it. */
    static List<Integer> hostsOf(int vm, PlannerPool pool) {
        BitSet allowed = pool.vm(vm).allowedHosts();
        return IntStream.range(0, pool.hostCount())
                .filter(host -> pool.host(host).alive()
                        && (host == pool.vm(vm).host()
                                || pool.host(host).enabled() && (allowed == null || allowed.get(host))))
                .boxed()
                .toList();
    }
}
