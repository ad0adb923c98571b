package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.member.HostView;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Labels, required labels and countable resources, as a client uses them. */
@Tag("slow")
class LabelsTest {
    private static final Map<String, String> AWKWARD =
            Map.of("id", "007", "note", " a b,c=d name=x\t%s 100%\n\\ \"Süd\" +1 ", "ssd", "", "none", "none");

    private TestPool pool = TestPool.of(3).migrateLive(Duration.ofSeconds(1));
    private int vms;

    @AfterEach
    void close() {
        pool.close();
    }

    private PoolOperations operations() {
        return pool.client().operations();
    }

    private PoolView view() {
        return pool.await(pool.client().view());
    }

    private void done(CompletableFuture<CommandResult> command) {
        pool.await(command).orThrow();
    }

    private void assertRefused(String words, CompletableFuture<CommandResult> command) {
        CommandResult result = pool.await(command);
        assertEquals(CommandResult.Status.REFUSED, result.status(), result::toString);
        assertTrue(result.sentence().contains(words), result::toString);
    }

    private VmSpec spec(UnaryOperator<VmSpec.Builder> settings) {
        vms++;
        return settings.apply(VmSpec.builder(new UUID(9, vms), "vm" + vms).memoryMib(64))
                .build();
    }

    private UUID run(UnaryOperator<VmSpec.Builder> settings) {
        VmSpec spec = spec(settings);
        done(operations().protect(spec));
        done(operations().start(spec.vm().uuid()).done());
        return spec.vm().uuid();
    }

    private UUID host(String name) {
        return pool.host(name).id();
    }

    private String hostOf(UUID vm) {
        return pool.hostOf(vm).map(TestHost::name).orElse("");
    }

    private void giveEachHost(String resource, long amount) {
        pool.hosts().forEach(host -> done(operations().setHostResource(host.id(), resource, amount)));
    }

    @Test
    void shouldPassLabelsOnAsTheyWereGiven() {
        List<Map<String, String>> started = new ArrayList<>();
        Set<Map<String, String>> planned = new HashSet<>();
        pool.eachHost((host, member) -> member.planner(recording(planned))
                        .vms(
                                new ForwardingHypervisor(host.hypervisor()) {
                                    @Override
                                    public void start(VmRecord vm, Permit permit) throws Exception {
                                        started.add(vm.labels());
                                        super.start(vm, permit);
                                    }
                                },
                                4096))
                .start();
        done(operations().labelHost(host("h2"), "zone", "b 2"));
        VmSpec spec = spec(vm -> vm.labels(AWKWARD));
        UUID vm = spec.vm().uuid();
        // h3 is not the master, so the command crosses the network.
        done(pool.member("h3").operations().protect(spec));
        pool.runUntil(() -> pool.hostOf(vm).isPresent());
        run(other -> other.label("id", "7"));

        assertEquals(AWKWARD, started.get(0));
        assertTrue(planned.containsAll(List.of(AWKWARD, Map.of("zone", "b 2"))), planned::toString);
        assertEquals(spec, view().vm(vm).orElseThrow().spec());
        assertEquals(
                List.of(vm),
                view().vms(Map.of("id", "007")).stream().map(VmView::id).toList());
        assertEquals(
                List.of("h2"),
                view().hosts(Map.of("zone", "b 2")).stream().map(HostView::name).toList());

        pool.play("0 power-off h1");
        pool.runUntil(() -> !pool.member("h2").live().contains(host("h1")));
        assertEquals(AWKWARD, view().vm(vm).orElseThrow().labels());
    }

    private static FailoverPlanner recording(Set<Map<String, String>> seen) {
        return new FailoverPlanner() {
            @Override
            public FailoverPlan plan(PlannerPool asked, BitSet lostHosts) {
                for (int vm = 0; vm < asked.vmCount(); vm++) {
                    seen.add(asked.vm(vm).labels());
                }
                seen.add(asked.host(1).labels());
                return new SearchingPlanner().plan(asked, lostHosts);
            }

            @Override
            public FailoverPromise maxHostFailuresToTolerate(PlannerPool asked) {
                return new SearchingPlanner().maxHostFailuresToTolerate(asked);
            }
        };
    }

