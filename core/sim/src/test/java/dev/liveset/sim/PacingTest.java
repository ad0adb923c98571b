package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.VmState;
import dev.liveset.sim.world.SimPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pool orders a few moves at a time, and no restart waits behind planned work. */
@Tag("slow")
class PacingTest {
    private final List<UUID> vms = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void shouldLeaveTheVmsThatHaveNotBegunWhenAMaintenanceIsCancelled(int atOnce) {
        try (TestPool pool = pool(6, 20)) {
            assertDone(pool, operations(pool).setPool("moves-at-once", Integer.toString(atOnce)));
            var unused = operations(pool).beginMaintenance(pool.host("h2").id());
            pass(pool, 10);

            assertDone(pool, operations(pool).endMaintenance(pool.host("h2").id()));
            pass(pool, 60);

            assertEquals(6 - atOnce, pool.host("h2").runningVms().size());
        }
    }

    @Test
    void shouldGoOnWithALongMaintenanceWhileVmsLeave() {
        try (TestPool pool = pool(18, 110)) {
            CompletableFuture<Set<VmId>> drained =
                    pool.member("h3").enterMaintenance(pool.host("h2").id());

            pool.runUntil(drained::isDone, Duration.ofSeconds(9 * 115));

            assertEquals(Set.of(), pool.await(drained));
            assertEquals(18, count(pool, "moves VM"));
        }
    }

    @Test
    void shouldShutDownTheVmsThatARebootHasNoTimeToMigrate() {
        try (TestPool pool = pool(18, 110)) {
            CompletableFuture<?> left = pool.member("h2").leaveForReboot();

            pool.runUntil(left::isDone, Duration.ofMinutes(12));

            assertEquals(12, count(pool, "moves VM"));
            assertEquals(Set.of(), pool.host("h2").runningVms());
            pool.runUntil(() -> vms.stream().allMatch(vm -> pool.hostOf(vm).isPresent()));
        }
    }

    @Test
    void shouldMoveTheOtherVmsIfTwoCannotBeStopped() {
        try (TestPool pool = TestPool.of(2)) {
            pool.eachHost((host, member) -> member.vms(new Stubborn(host.hypervisor(), vms), TestPool.HOST_MEMORY_MIB));
            vms.addAll(List.of(pool.startVm("a", "h2"), pool.startVm("b", "h2")));
            UUID sound = pool.startVm("c", "h2");

            assertDone(
                    pool,
                    pool.member("h1")
                            .operations()
                            .beginMaintenance(pool.host("h2").id()));
            pass(pool, 130);

            assertEquals(Set.of(sound), pool.host("h1").runningVms());
        }
    }

    private record Stubborn(Hypervisor behind, List<UUID> unstoppable) implements Hypervisor {
        @Override
        public Set<VmId> running() throws Exception {
            return behind.running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            behind.start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            if (unstoppable.stream().map(VmId::of).anyMatch(vm::equals)) {
                throw new IOException("the domain is busy");
            }
            behind.stop(vm, permit);
        }
    }

    @Test
    void shouldBlameTheSuspendedDestinationOfAMoveAndGoOnWhenItIsBack() {
        try (TestPool pool = pool(1, 60)) {
            assertDone(pool, operations(pool).cordon(pool.host("h1").id()));
            var drained = pool.member("h1").enterMaintenance(pool.host("h2").id());
            pass(pool, 3);
            pool.await(pool.member("h3").suspend());
            pass(pool, 60);

            String problems = pool.await(pool.member("h1").view()).problems().toString();
            assertTrue(problems.contains("may have migrated to h3"), problems);
            assertEquals(Set.of(), pool.play("power-on h3").await(drained));
        }
    }

    @Test
    void shouldKeepThePaceUnderANewMaster() {
        try (TestPool pool = pool(6, 80)) {
            assertDone(pool, operations(pool).cordon(pool.host("h1").id()));
            var unused = operations(pool).beginMaintenance(pool.host("h2").id());
            pass(pool, 5);

            pass(pool.play("lose-host h1"), 60);
            assertEquals(2, count(pool, "moves VM"));

            pool.runUntil(() -> pool.host("h3").runningVms().size() == 6);
        }
    }

    @Test
    void shouldRestartAVmThatCrashesWhileItWaitsForItsTurn() {
        try (TestPool pool = pool(4, 100)) {
            var unused = operations(pool).beginMaintenance(pool.host("h2").id());
            pass(pool, 20);

            assertTrue(pool.world().host(1).hypervisor().end(VmId.of(vms.get(3)), VmState.FAILED));

            pool.runUntil(() -> pool.hostOf(vms.get(3)).isPresent(), Duration.ofSeconds(20));
        }
    }

