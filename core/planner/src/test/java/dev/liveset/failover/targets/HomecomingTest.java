package dev.liveset.failover.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.targets.Homecoming.Move;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Hosts 0 and 1 each run the other's VM, and have no room for both. */
class HomecomingTest {
    @Test
    void shouldSwapThemByWayOfAThirdHost() {
        assertEquals(List.of(new Move(1, 2), new Move(0, 1)), plan(64));
    }

    @Test
    void shouldMoveNothingIfNoThirdHostHasRoom() {
        assertEquals(List.of(), plan(32));
    }

    private static List<Move> plan(long thirdHostMib) {
        PlannerPool.Builder pool = PlannerPool.builder();
        pool.add(PlannerHost.of("h1", 64));
        pool.add(PlannerHost.of("h2", 64));
        pool.add(PlannerHost.of("h3", thirdHostMib));
        pool.add(PlannerVm.named("a", 40).on(0));
        pool.add(PlannerVm.named("b", 40).on(1));
        return new Homecoming(pool.build(), new TreeMap<>(Map.of(0, 1, 1, 0)), new Targets(1, false, new BitSet(), 3))
                .plan(new SearchingPlanner());
    }
}