    @Test
    void shouldKeepConcurrentChangesOfOtherLabels() {
        pool.start();
        UUID vm = run(spec -> spec.label("a", "1").label("b", "2"));

        CompletableFuture<CommandResult> one = pool.member("h2").operations().update(vm, it -> it.label("c", "3"));
        CompletableFuture<CommandResult> two = operations().update(vm, it -> it.label("a", null));
        done(pool.member("h3").operations().setVm(vm, Map.of("labels", "+d=4", "order", "2")));
        done(one);
        done(two);
        assertEquals(
                Map.of("b", "2", "c", "3", "d", "4"),
                view().vm(vm).orElseThrow().labels());

        assertRefused("at most 320 bytes", operations().setVm(vm, Map.of("labels", "+e=" + "x".repeat(310))));
        done(operations().update(vm, it -> it.labels(Map.of("e", "5"))));
        assertEquals(Map.of("e", "5"), view().vm(vm).orElseThrow().labels());
        done(operations().setVm(vm, Map.of("labels", "none")));
        assertEquals(2, view().vm(vm).orElseThrow().order());
        assertEquals(Map.of(), view().vm(vm).orElseThrow().settings());
    }

    @Test
    void shouldRestoreAnExport() {
        pool.start();
        giveEachHost("cpus", 8);
        done(operations().labelHost(host("h2"), "gpu", "a100"));
        UUID vm = run(spec -> spec.labels(AWKWARD).require("gpu", "a100").resource("cpus", 2));
        String export = pool.await(operations().export());
        pool.close();

        pool = TestPool.of(3).start();
        done(operations().labelHost(host("h1"), "gpu", "a100"));
        done(operations().restore(export.lines().toList()));
        pool.runUntil(() -> pool.hostOf(vm).isPresent());

        assertEquals("h2", hostOf(vm));
        assertEquals(export, pool.await(operations().export()));
    }

    @Test
    void shouldRunAVmOnlyOnHostsWithItsLabelAndCountOnANewOne() {
        pool.spareMachines(1).start();
        done(operations().labelHost(host("h2"), "gpu", "a100"));
        done(operations().labelHost(host("h3"), "gpu", "t4"));
        UUID vm = run(spec -> spec.require("gpu", "a100"));
        pool.run(Duration.ofSeconds(30));

        assertEquals("h2", hostOf(vm));
        assertEquals(
                List.of(),
                view().problems().stream().filter(one -> one.vm().isPresent()).toList());
        assertRefused("lacks a label", operations().migrate(vm, host("h3")).written());
        assertRefused("labels that it requires", operations().beginMaintenance(host("h2")));

        done(operations().labelHost(host("h3"), "gpu", "a100"));
        pool.play("0 power-off h2");
        pool.runUntil(() -> hostOf(vm).equals("h3"));
    }

    @Test
    void shouldMoveNothingWhenALabelChanges() {
        pool.start();
        done(operations().setPool("rebalance", "auto"));
        done(operations().labelHost(host("h2"), "gpu", "a100"));
        UUID vm = run(spec -> spec.require("gpu", "a100"));

        done(operations().labelHost(host("h3"), "gpu", "a100"));
        done(operations().labelHost(host("h2"), "gpu", null));
        pool.run(Duration.ofMinutes(8));

        assertEquals("h2", hostOf(vm));
        assertEquals(1, pool.bootsOf(vm));
        done(operations().rebalance(pool.await(operations().planRebalance())));
        assertEquals("h3", hostOf(vm));
    }

