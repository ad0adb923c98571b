package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.host.HostBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit with an application's hypervisor, listener and modules. */
class TestPoolTest {
    /** An adapter as an application would write it. Tests override a method to make a mistake. */
    private static class Adapter implements Hypervisor {
        private final Hypervisor machine;

        Adapter(TestHost host) {
            machine = host.hypervisor();
        }

        @Override
        public Set<VmId> running() throws Exception {
            return machine.running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            machine.start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            machine.stop(vm, permit);
        }
    }

    /** A hypervisor that never tells the simulated machine about its VMs. */
    private static final class InMemory implements Hypervisor {
        private final Set<VmId> vms = new TreeSet<>();

        @Override
        public Set<VmId> running() {
            return vms;
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            vms.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            vms.remove(vm);
        }
    }

    private static void assertCaught(
            String words, BiConsumer<TestHost, Member.Builder> stack, Consumer<TestPool> test) {
        try (TestPool pool = TestPool.of(3).eachHost(stack)) {
            String message =
                    assertThrows(AssertionError.class, () -> test.accept(pool)).getMessage();
            assertTrue(message.lines().findFirst().orElseThrow().contains(words), message);
        }
    }

    @Test
    void shouldFailOverThroughTheApplicationsHypervisorAndTellItsListener() {
        List<PoolEvent> events = new ArrayList<>();
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost((host, member) -> member.vms(new Adapter(host), 8192)
                    .customize(agent -> HostBuilder.of(agent).observer(events::add)));
            UUID vm = pool.startVm("db1", "h3");
            assertEquals(Set.of(vm), pool.host("h3").runningVms());
            pool.play("power-off h3").runUntil(() -> pool.hostOf(vm).isPresent());
            assertNotEquals("h3", pool.hostOf(vm).orElseThrow().name());
            assertFalse(pool.host("h3").isRunning());
        }
        assertEquals(
                2,
                events.stream().filter(PoolEvent.HostRemoved.class::isInstance).count());
    }

    @Test
    void shouldCatchAHypervisorThatHidesAVm() {
        assertCaught(
                "the hypervisor of h3 does not list VM db1",
                (host, member) -> member.vms(
                        new Adapter(host) {
                            @Override
                            public Set<VmId> running() {
                                return Set.of();
                            }
                        },
                        8192),
                pool -> {
                    pool.startVm("db1", "h3");
                    pool.run(Duration.ofMinutes(3));
                });
    }

    @Test
    void shouldCatchAHypervisorWhoseStopDoesNothing() {
        assertCaught(
                "has returned from the stop of VM db1, which is running there",
                (host, member) -> member.vms(
                        new Adapter(host) {
                            @Override
                            public void stop(VmId vm, Permit permit) {}
                        },
                        8192),
                pool -> {
                    pool.startVm("db1", "h3");
                    pool.play("move-vm 1 h1").run(Duration.ofMinutes(1));
                });
    }

    @Test
    void shouldCatchAPolicyThatNeverFences() {
        assertCaught(
                "both stay online although nothing passes between them",
                (host, member) -> member.fencingPolicy(facts -> FencingPolicy.Decision.SURVIVE_BY_RULE1),
                pool -> pool.play("split h3").run(Duration.ofMinutes(2)));
    }

    @Test
    void shouldCatchAPolicyThatAlwaysFences() {
        assertCaught(
                "resets itself for 'power-off h3",
                (host, member) -> member.fencingPolicy(facts -> FencingPolicy.Decision.FENCE_SELF),
                pool -> pool.play("power-off h3").run(Duration.ofMinutes(1)));
    }

    @Test
    void shouldCatchAPlannerThatARealHostWouldWorkAround() {
        assertCaught(
                "The application's planner", (host, member) -> member.planner((pool, lost) -> null), TestPool::start);
    }

    @Test
    void shouldNotSwallowAFailedAssertionInTheListener() {
        assertCaught(
                "no host may be removed",
                (host, member) -> member.customize(agent -> HostBuilder.of(agent)
                        .observer(event ->
                                assertFalse(event instanceof PoolEvent.HostRemoved, "no host may be removed"))),
                pool -> pool.play("power-off h3").run(Duration.ofMinutes(1)));
    }

    @Test
    void shouldRunOrdersReadinessChecksAndChangesOfTheMemberInVirtualTime() {
        List<String> checked = new ArrayList<>();
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost((host, member) ->
                    member.customize(agent -> agent.readiness(vm -> checked.add(vm.name()), Duration.ofSeconds(2))));
            UUID vm = pool.startVm("db1", "h3");
            Member member = pool.member("h1");
            CommandResult moved = pool.await(
                    member.operations().migrate(vm, pool.host("h2").id()).done());
            assertEquals(CommandResult.Status.DONE, moved.status(), moved::toString);
            assertTrue(checked.contains("db1"));

            pool.await(member.change(config -> config.withTimings(TimingPresets.from(Duration.ofSeconds(12)))));
            pool.play("30 expect-online all", "30 expect-died none", "30 expect-vm 1 h2");
            assertEquals(member, pool.member("h1"));
        }
    }

    @Test
    void shouldKeepAMemberThatHasLeftOutUntilItIsStartedAgain() {
        try (TestPool pool = TestPool.of(3)) {
            pool.member("h3").close();
            pool.play("30 expect-online 110", "30 expect-died none");
            assertThrows(IllegalStateException.class, () -> pool.member("h3"));
            pool.play("power-on h3", "20 expect-online all");
        }
    }

    @Test
    void shouldKeepTheVmsWhenTheProcessRestarts() {
        try (TestPool pool = TestPool.of(3)) {
            pool.startVm("db1", "h3");
            Member before = pool.member("h3");
            pool.play("restart-agent h3 for 0.5", "30 expect-died none", "30 expect-starts 1 1");
            assertNotEquals(before, pool.member("h3"));
        }
    }

    @Test
    void shouldExplainMistakesInTheTestItself() {
        try (TestPool pool = TestPool.of(2)) {
            assertTrue(assertThrows(LivesetException.class, () -> pool.play("power-of h2"))
                    .getMessage()
                    .contains("write power-off"));
            assertThrows(IllegalArgumentException.class, () -> pool.host("h9"));
            assertThrows(IllegalStateException.class, () -> pool.eachHost((host, member) -> {}));
            assertTrue(assertThrows(AssertionError.class, () -> pool.runUntil(() -> false, Duration.ofSeconds(2)))
                    .getMessage()
                    .startsWith("After 2.0 s of virtual time, the condition does not hold."));
            pool.every(Duration.ofSeconds(1), () -> pool.run(Duration.ofSeconds(1)));
            assertThrows(IllegalStateException.class, () -> pool.run(Duration.ofSeconds(2)));
        }
    }

    @Test
    @Tag("slow")
    void shouldPassRandomSchedulesWithCorrectHypervisors() {
        TestPool.randomSchedules(3, 6, pool -> pool.startVm("db1", "h1"));
        TestPool.randomSchedules(
                2,
                3,
                pool -> pool.eachHost((host, member) -> member.vms(new InMemory(), 8192))
                        .startVm("db1", "h1"));
    }

    @Test
    @Tag("slow")
    void shouldNameASeedThatRepeatsTheFailure() {
        Consumer<TestPool> neverFences = pool -> pool.eachHost(
                        (host, member) -> member.fencingPolicy(facts -> FencingPolicy.Decision.SURVIVE_BY_RULE1))
                .startVm("db1", "h1");
        String found = assertThrows(AssertionError.class, () -> TestPool.randomSchedules(3, 100, neverFences))
                .getMessage();
        long seed = Long.parseLong(found.split(" ", 3)[1]);
        assertEquals(
                found,
                assertThrows(AssertionError.class, () -> TestPool.randomSchedule(3, seed, neverFences))
                        .getMessage());
    }
}
