package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Four hosts have 16 GiB each. VMs whose name begins with "gpu" can start only on some of them. */
class NewVmInspectionTest extends PoolFixture {
    private final GpuHosts gpus = new GpuHosts();

    private void begin(String... withGpu) {
        gpus.hosts = Set.of(withGpu);
        pool = TestPool.of(4).asShipped().roomFor(400).eachHost((host, member) -> member.vms(gpus.on(host), 16_384));
    }

    private CompletableFuture<CommandResult> protect(String name, int mib) {
        vms.putIfAbsent(name, new UUID(0, vms.size() + 1));
        return operations()
                .protect(VmSpec.builder(vms.get(name), name).memoryMib(mib).build());
    }

    private long accepted(List<CompletableFuture<CommandResult>> results) {
        return results.stream()
                .filter(result -> pool.await(result).status() == Status.DONE)
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h4"})
    void shouldAdmitOnlyWhatTheHostsWithoutAnObstacleCanProtect(String oneWithGpu) {
        begin(oneWithGpu, "h3");
        assertEquals(
                2,
                accepted(IntStream.range(0, 3)
                        .mapToObj(number -> protect("gpu" + number, 6000))
                        .toList()));
        pass(5);
        assertEquals(0, gpus.wrongStarts);
        assertEquals(2, view().vms().size(), "the refused VM is not listed");
    }

    @Test
    @Tag("slow")
    void shouldInspectABurstInTimeAndKeepNoOtherVmWaiting() {
        begin("h3", "h4");
        start("other", 1, "h2");
        List<CompletableFuture<CommandResult>> burst = IntStream.range(0, 200)
                .mapToObj(number -> protect("gpu" + number, 100))
                .toList();
        Instant asked = pool.now();
        done(operations().stop(vms.get("other")).done());
        assertTrue(Duration.between(asked, pool.now()).toSeconds() < 5);

        assertEquals(163, accepted(burst));
        pass(10);
        assertEquals(0, gpus.wrongStarts);
    }

    @Test
    void shouldRefuseAVmThatNoHostCanStartAndRecordOneCommand() {
        begin();
        CommandResult result = pool.await(protect("gpu", 1024));
        assertTrue(result.sentence().contains("lacks something that it needs"), result.toString());
        assertEquals(List.of(), view().vms());
        assertEquals(
                1,
                member().journal().history().stream()
                        .filter(event -> event.type() == JournalEvent.Type.COMMAND)
                        .count());

        allowOvercommit();
        done(protect("gpu", 1024));
    }

    @Test
    void shouldJudgeTheSizeThatTheHostsReport() {
        begin();
        gpus.definedMib = 20_000;
        assertEquals(Reason.NO_ROOM, pool.await(protect("web", 1024)).reason());
    }

    @Test
    void shouldKeepTheOrderOfCommandsThatDoNotWaitForEachOther() {
        begin("h3", "h4");
        UUID added = new UUID(5, 5);
        var unused = protect("gpu", 1024);
        var stop = operations().stop(vms.get("gpu"));
        unused = operations().add(added, "gpu-added", 1024, Map.of());
        var start = operations().start(added);
        done(stop.done());
        done(start.done());
        pass(5);
        assertEquals("", at("gpu"));
        assertEquals(0, gpus.wrongStarts);
        done(protect("gpu", 1024));
        pass(5);
        assertEquals("", at("gpu"), "a VM that the pool knows is left as it is");
    }

    @Test
    void shouldNotWaitLongForAHostThatHasJustDied() {
        begin("h2", "h3");
        pool.start().play("power-off h4");
        Instant asked = pool.now();
        done(protect("gpu", 1024));
        assertTrue(Duration.between(asked, pool.now()).toSeconds() < 8);
    }

    /** A host that has just died makes the inspection last. */
    private CompletableFuture<CommandResult> offerSlowly(String name) {
        pool.start().play("power-off h4");
        vms.put(name, new UUID(0, 1));
        VmSpec vm = VmSpec.builder(vms.get(name), name).memoryMib(1024).build();
        CompletableFuture<CommandResult> result = pool.member("h2").operations().protect(vm);
        pool.runUntil(
                () -> MemberAccess.of(pool.member("h3")).host().status().table().find(vm.vm()) != null);
        return result;
    }

    @Test
    void shouldNotRemoveAVmThatAnotherCommandHasAddedMeanwhile() {
        begin();
        CompletableFuture<CommandResult> offered = offerSlowly("gpu");
        done(pool.member("h3").operations().add(vms.get("gpu"), "gpu", 1024, Map.of()));

        done(offered);
        assertEquals(1, view().vms().size());
    }

    @Test
    void shouldNotHoldAConfirmationBackForAnInspection() {
        begin("h2", "h3");
        CompletableFuture<CommandResult> offered = offerSlowly("gpu");

        pool.await(pool.member("h2").operations().confirmOff(host("h4"), 1));
        assertFalse(offered.isDone());
        done(offered);
    }

    @Test
    void shouldLeaveNoRefusedVmBehindIfTheMasterDiesDuringTheInspection() {
        begin();
        pool.start();
        VmSpec vm = VmSpec.builder(new UUID(0, 1), "gpu").memoryMib(1024).build();
        CompletableFuture<CommandResult> result = pool.member("h2").operations().protect(vm);
        pool.runUntil(
                () -> MemberAccess.of(pool.member("h3")).host().status().table().find(vm.vm()) != null);
        pool.play("power-off h1");

        Status first = pool.await(result).status();
        pass(60);
        if (first == Status.UNKNOWN) {
            first = pool.await(pool.member("h2").operations().protect(vm)).status();
        }
        assertEquals(Status.REFUSED, first);
        pass(5);
        assertEquals(List.of(), pool.await(pool.member("h3").view()).vms());
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2"})
    void shouldFinishAProtectThatIsRepeatedAfterItsHostHasDied(String sender) {
        begin("h3", "h4");
        VmSpec vm = VmSpec.builder(new UUID(0, 1), "gpu").memoryMib(1024).build();
        var unused = pool.member(sender).operations().protect(vm);
        pool.runUntil(
                () -> MemberAccess.of(pool.member("h3")).host().status().table().find(vm.vm()) != null);
        pool.play("power-off " + sender);
        pass(120);
        assertTrue(pool.hostOf(vm.vm().uuid()).isEmpty());

        done(pool.member("h3").operations().protect(vm));
        pool.runUntil(() -> pool.hostOf(vm.vm().uuid()).isPresent());
        assertEquals(0, gpus.wrongStarts);
    }
}