    @Test
    void shouldRestartALostVmOnceAHostGetsItsLabel() {
        pool.start();
        done(operations().labelHost(host("h2"), "gpu", "a100"));
        UUID vm = run(spec -> spec.require("gpu", "a100"));
        pool.play("0 power-off h2").run(Duration.ofMinutes(1));
        done(operations().labelHost(host("h2"), "gpu", null));

        Problem why = view().vm(vm).orElseThrow().whyNotRunning().orElseThrow();
        assertTrue(why.message().contains("no host has the labels that it requires, gpu=a100"), why::toString);
        done(operations().labelHost(host("h1"), "gpu", "a100"));
        pool.runUntil(() -> hostOf(vm).equals("h1"), Duration.ofSeconds(30));
    }

    @Test
    void shouldCountResourcesInStartsMovesAndTheGuarantee() {
        pool.start();
        giveEachHost("cpus", 4);
        done(operations().tolerate(1));
        done(operations().admissionControl(true));
        UUID first = run(spec -> spec.resource("cpus", 3));
        assertEquals(2, view().failuresTolerated().orElseThrow());
        UUID second = run(spec -> spec.resource("cpus", 3));

        assertNotEquals(hostOf(first), hostOf(second));
        assertEquals(1, view().failuresTolerated().orElseThrow());
        assertEquals(
                Map.of("cpus", 3L), view().host(hostOf(first)).orElseThrow().usedResources());
        assertRefused(
                "lacks 2 cpus",
                operations().migrate(first, host(hostOf(second))).written());
        assertEquals(
                Reason.BREAKS_FAILOVER_PLAN,
                pool.await(operations().protect(spec(vm -> vm.resource("cpus", 3))))
                        .reason());
        assertEquals(
                Reason.NO_ROOM,
                pool.await(operations().protect(spec(vm -> vm.resource("gpu", 1))))
                        .reason());
        run(spec -> spec);

        String taken = hostOf(second);
        String lost = hostOf(first);
        pool.play("0 power-off " + lost);
        pool.runUntil(() -> !Set.of("", lost).contains(hostOf(first)));
        assertNotEquals(taken, hostOf(first));
    }

    @Test
    void shouldAdviseLabelsWhereLabelsAreMissing() {
        pool.start();
        done(operations().admissionControl(true));
        VmSpec spec = spec(vm -> vm.require("zone", "b"));

        assertRefused("zone=b. Give a host these labels", operations().protect(spec));
        done(operations().labelHost(host("h2"), "zone", "b"));
        UUID vm = run(same -> same.require("zone", "b"));

        done(operations().labelHost(host("h2"), "zone", null));
        assertRefused("required labels", operations().restart(vm).written());
    }

    @Test
    void shouldAdviseTheResourceThatIsShort() {
        pool.start();
        done(operations().tolerate(1));
        done(operations().admissionControl(true));

        assertRefused(
                "lacks 3 cpus. Stop other VMs that use cpus, declare more",
                operations().protect(spec(vm -> vm.resource("cpus", 3))));
        giveEachHost("cpus", 4);
        run(vm -> vm.resource("cpus", 3));
        run(vm -> vm.resource("cpus", 3));

        assertRefused(", for lack of cpus.", operations().protect(spec(vm -> vm.resource("cpus", 3))));
        assertRefused(
                "of memory. Stop other VMs, add a host,", operations().protect(spec(vm -> vm.memoryMib(1 << 24))));
    }

    @Test
    void shouldPassOverAPreferredHostThatLacksAResource() {
        pool.start();
        giveEachHost("gpu", 1);
        UUID first = run(spec -> spec.resource("gpu", 1));
        UUID second = new UUID(9, 99);

        done(operations().add(second, "second", 64, Map.of("resources", "gpu=1")));
        done(operations().start(second, host(hostOf(first))).done());

        assertNotEquals(hostOf(first), hostOf(second));
    }

