package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.Scheduler;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an application calls on its {@link Member}, in virtual time and under the simulator's checkers. */
class MemberApiTest {
    private final TestPool pool = TestPool.of(3);
    private final List<Fate> losses = new ArrayList<>();

    @AfterEach
    void close() {
        pool.close();
    }

    private void done(CompletableFuture<CommandResult> command) {
        CommandResult result = pool.await(command);
        assertEquals(CommandResult.Status.DONE, result.status(), result::sentence);
    }

    private String failure(CompletableFuture<?> future) {
        Throwable cause = assertThrows(CompletionException.class, () -> pool.await(future))
                .getCause();
        return assertInstanceOf(LivesetException.class, cause).getMessage();
    }

    private UUID id(String host) {
        return pool.host(host).id();
    }

    private void useScheduler() {
        pool.eachHost((host, member) -> member.scheduler(new Scheduler() {
            @Override
            public void restartVmsOf(Fate fenced) {
                losses.add(fenced);
            }

            @Override
            public boolean hasVmsHere() {
                return !host.runningVms().isEmpty();
            }
        }));
    }

    @Test
    void shouldEditOnlyTheNamedSettingAndRemoveOnlyAStoppedVm() {
        VmId vm = VmId.of(pool.startVm("db1", "h2"));
        Member member = pool.member("h1");
        PoolOperations operations = member.operations();
        done(operations.update(vm.uuid(), values -> values.order(7)));
        pool.run(Duration.ofSeconds(5));
        VmSpec edited =
                VmSpec.of(MemberAccess.of(member).host().status().table().find(vm), member.config());
        assertEquals(List.of("db1", 1024L, 7), List.of(edited.name(), edited.memoryMib(), edited.order()));

        assertEquals(
                CommandResult.Status.REFUSED,
                pool.await(operations.remove(vm.uuid())).status());
        done(operations.stop(vm.uuid()).done());
        done(operations.remove(vm.uuid()));
        pool.run(Duration.ofSeconds(5));
        assertNull(MemberAccess.of(member).host().status().table().find(vm));
    }

    @Test
    void shouldStopAllVmsAndStartThemAgain() {
        UUID vm = pool.startVm("db1", "h2");
        done(pool.member("h3").operations().poolOff());
        pool.runUntil(() -> pool.hostOf(vm).isEmpty()).play("30 expect-no-vm 1");
        done(pool.member("h1").operations().poolOn());
        pool.runUntil(() -> pool.hostOf(vm).isPresent()).play("expect-starts 1 2");
    }

    @Test
    void shouldReturnFromMaintenanceInTheSameProcess() {
        UUID vm = pool.startVm("db1", "h3");
        Member third = pool.member("h3");
        done(pool.member("h1").operations().beginMaintenance(id("h3")));
        pool.play("120 expect-online 110", "120 expect-vm-among 1 110");
        assertTrue(third.problem().orElseThrow().contains("maintenance"), third.problem()::toString);

        done(pool.member("h1").operations().endMaintenance(id("h3")));
        pool.runUntil(() -> third.live().size() == 3).play("expect-died none");
        assertTrue(pool.hostOf(vm).isPresent());
    }

    @Test
    void shouldEndWhenItsHostLeavesForAReboot() {
        pool.startVm("db1", "h3");
        Member third = pool.member("h3");
        pool.await(pool.member("h1").leaveForReboot(id("h3")));
        pool.await(third.ended());
        pool.play("30 expect-online 110", "30 expect-vm-among 1 110", "30 expect-died none");
    }

    @Test
    void shouldLetTheMachineBeResetWhenNoProcessTakesOverItsVms() {
        pool.allowExtraResets(); // No fault causes this reset.
        UUID vm = pool.startVm("db1", "h3");
        assertTrue(failure(pool.member("h3").leave()).contains("VMs may be running"));
        pool.await(pool.member("h3").handOver());
        assertEquals(Optional.of(pool.host("h3")), pool.hostOf(vm));
        pool.play("60 expect-died 001", "60 expect-starts 1 2");
    }

    @Test
    void shouldRestartTheVmsOfAnUnarmedHostOnlyAfterAConfirmation() {
        UUID vm = pool.startVm("db1", "h3");
        pool.play("disarm h3", "5 power-off h3", "90 expect-no-vm 1");
        Member member = pool.member("h1");
        assertEquals(Fate.Kind.SILENT_BUT_UNARMED, member.fate(id("h3")).kind());
        assertTrue(
                pool.await(member.view()).vm(vm).orElseThrow().whyNotRunning().isPresent());
        done(member.operations().confirmOff(id("h3")));
        pool.runUntil(() -> pool.hostOf(vm).isPresent());
    }

    @Test
    void shouldKeepTheWatchdogArmedWhileTheSchedulerHasVmsHere() throws IOException {
        useScheduler();
        UUID vm = pool.startVm("db1", "h3");
        assertTrue(failure(pool.member("h3").leave()).contains("VMs may be running"));
        pool.host("h3").stopVm(vm);
        pool.await(pool.member("h3").leave());
        pool.play("30 expect-died none");
        assertEquals(Fate.Kind.LEFT, pool.member("h1").fate(id("h3")).kind());
        assertEquals(List.of(), losses);
    }

