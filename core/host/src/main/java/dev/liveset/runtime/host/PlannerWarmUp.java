package dev.liveset.runtime.host;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Plans a small failover once per process. Otherwise the planner's classes would be loaded on the agent's thread when
 * the host first becomes master, which is when VMs are waiting to be restarted.
 */
final class PlannerWarmUp {
    private static final int HOSTS = 3;
    private static final AtomicBoolean BEGUN = new AtomicBoolean();

    private PlannerWarmUp() {}

    static void begin() {
        if (BEGUN.compareAndSet(false, true)) {
            DaemonThreads.startOnce("liveset-rehearsal", PlannerWarmUp::plan, null);
        }
    }

    private static void plan() {
        PlannerPool.Builder pool = PlannerPool.builder();
        for (int host = 0; host < HOSTS; host++) {
            pool.add(PlannerHost.of("h" + host, 1_024).alive(host > 0));
            pool.add(PlannerVm.named("vm" + host, 256)
                    .on(host > 0 ? host : PlannerVm.NO_HOST)
                    .with(Protection.PROTECTED));
        }
        SearchingPlanner planner = new SearchingPlanner();
        var unusedWaves = planner.plan(pool.build(), new BitSet()).waves();
        List<VmPreference> preferences = Collections.nCopies(HOSTS, new VmPreference(0, 0, 0));
        var unusedPlaces = planner.place(pool.build(), preferences, 1).waves();
        var unusedSame = pool.build().equals(pool.build()) && VmPreference.NONE.equals(preferences.get(0));
        var unusedPromise = planner.maxHostFailuresToTolerate(pool.build());
    }
}
