package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.faults.SimAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a pool refuses and allows when no setting has been changed. Each host has 64 GiB. */
class NewPoolTest extends PoolFixture {
    private final List<Problem> alerts = new ArrayList<>();

    @Test
    void shouldProtectOnlyWhatSurvivesAFailure() {
        begin(3);
        assertEquals(8, fill());
        assertTrue(protect("more", 16).sentence().contains("lower the target, or turn admission-control off"));

        pool.play("power-off h3");
        pass(120);

        assertTrue(vms.keySet().stream().noneMatch(vm -> at(vm).isEmpty()));
    }

    @Test
    void shouldFillAndServeASingleHost() {
        begin(1);
        assertEquals(4, fill());
        done(operations().restart(vms.get("vm0")).done());
    }

    @Test
    void shouldRefuseOnlyLoadThatMakesAMissedTargetWorse() {
        begin(2);
        allowOvercommit();
        start("a", 40, "h1");
        start("b", 40, "h2");
        done(operations().admissionControl(true));

        assertEquals(Status.DONE, protect("fits beside either", 16).status());
        assertEquals(Status.REFUSED, protect("more", 16).status());
        done(operations().restart(vms.get("a")).done());
        done(operations().migrate(vms.get("a"), host("h1")).written());

        done(operations().setPool("tolerate", "0"));
        assertEquals(Status.DONE, protect("more", 16).status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"maintenance", "failure", "cordon"})
    void shouldDoChoresWhileAHostIsOut(String reason) {
        begin(2);
        start("db", 16, "h1");
        switch (reason) {
            case "maintenance" -> pool.await(pool.member("h2").enterMaintenance());
            case "failure" -> pool.play("power-off h2");
            default -> done(operations().cordon(host("h2")));
        }
        pass(120);

        done(operations().restart(vms.get("db")).done());
        done(operations().stop(vms.get("db")).done());
        done(operations().start(vms.get("db")).done());
        assertEquals(3, fill());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 40})
    void shouldRefuseAMaintenanceOnlyWhileAHostHasFailed(int gib) {
        begin(3);
        start("db", gib, "h1");
        start("web", 30, "h2", "hosts=h1,h2,h3");
        pool.play("power-off h3");
        pass(120);

        CommandResult refusal = pool.await(operations().beginMaintenance(host("h2")));
        assertEquals(Reason.BREAKS_FAILOVER_PLAN, refusal.reason(), refusal.sentence());
        assertEquals(
                refusal, pool.await(operations().planMaintenance(host("h2"))).verdict());

        pool.play("power-on h3");
        pass(120);
        done(operations().beginMaintenance(host("h2")));
        done(operations().awaitMaintenance(host("h2")));
    }

    @Test
    void shouldAwaitTheVmsOfAHostThatDiesWhileItIsEmptied() {
        begin(3);
        start("db", 4, "h3");
        done(operations().beginMaintenance(host("h3")));
        pool.play("power-off h3");

        CommandResult result = pool.await(operations().awaitMaintenance(host("h3")));

        assertEquals(at("db").isEmpty(), result.status() != Status.DONE, result.sentence());
    }

    @Test
    void shouldNotEndAMaintenanceWhileALostVmIsDown() {
        begin(3);
        start("db", 4, "h3", "protection=none");
        pool.play("power-off h3");
        pass(120);
        done(operations().beginMaintenance(host("h3")));

        CommandResult result = pool.await(operations().awaitMaintenance(host("h3")));

        assertTrue(result.sentence().contains("lost on h3, and are still down: db"), result.toString());
        done(operations().start(vms.get("db")).done());
        done(operations().awaitMaintenance(host("h3")));
    }

    @Test
    void shouldImportAnOvercommittedPool() {
        begin(2);
        allowOvercommit();
        start("a", 40, "h1");
        start("b", 40, "h2");
        String export = pool.await(operations().export());
        pool.close();

        begin(2);
        done(operations().restore(export.lines().toList()));
        pass(60);

        assertTrue(vms.keySet().stream().noneMatch(vm -> at(vm).isEmpty()));
    }

    @Test
    void shouldPageNobodyInACleanNight() {
        begin(2);
        start("a", 4, "h1", "protection=best-effort");
        start("b", 8, "h1", "protection=best-effort");
        start("c", 8, "h1");
        start("d", 16, "h1", "maintenance=stop");
        start("e", 8, "h2", "protection=none");
        start("f", 16, "h2", "protection=best-effort");
        start("g", 16, "h2", "maintenance=stop");
        for (String name : List.of("h1", "h2")) {
            var other = pool.member(name.equals("h1") ? "h2" : "h1").operations();
            done(other.beginMaintenance(host(name)));
            done(other.awaitMaintenance(host(name)));
            pool.play("reboot " + name);
            pass(100);
            done(other.endMaintenance(host(name)));
            done(other.awaitReturn(host(name)));
        }
        pass(120);

        assertEquals(List.of(), alerts);
    }

    private void begin(int hosts) {
        pool = TestPool.of(hosts)
                .asShipped()
                .migrateLive(Duration.ofSeconds(15))
                .slowBoots(Duration.ofMinutes(1))
                .roomFor(20)
                .eachHost((host, member) -> member.vms(host.hypervisor(), 65_536)
                        .journalListener(event -> {
                            if (event.type() == JournalEvent.Type.PROBLEM_RAISED
                                    && event instanceof JournalEvent.ProblemEvent raised
                                    && raised.problem().isAlert()) {
                                alerts.add(raised.problem());
                            }
                        }));
    }

    /** Protects VMs of 16 GiB until the pool refuses one, and returns their number. */
    private int fill() {
        int count = 0;
        while (protect("vm" + count, 16).status() == Status.DONE) {
            count++;
            pass(10);
        }
        return count;
    }

    private CommandResult protect(String name, int gib) {
        UUID vm = SimAction.vm(vms.size() + 1).uuid();
        CommandResult result = pool.await(operations()
                .protect(VmSpec.builder(vm, name).memoryMib(gib * 1024L).build()));
        if (result.status() == Status.DONE) {
            vms.put(name, vm);
        }
        return result;
    }
}