    @Test
    void shouldEmptyAHostOnlyIfTheOthersHaveTheResources() {
        pool.start();
        giveEachHost("gpu", 1);
        List<UUID> all = List.of(
                run(vm -> vm.resource("gpu", 1)), run(vm -> vm.resource("gpu", 1)), run(vm -> vm.resource("gpu", 1)));
        UUID leaver =
                all.stream().filter(vm -> hostOf(vm).equals("h3")).findFirst().orElseThrow();

        assertRefused(
                "lacks 1 gpu", operations().beginMaintenance(host("h3"), MaintenanceOptions.NONE.withAnyway(true)));
        assertEquals(List.of(), pool.await(operations().planRebalance()).moves());

        done(operations().setHostResource(host("h2"), "gpu", 2));
        done(operations().beginMaintenance(host("h3"), MaintenanceOptions.NONE.withAnyway(true)));
        done(operations().awaitMaintenance(host("h3")));
        assertEquals("h2", hostOf(leaver));
    }

    @Test
    void shouldFreeNoResourceOfARunningVmForLackOfRoomInItsList() {
        pool.start();
        String present = "a".repeat(40);
        Map<String, String> other = Map.of("resources", "b".repeat(40) + "=1");
        giveEachHost(present, 1);
        UUID vm = run(spec -> spec.resource(present, 1));

        assertRefused("Stop the VM first", operations().setVm(vm, other));
        done(operations().stop(vm).done());
        done(operations().setVm(vm, other));
    }

    @Test
    void shouldGiveANewHostNoLabelOfTheOneThatWasRemoved() {
        pool.spareMachines(1).start();
        done(operations().labelHost(host("h3"), "gpu", "a100"));
        UUID vm = run(spec -> spec.require("gpu", "a100"));
        pool.play("0 power-off h3").run(Duration.ofSeconds(40));
        pool.await(pool.member("h1").eject(host("h3")));
        TestHost added = pool.newMachine();
        pool.await(pool.member("h1").admit(added.id(), added.name()));
        pool.play("0 power-on " + added.name()).run(Duration.ofSeconds(30));
        assertEquals("", hostOf(vm));

        done(pool.member("h1").operations().labelHost(added.id(), "gpu", "a100"));
        pool.runUntil(() -> hostOf(vm).equals(added.name()), Duration.ofSeconds(30));
    }

    @Test
    void shouldCountAtMostSixteenResources() {
        pool.start();
        for (int number = 0; number < 16; number++) {
            done(operations().add(new UUID(8, number), "r" + number, 64, Map.of("resources", "r" + number + "=1")));
        }

        assertRefused("at most 16", operations().setHostResource(host("h1"), "one-more", 1));
        done(operations().setHostResource(host("h1"), "r3", 1));
    }

    @Test
    void shouldHoldAsManyVmsWithFullLabelsAsItWasFormattedForAndStillKeepItsNotes() {
        pool.roomFor(40).start();
        done(operations().returnVms(true));
        List<UUID> all = new ArrayList<>();
        for (int number = 0; number < 40; number++) {
            all.add(run(vm -> vm.label("a", "ü".repeat(159))));
        }
        assertRefused("all are taken", operations().protect(spec(vm -> vm)));
        Set<UUID> onH3 = pool.host("h3").runningVms();

        done(operations().beginMaintenance(host("h3"), MaintenanceOptions.NONE.withAnyway(true)));
        done(operations().awaitMaintenance(host("h3")));
        pool.play("0 restart-agent h1 for 0.5").run(Duration.ofSeconds(20));
        done(operations().endMaintenance(host("h3")));
        pool.runUntil(() -> pool.host("h3").runningVms().equals(onH3), Duration.ofMinutes(5));
        done(operations().forceStop(all.get(0)).done());
    }

    private void useStatefileOfLastRelease() {
        pool.close();
        pool = TestPool.of(SimPools.fast(3), SimSettings.calm(), 1).migrateLive(Duration.ofSeconds(1));
    }

