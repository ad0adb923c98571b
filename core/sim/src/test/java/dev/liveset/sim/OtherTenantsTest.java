package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.VmSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Admission control refuses a change only for what it makes worse. Each host has 64 GiB. */
@Tag("slow")
class OtherTenantsTest extends PoolFixture {

    private void begin(int hosts) {
        pool = TestPool.of(hosts).asShipped().eachHost((host, member) -> member.vms(host.hypervisor(), 65_536));
    }

    private VmSpec.Builder vm(String name, int gib) {
        vms.put(name, new UUID(3, vms.size()));
        return VmSpec.builder(vms.get(name), name).memoryMib(gib * 1024L);
    }

    private CommandResult protect(VmSpec.Builder vm) {
        return pool.await(operations().protect(vm.build()));
    }

    private void takeAway(String host, String how) {
        switch (how) {
            case "maintenance" -> pool.await(pool.member(host).enterMaintenance());
            case "cordon" -> done(operations().cordon(host(host)));
            default -> {
                pool.play("power-off " + host);
                pass(90);
                done(operations().confirmOff(host(host)));
            }
        }
        if (how.equals("removal")) {
            pool.await(member().eject(host(host)));
            pass(30);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"failure", "maintenance", "cordon", "removal"})
    void shouldAdmitAVmBesideAPairThatLacksAThirdHost(String how) {
        begin(3);
        start("db1", 1, "h1", "group=1", "apart=always");
        start("db2", 1, "h2", "group=1", "apart=always");
        takeAway("h3", how);

        assertEquals(
                Optional.of(Reason.BREAKS_FAILOVER_PLAN),
                protect(vm("web", 1)).orThrow().warning());
        assertEquals(Reason.NO_ROOM, protect(vm("db3", 1).apartFrom(1, true)).reason());
    }

    @ParameterizedTest
    @CsvSource({
        "failure, RESTART, false",
        "failure, BEST_EFFORT, true",
        "failure, RESTART, true",
        "cordon, RESTART, true"
    })
    void shouldAdmitWhatFitsTheTargetWithTheSecondHostBack(String how, Protection protection, boolean isChosen) {
        begin(2);
        if (isChosen) {
            done(operations().tolerate(1));
        }
        start("db", 4, "h1");
        takeAway("h2", how);

        assertTrue(
                protect(vm("web", 4).protection(protection)).orThrow().warning().isPresent());
        assertEquals(Reason.NO_ROOM, protect(vm("large", 60)).reason());
        pass(5);
        assertEquals("h1", at("web"));
    }

    @Test
    void shouldJudgeTheVmsOfANewGroupTogether() {
        begin(2);
        List<CompletableFuture<CommandResult>> results = IntStream.range(0, 2)
                .mapToObj(number -> operations()
                        .protect(vm("db" + number, 1).apartFrom(7, true).build()))
                .toList();
        assertEquals(
                List.of(Status.DONE, Status.REFUSED),
                results.stream().map(result -> pool.await(result).status()).toList());
    }

    @ParameterizedTest
    @CsvSource({"nothing, DONE", "master, DONE", "shrunk, DONE", "grown, REFUSED", "other, REFUSED"})
    void shouldLetAStoppedVmKeepItsShareUntilSomethingElseChanges(String change, Status verdict) {
        begin(2);
        allowOvercommit();
        start("a", 40, "h1");
        start("b", 40, "h2");
        done(operations().admissionControl(true));
        done(operations().stop(vms.get("b")).done());
        switch (change) {
            case "master" -> {
                pool.play("power-off-together all for 20");
                pass(180);
            }
            case "shrunk" -> done(operations().setVm(vms.get("b"), Map.of("memory", "39 GiB")));
            case "grown" -> done(operations().setVm(vms.get("b"), Map.of("memory", "41 GiB")));
            case "other" -> protect(vm("c", 1)).orThrow();
            default -> pass(1);
        }
        assertEquals(
                verdict, pool.await(operations().start(vms.get("b")).done()).status());
    }

    @Test
    void shouldImportVmsThatFitOnlyInOneLayoutAndWarnASmallerPool() {
        begin(2);
        done(operations().tolerate(0));
        List<Integer> sizes = List.of(32, 32, 24, 20, 20);
        IntStream.range(0, 5).forEach(at -> start("vm" + at, sizes.get(at), at < 2 ? "h1" : "h2"));
        List<String> export = pool.await(operations().export()).lines().toList();
        pool.close();

        begin(2);
        assertEquals(
                Optional.empty(),
                pool.await(operations().restore(export)).orThrow().warning());
        pass(10);
        assertTrue(vms.keySet().stream().noneMatch(vm -> at(vm).isEmpty()));
        pool.close();

        begin(1);
        assertEquals(
                Optional.of(Reason.NO_ROOM),
                pool.await(operations().restore(export)).warning());
    }

    @Test
    void shouldJudgeAnImportIntoAPoolThatRunsOtherVms() {
        begin(2);
        start("theirs", 40, "h1");
        List<String> export = pool.await(operations().export()).lines().toList();
        pool.close();

        begin(2);
        start("ours", 40, "h1");
        assertEquals(
                Reason.BREAKS_FAILOVER_PLAN,
                pool.await(operations().restore(export)).reason());
    }
}