    @Test
    void shouldRememberAFencedIncarnationThroughChangesOfThePool() {
        useScheduler();
        Member member = pool.member("h1");
        Fate alive = member.fate(id("h3"));
        assertEquals(Fate.Kind.ALIVE, alive.kind());
        assertTrue(failure(member.eject(id("h3"))).contains("is in the pool"));

        pool.play("power-off h3").runUntil(() -> !losses.isEmpty());
        assertEquals(id("h3"), losses.get(0).host());
        pool.await(member.eject(id("h3")));
        assertEquals(Set.of(id("h1"), id("h2")), member.hosts());
        pool.runUntil(() -> member.fate(id("h3"), alive.incarnation()).isFenced(), Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEjectAHostThatWasLostUnarmedOnlyOnceItsFateIsSettled(boolean hasScheduler) {
        if (hasScheduler) {
            useScheduler();
        }
        Member member = pool.member("h1");
        long incarnation = member.fate(id("h3")).incarnation();
        pool.play("disarm h3", "5 power-off h3")
                .runUntil(() -> member.fate(id("h3")).kind() == Fate.Kind.SILENT_BUT_UNARMED);
        String refusal = failure(member.eject(id("h3")));
        assertTrue(refusal.startsWith("Host h3 ") && refusal.contains("is off, confirm that"), refusal);

        done(member.operations().confirmOff(id("h3")));
        pool.await(member.eject(id("h3")));
        pool.runUntil(() -> member.fate(id("h3"), incarnation).isFenced(), Duration.ofSeconds(10));
    }

    @Test
    void shouldApplyChangesFromTwoHostsOneAfterTheOther() {
        pool.startVm("db1", "h3");
        Member first = pool.member("h1");
        Member second = pool.member("h2");
        long timeout = first.config().timings().heartbeatTimeoutNanos();
        CompletableFuture<Void> timings =
                first.change(now -> now.withTimings(TimingPresets.from(Duration.ofSeconds(12))));
        CompletableFuture<Void> policy = second.change(now -> now.withPolicy(PoolConfig.Policy.MAJORITY));
        pool.await(CompletableFuture.allOf(timings, policy));
        pool.play("30 expect-online all", "30 expect-died none", "30 expect-starts 1 1");
        PoolConfig result = pool.member("h3").config();
        assertEquals(PoolConfig.Policy.MAJORITY, result.policy());
        assertNotEquals(timeout, result.timings().heartbeatTimeoutNanos());
        assertFalse(result.edition().isUnderWay());
    }

    @Test
    void shouldFollowAChangeThatWasMadeWhileItsHostWasDown() {
        pool.play("power-off h3", "30 expect-online 110");
        pool.await(pool.member("h1").change(now -> now.withPolicy(PoolConfig.Policy.MAJORITY)));
        pool.play("power-on h3", "90 expect-online all");
        assertEquals(PoolConfig.Policy.MAJORITY, pool.member("h3").config().policy());
    }

    @Test
    void shouldJoinOnADiskWhoseWritesOftenFail() {
        try (TestPool rough = TestPool.of(SimPools.fast(3), SimSettings.failingDisk())) {
            rough.runUntil(() -> rough.hosts().stream()
                    .allMatch(host -> host.isRunning() && host.member().live().size() == 3));
            assertTrue(rough.log().stream().anyMatch(line -> line.contains("agent starts")));
        }
    }

    @Test
    void shouldAssumeThatVmsRunWhenTheSchedulerCannotTell() {
        pool.eachHost((host, member) -> member.livesetOnly(() -> {
            throw new IllegalStateException("the database is down");
        }));
        assertTrue(failure(pool.member("h3").leave()).contains("VMs may be running"));
        pool.play("30 expect-online all");
    }

    @Test
    void shouldReportAndMeasureThroughTheCurrentAgent() {
        pool.run(Duration.ofSeconds(10));
        HostRuntime agent = MemberAccess.of(pool.member("h2")).host();
        assertEquals(3, pool.await(agent.requests().report()).hosts().size());
        assertTrue(agent.figures("").statefile().maxMillis() >= 0);
        assertEquals(-1, agent.figures("").statefile().maxMillis(), "reading resets the maximum");
        assertTrue(agent.times().of(MeasuredTimes.Kind.PAUSE).count() > 0);
    }

    @Test
    void shouldCompeteAgainWhenTheTimeForWhichItYieldedIsOver() {
        pool.eachHost((host, member) ->
                member.customize(agent -> agent.asksForMaster(host.name().equals("h3"))));

        done(MemberAccess.of(pool.member("h3")).host().requests().yieldMaster(Duration.ofSeconds(20)));

        pool.play("18 expect-no-master", "25 expect-master h3");
    }

    @Test
    void shouldNeverMakeAHostMasterThatDoesNotAskForIt() {
        pool.eachHost((host, member) ->
                member.customize(agent -> agent.asksForMaster(host.name().equals("h3"))));
        assertEquals(Optional.of(id("h3")), pool.member("h1").master());
        pool.play("power-off h3", "60 expect-online 110", "60 expect-no-master");
    }
}