    @Test
    void shouldKeepRoomForNotesOnAnUpgradedStatefileAndGainRoomByAMove() {
        useStatefileOfLastRelease();
        pool.start();
        UUID first = run(vm -> vm.label("a", "x".repeat(300)));
        VmSpec next;
        CommandResult result;
        do {
            next = spec(vm -> vm.label("a", "x".repeat(300)));
            result = pool.await(operations().protect(next));
        } while (result.status() == CommandResult.Status.DONE);

        assertEquals(Reason.NO_ROOM, result.reason());
        assertTrue(result.sentence().contains("move the pool"), result::toString);
        done(operations().forceStop(first).done());
        done(operations().setHost(host("h1"), Map.of("cordoned", "yes", "rack", "r".repeat(20))));
        done(operations().update(first, vm -> vm.label("a", "shorter")));
    }

    @Test
    void shouldUseAllRoomOfAnUpgradedStatefileWithoutLabels() {
        useStatefileOfLastRelease();
        pool.start();
        List<VmSpec> all =
                Stream.generate(() -> spec(vm -> vm)).limit(SimPool.MAX_VMS).toList();
        all.stream().map(operations()::protect).toList().forEach(this::done);
        UUID first = all.get(0).vm().uuid();
        done(operations().start(first).done());

        assertRefused("move the pool", operations().labelHost(host("h1"), "a", "1"));
        done(operations().setHost(host("h1"), Map.of("rack", "a")));
        done(operations().setVm(first, Map.of("prefer", "h2", "memory", "32")));
        done(operations().forceStop(first).done());
        done(operations().start(first, host("h3")).done());
        pool.play("0 power-off h3");
        pool.runUntil(() -> all.stream()
                .noneMatch(vm -> Set.of("", "h3").contains(hostOf(vm.vm().uuid()))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepAHostOfTheLastReleaseOutOfAPoolThatItCannotRead(boolean hasOldStatefile) {
        if (hasOldStatefile) {
            useStatefileOfLastRelease();
        }
        pool.start();
        UUID vm = run(spec -> hasOldStatefile ? spec.label("a", "1") : spec);
        pool.play("0 power-off h3").run(Duration.ofSeconds(30));
        pool.world().host(2).givenConfig().installLastRelease(1);
        pool.play("0 power-on h3");
        pool.run(Duration.ofSeconds(15));

        List<Problem> problems = pool.await(pool.member("h1").view()).problems();
        assertTrue(
                problems.stream().anyMatch(one -> one.code() == Problem.Code.HOST_RELEASE_TOO_OLD), problems::toString);
        assertEquals(
                Set.of(host("h1"), host("h2")), Set.copyOf(pool.member("h1").live()));
        done(pool.member("h1").operations().restart(vm).done());

        pool.play("0 power-off h3").run(Duration.ofSeconds(5));
        pool.world().host(2).givenConfig().installLastRelease(-1);
        pool.play("0 power-on h3");
        pool.runUntil(() -> pool.member("h1").live().contains(host("h3")));
    }

    @Test
    void shouldRefuseLabelsAndResourcesUntilNoHostRunsTheLastRelease() {
        useStatefileOfLastRelease();
        pool.world().host(2).givenConfig().installLastRelease(1);
        pool.start();

        assertRefused("Host h3 last ran a release before 0.9.0", operations().labelHost(host("h1"), "a", "1"));
        assertRefused("Host h3", operations().setHostResource(host("h1"), "cpus", 1));
        assertRefused("Host h3", operations().protect(spec(vm -> vm.label("a", "1"))));
        run(vm -> vm);
        done(operations().setHost(host("h1"), Map.of("rack", "a", "labels", "none")));

        pool.world().host(2).givenConfig().installLastRelease(-1);
        pool.play("0 restart-agent h3 for 0.5").run(Duration.ofSeconds(10));
        run(vm -> vm.label("a", "1"));
    }
}
