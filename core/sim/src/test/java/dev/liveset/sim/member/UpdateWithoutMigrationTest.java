package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.HostView;
import dev.liveset.member.Patcher;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateResult;
import dev.liveset.member.UpdateResult.Outcome;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates of a pool whose hypervisor cannot migrate. The VM db runs on h2. */
@Tag("slow")
class UpdateWithoutMigrationTest implements Patcher {
    private final List<String> patched = new ArrayList<>();
    private Runnable duringPatch = () -> {};
    private String job = "";
    private TestPool pool;
    private UUID db;

    @BeforeEach
    void begin() {
        pool = TestPool.of(3)
                .eachHost((host, member) -> member.vms(
                        new ForwardingHypervisor(host.hypervisor()) {
                            @Override
                            public Optional<VmMobility> inspectMove(VmRecord vm) {
                                return Optional.of(new VmMobility(job, ""));
                            }
                        },
                        65_536));
        db = pool.startVm("db", "h2");
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a backup is running"})
    void shouldRefuseToRebootAGuestAndNameTheOption(String busyWith) {
        job = busyWith;
        pool.run(Duration.ofMinutes(2));

        UpdateResult result = update("h1", "h2").anyway().force().run();

        assertEquals(Outcome.REFUSED, result.outcome(), result::sentence);
        assertTrue(result.sentence().contains("guests: db."), result::sentence);
        assertTrue(result.sentence().contains("allowRestarts"), result::sentence);
        assertEquals(List.of(), patched);
        assertEquals(1, pool.bootsOf(db));
    }

    @Test
    void shouldRestartAGuestIfTheUpdateMay() {
        update("h2").allowRestarts().run().orThrow();

        assertEquals(2, pool.bootsOf(db));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESTART", "STOP"})
    void shouldNeedNoOptionForAVmThatAllowsAShutdown(OnMaintenance allowed) {
        allow(allowed);

        update("h2").run().orThrow();

        assertEquals(2, pool.bootsOf(db));
    }

    @Test
    void shouldNeedNoOptionForAHostThatAllowsRestarts() {
        pool.await(pool.client().operations().setHost(pool.host("h2").id(), Map.of("cold-moves", "yes")))
                .orThrow();

        update("h2").run().orThrow();

        assertEquals(2, pool.bootsOf(db));
    }

    @Test
    void shouldStopBeforeAGuestThatHasLostItsPermissionSinceThePlanAndResumeWithTheOption() {
        allow(OnMaintenance.RESTART);
        duringPatch = () -> allow(OnMaintenance.MIGRATE);

        UpdateResult result = update("h1", "h2").run();

        assertEquals(Outcome.STOPPED, result.outcome(), result::sentence);
        assertTrue(result.sentence().contains("allowRestarts"), result::sentence);
        assertEquals(1, pool.bootsOf(db));

        update("h1", "h2").allowRestarts().run().orThrow();
        assertEquals(List.of("h1", "h2"), patched);
    }

    private void allow(OnMaintenance allowed) {
        pool.await(pool.client().operations().update(db, vm -> vm.onMaintenance(allowed)))
                .orThrow();
    }

    private RollingUpdate update(String... hosts) {
        return RollingUpdate.of(pool.client(), this)
                .withoutReboot()
                .hosts(List.of(hosts).stream().map(name -> pool.host(name).id()).toList());
    }

    @Override
    public void patch(HostView host) {
        patched.add(host.name());
        duringPatch.run();
    }

    @Override
    public void reboot(HostView host) {
        pool.play("reset " + host.name());
    }

    @Override
    public String bootId(HostView host) {
        return "boot " + pool.host(host.id()).boots();
    }
}
