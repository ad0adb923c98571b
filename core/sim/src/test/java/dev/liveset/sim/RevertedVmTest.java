package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.sim.world.SimHypervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another tool starts a stopped VM, as a revert to a snapshot or a restore does. */
class RevertedVmTest extends PoolFixture {
    @ParameterizedTest
    @CsvSource({"0,h2", "60,h2", "60,h3"})
    void shouldProtectItAgainWithoutACommand(int seconds, String host) throws IOException {
        pool = TestPool.of(3).start();
        start("db", 1, "h2");
        UUID db = vms.get("db");
        done(operations().stop(db).done());
        pass(seconds);

        pool.world().host(pool.hosts().indexOf(pool.host(host))).hypervisor().bring(VmId.of(db));
        pool.host(host).startVm(db);
        pass(5);

        assertTrue(view().vm(db).orElseThrow().shouldRun());
        pass(40);
        assertEquals(List.of(host, 2), List.of(at("db"), pool.bootsOf(db)));
        pool.play("power-off " + host).runUntil(() -> pool.bootsOf(db) == 3);
    }

    /** To delete an external snapshot of a stopped VM, libvirt starts it paused, and stops it again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAdoptAPausedVmOnlyOnceItIsResumed(boolean resumes) throws IOException {
        pool = TestPool.of(3).migrateLive(Duration.ofSeconds(1)).start();
        start("db", 1, "h2");
        UUID db = vms.get("db");
        done(operations().stop(db).done());
        pass(60);
        SimHypervisor machine = pool.world().host(1).hypervisor();

        machine.bring(VmId.of(db));
        pool.host("h2").startVm(db);
        machine.pause(VmId.of(db));
        pass(20);
        if (resumes) {
            machine.pause(VmId.of(db));
        } else {
            pool.host("h2").stopVm(db);
        }
        pass(40);

        assertEquals(List.of(resumes, 2), List.of(view().vm(db).orElseThrow().shouldRun(), pool.bootsOf(db)));
    }
}
