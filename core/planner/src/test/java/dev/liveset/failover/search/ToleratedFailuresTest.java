package dev.liveset.failover.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.SearchingPlanner;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ToleratedFailuresTest {
    private final SearchingPlanner planner = new SearchingPlanner();

    @Test
    @Tag("slow")
    void shouldBeTheNumberOfTheFullGuarantee() {
        Random random = new Random(5);
        for (int round = 0; round < 150; round++) {
            PlannerPool pool = pool(random);
            assertEquals(planner.maxHostFailuresToTolerate(pool).tolerate(), planner.toleratedHostFailures(pool));
            assertEquals(
                    Math.min(2, new Promise(pool, PlannerLimits.QUICK).upTo(2).tolerate()),
                    Math.min(2, new Promise(pool, PlannerLimits.QUICK).toleratedUpTo(2)));
        }
    }

    /** Returns a pool with anything from no room to plenty, and now and then a VM that waits for a host. */
    private static PlannerPool pool(Random random) {
        int hosts = 2 + random.nextInt(40);
        int room = 1 + random.nextInt(40_000);
        int vms = 1 + random.nextInt(6 * hosts);
        return PlannerPool.of(
                random.longs(hosts, 0, room).toArray(),
                random.longs(vms, 1, 13).map(size -> 512 * size).toArray(),
                random.ints(vms, PlannerVm.NO_HOST, hosts).toArray());
    }
}