    @Test
    void shouldRestartADeadHostsVmBeforeAnySlowShutdownHasEnded() {
        try (TestPool pool = pool(20, 0)) {
            UUID lost = pool.startVm("db", "h1");
            assertDone(pool, operations(pool).cordon(pool.host("h3").id()));
            pool.play("slow-calls h2 for 15");
            vms.forEach(operations(pool)::stop);
            pass(pool, 15);

            pass(pool.play("lose-host h1"), 35);

            assertEquals("h2", pool.hostOf(lost).orElseThrow().name());
            assertEquals(21, pool.host("h2").runningVms().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lose-host h1", "lose-host h3", "cut-network h3"})
    void shouldRestartALostHostsVmAheadOfAnOperatorsStarts(String fault) {
        try (TestPool pool = pool(0, 0)) {
            UUID lost = pool.startVm("db", fault.substring(fault.indexOf(' ') + 1));
            assertDone(pool, operations(pool).cordon(pool.host("h1").id()));
            assertDone(pool, operations(pool).cordon(pool.host("h3").id()));
            pool.play("call-time 10000");
            IntStream.range(0, 80)
                    .mapToObj(vm -> VmSpec.builder(new UUID(7, vm), "batch" + vm)
                            .memoryMib(64)
                            .build())
                    .map(pool.member("h1").operations()::protect)
                    .toList()
                    .forEach(command -> assertDone(pool, command));

            pass(pool.play(fault), 45);

            assertTrue(pool.host("h2").runningVms().contains(lost));
            assertTrue(pool.host("h2").runningVms().size() < 80);
        }
    }

    @Test
    void shouldNotCountTheTimeInTheQueueAgainstACall() {
        try (TestPool pool = pool(30, 0)) {
            pool.play("slow-calls h2 for 400");

            vms.forEach(operations(pool)::stop);
            pass(pool, 380);

            assertEquals(0, pool.host("h2").runningVms().size());
            assertEquals(0, count(pool, "could not be stopped"));
        }
    }

    @Test
    void shouldRestoreTheSettingFromAnExportAndRefuseOtherNumbers() {
        try (TestPool pool = pool(1, 0)) {
            assertDone(pool, operations(pool).setPool("moves-at-once", "5"));
            String export = pool.await(operations(pool).export());
            assertDone(pool, operations(pool).setPool("moves-at-once", "none"));
            assertTrue(pool.await(operations(pool).export()).contains("pool moves-at-once=2"));

            assertDone(pool, operations(pool).restore(export.lines().toList()));

            assertTrue(pool.await(operations(pool).export()).contains("pool moves-at-once=5"));
            String refusal = assertThrows(
                            LivesetException.class, () -> operations(pool).setPool("moves-at-once", "0"))
                    .getMessage();
            assertTrue(refusal.contains("from 1 to 8"), refusal);
        }
    }

    /** Returns a pool whose master is h1, with this many VMs on h2. Each call has two minutes. The time is for two migrations at once. */
    private TestPool pool(int count, int migrationSeconds) {
        TestPool pool = TestPool.of(
                SimPools.withTimings(3, TimingPresets.balanced()),
                SimSettings.builder()
                        .calls(Duration.ofMillis(200), Duration.ofMinutes(2))
                        .build());
        SimPool world = pool.world();
        pool.eachHost((host, member) -> member.vms(
                world.births().hypervisorOf(world.host(pool.hosts().indexOf(host))), TestPool.HOST_MEMORY_MIB));
        for (int vm = 1; vm <= count; vm++) {
            vms.add(pool.startVm("vm" + vm, "h2"));
        }
        world.host(1)
                .hypervisor()
                .slowDownMigrations(Duration.ofSeconds(migrationSeconds).toNanos() / 2);
        return pool;
    }

    private static PoolOperations operations(TestPool pool) {
        return pool.member("h3").operations();
    }

    private static void assertDone(TestPool pool, CompletableFuture<CommandResult> command) {
        CommandResult result = pool.await(command);
        assertEquals(CommandResult.Status.DONE, result.status(), result::sentence);
    }

    private static void pass(TestPool pool, int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private static long count(TestPool pool, String words) {
        return pool.log().stream().filter(line -> line.contains(words)).count();
    }
}
