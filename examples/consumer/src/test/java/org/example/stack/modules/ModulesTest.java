package org.example.stack.modules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ModulesTest {
    @Test
    void shouldFailOverWithItsOwnChannelAndHearNoHostWithAnotherTag() {
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost(
                    (host, member) -> member.heartbeatChannel((config, index) -> new TaggedChannel(host.network(), 7)));
            UUID vm = pool.startVm("db1", "h3");
            pool.play("power-off h3").runUntil(() -> pool.hostOf(vm).isPresent());
            assertEquals(2, pool.member("h1").live().size());
        }
        try (TestPool pool = TestPool.of(2)) {
            pool.eachHost((host, member) -> member.heartbeatChannel((config, index) ->
                    new TaggedChannel(host.network(), host.name().hashCode())));
            String message = assertThrows(AssertionError.class, pool::start).getMessage();
            assertTrue(message.contains("is not at rest"), message);
        }
    }

    @Test
    void shouldReportTheWarningOfItsOwnStatefileToTheListener() {
        AtomicBoolean degraded = new AtomicBoolean();
        List<String> events = new ArrayList<>();
        try (TestPool pool = TestPool.of(2)) {
            pool.eachHost(
                    (host, member) -> member.statefiles(place -> new MonitoredDisk(host.openDisk(place), degraded::get))
                            .customize(agent -> agent.listener(events::add)));
            pool.start();
            degraded.set(true);
            pool.run(Duration.ofSeconds(2));
            assertTrue(events.stream().anyMatch(event -> event.contains("Replace its failed disk")), events::toString);
        }
    }

    @Test
    void shouldLetTheHostOfTheDatabaseWinAgainstTwoOthers() {
        try (TestPool pool = TestPool.of(3).allowExtraResets()) {
            pool.eachHost((host, member) ->
                    member.quorum(new DatabaseSideWins(() -> !host.runningVms().isEmpty())));
            TestHost master = pool.host(pool.member("h1").master().orElseThrow());
            UUID database = pool.startVm("db1", master.name());
            pool.run(Duration.ofSeconds(10));
            assertNotEquals(master.id(), pool.member("h1").master().orElseThrow());

            pool.play("split " + master.name()).run(Duration.ofSeconds(30));
            assertEquals(Optional.of(master), pool.hostOf(database));
            assertEquals(List.of(master.id()), List.copyOf(master.member().live()));
        }
    }

    @Test
    void shouldResetAllHostsInAStorageOutageOnlyWithItsOwnPolicy() {
        try (TestPool pool = TestPool.of(3)) {
            pool.play("fail-all-storage for 20", "20 expect-died none");
        }
        try (TestPool pool = TestPool.of(3).allowExtraResets()) {
            pool.eachHost((host, member) -> member.fencingPolicy(new FenceWithoutStorage()));
            UUID vm = pool.startVm("db1", "h1");
            pool.play("fail-all-storage for 20", "20 expect-died all");
            pool.runUntil(() -> pool.hostOf(vm).isPresent());
        }
    }

    @Test
    @Tag("slow")
    void shouldRestartOnTheHostThatItsOwnPlannerChooses() {
        for (String standby : List.of("h2", "h3")) {
            try (TestPool pool = TestPool.of(4).eachHost((host, member) -> member.planner(new StandbyFirst(standby)))) {
                UUID vm = pool.startVm("db1", "h4");
                pool.play("power-off h4").runUntil(() -> pool.hostOf(vm).isPresent());
                assertEquals(standby, pool.hostOf(vm).orElseThrow().name());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldSurviveRandomFaultsWithItsOwnModules() {
        TestPool.randomSchedules(
                3,
                5,
                pool -> pool.allowExtraResets()
                        .eachHost((host, member) -> member.heartbeatChannel(
                                        (config, index) -> new TaggedChannel(host.network(), 7))
                                .statefiles(place -> new MonitoredDisk(host.openDisk(place), () -> false))
                                .fencingPolicy(new FenceWithoutStorage())
                                .planner(new StandbyFirst("h3")))
                        .startVm("db1", "h1"));
    }
}
