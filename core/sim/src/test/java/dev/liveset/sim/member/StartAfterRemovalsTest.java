package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.HostView;
import dev.liveset.member.MemberState;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How hosts start beside the sections that removed hosts have left behind. */
class StartAfterRemovalsTest {
    private static final Duration PAUSE = Duration.ofSeconds(30);

    /** The last section of h4 shows the slot of h3 as vacant, and that of the slot's next host shows a member. */
    @Test
    void shouldKeepTheRemovalOfADeadHostThatHadTakenOverASlot() {
        try (TestPool pool = TestPool.of(4).spareMachines(1)) {
            pool.startVm("db", "h1");
            remove(pool, "switch-off", pool.host("h3"));
            remove(pool, "switch-off", pool.host("h4"));
            TestHost added = pool.newMachine();
            pool.await(pool.member("h1").admit(added.id(), added.name()));
            pool.play("power-on " + added.name()).run(PAUSE);
            remove(pool, "lose-host", added);

            pool.play("power-off-together h1,h2 for 5").run(PAUSE);

            List<HostView> hosts = pool.await(pool.member("h1").view()).hosts();
            assertEquals(List.of("h1", "h2"), hosts.stream().map(HostView::name).toList());
        }
    }

    @Test
    void shouldPointToABadBlockThatHidesARemovalAndJoinOnceItIsRepaired() {
        try (TestPool pool = TestPool.of(4)) {
            pool.startVm("db", "h1");
            pool.play("switch-off h3");
            remove(pool, "switch-off", pool.host("h4"));
            pool.play("dead-block h4 for 40", "1 power-on h3").run(PAUSE);
            assertEquals(MemberState.JOINING, pool.member("h3").state());
            assertTrue(pool.log().stream().anyMatch(line -> line.matches(".* h3 .*check the disk for bad blocks.*")));

            pool.run(PAUSE);

            assertEquals(MemberState.ONLINE, pool.member("h3").state());
        }
    }

    private static void remove(TestPool pool, String end, TestHost host) {
        pool.play(end + " " + host.name()).run(PAUSE);
        pool.await(pool.member("h1").eject(host.id()));
    }
}
