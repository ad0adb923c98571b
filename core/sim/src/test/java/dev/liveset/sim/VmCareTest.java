package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.Claim;
import dev.liveset.runtime.Monitoring;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the pool does with a hypervisor's knowledge of definitions, boots and shutdowns. */
class VmCareTest {
    private final Map<String, String> obstacles = new HashMap<>();
    private final List<Duration> shutdowns = new ArrayList<>();
    private final List<String> starts = new ArrayList<>();
    private String name = "db";
    private long memoryMib = 1024;
    private Duration sinceBoot = Duration.ofHours(1);
    private boolean isAlive = true;
    private int minutesToShutDown;
    private VmState state = VmState.RUNNING;

    private final TestPool pool = TestPool.of(3)
            .eachHost((host, member) -> member.vms(new Knowing(host), 8192)
                    .customize(builder -> builder.monitoring(Monitoring.DEFAULTS
                            .withLiveness(vm -> isAlive)
                            .withLivenessLimits(Duration.ofSeconds(5), Duration.ofSeconds(5), 3))));
    private final VmId db = VmId.of(pool.startVm("db", "h2"));

    private final class Knowing implements Hypervisor {
        private final TestHost host;

        Knowing(TestHost host) {
            this.host = host;
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public List<VmSight> look() throws Exception {
            return running().stream().map(vm -> new VmSight(vm, state, "")).toList();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            starts.add(host.name());
            host.startVm(vm.vm().uuid());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws IOException {
            host.stopVm(vm.uuid());
        }

        @Override
        public boolean shutDown(VmStop order, Duration timeout) throws IOException {
            shutdowns.add(timeout);
            boolean isDown =
                    timeout.toMinutes() >= minutesToShutDown && order.within().compareTo(timeout) > 0;
            if (isDown) {
                host.stopVm(order.vm().uuid());
            }
            return isDown;
        }

        @Override
        public Optional<VmDefinition> inspect(VmRecord vm) {
            return Optional.of(new VmDefinition(name, memoryMib, obstacles.getOrDefault(host.name(), "")));
        }

        @Override
        public Optional<Duration> sinceBoot(VmId vm) {
            return Optional.of(sinceBoot);
        }
    }

    @BeforeEach
    void letAllHostsReadTheTable() {
        pool.run(Duration.ofSeconds(2));
    }

    @AfterEach
    void end() {
        pool.close();
    }

    private PoolOperations operations() {
        return pool.member("h3").operations();
    }

    private PoolStatus status(String host) {
        return MemberAccess.of(pool.member(host)).host().status();
    }

    private VmRecord record() {
        return status("h3").table().find(db);
    }

    private int tolerated() {
        return status("h" + (status("h3").master() + 1)).planExistsFor();
    }

    @Test
    void shouldFollowAGrownDefinitionDespiteAdmissionControl() {
        pool.await(operations().tolerate(1));
        pool.await(pool.member("h3").operations().admissionControl(true));
        memoryMib = 9000;
        pool.runUntil(() -> tolerated() == 0);
        assertEquals(9000, record().memoryMib());
    }

    @Test
    void onlyHostsThatPassTheStartCheckCount() {
        obstacles.putAll(Map.of("h1", "no secret", "h3", "no bridge"));
        pool.runUntil(() -> record().attributes().get(Attribute.CANNOT_START_ON).equals("0,2") && tolerated() == 0);
        obstacles.remove("h3");
        pool.runUntil(() -> tolerated() == 1);

        pool.play("power-off h2").runUntil(() -> starts.size() == 2);

        assertEquals(List.of("h2", "h3"), starts);
    }

    @Test
    void aHostThatFailsTheStartCheckIsStillAllowed() {
        obstacles.put("h2", "no bridge");
        pool.runUntil(() -> record().attributes().get(Attribute.CANNOT_START_ON).equals("1"));
        pool.run(Duration.ofSeconds(2));

        String problems = pool.await(pool.member("h1").view()).problems().toString();

        assertTrue(problems.contains("db runs on h2, which could not start it again."), problems);
    }

    @Test
    void aVmIsStillTriedIfNoSurvivorPassesTheCheck() {
        obstacles.putAll(Map.of("h1", "no volume", "h3", "no volume"));
        pool.runUntil(() -> record().attributes().get(Attribute.CANNOT_START_ON).equals("0,2"));

        pool.play("power-off h2").runUntil(() -> starts.size() == 2);

        assertTrue(pool.hostOf(db.uuid()).isPresent());
    }

    @Test
    void thePoolFollowsNameAndSizeButKeepsAnOperatorsChoice() {
        name = "books";
        memoryMib = 4096;
        pool.runUntil(() -> record().name().equals("books") && record().memoryMib() == 4096)
                .run(Duration.ofSeconds(2));
        memoryMib = 512;
        pool.runUntil(() -> record().memoryMib() == 512).run(Duration.ofSeconds(2));

        pool.await(operations().update(db.uuid(), vm -> vm.name("ledger").memoryMib(600)));
        pool.run(Duration.ofSeconds(5));

        assertEquals("ledger 600", record().name() + " " + record().memoryMib());
    }

    @Test
    void aSlowGuestShutsDownWithALongerTimeout() {
        minutesToShutDown = 10;
        assertTrue(pool.await(pool.member("h1").operations().restart(db.uuid()).done())
                .sentence()
                .contains("has not shut down in time"));
        assertTrue(pool.journal().history(db.uuid()).stream()
                .anyMatch(event -> event.message().contains("keeps running")));

        pool.await(operations().update(db.uuid(), vm -> vm.attribute(Attribute.SHUTDOWN_TIMEOUT, "15 min")));

        assertEquals(
                CommandResult.OK,
                pool.await(pool.member("h1").operations().stop(db.uuid()).done()));
        assertEquals(Duration.ofMinutes(15), shutdowns.get(1));
    }

    @Test
    void aMigrationGetsTimeForItsMemoryOrElseTheVmsOwnTimeout() {
        Duration usual = Duration.ofMinutes(30);

        assertEquals(usual, VmMove.timeLimit(usual, 64 * 1024, Optional.empty()));
        assertEquals(Duration.ofMinutes(90), VmMove.timeLimit(usual, 129 * 1024, Optional.empty()));
        assertEquals(Duration.ofMinutes(200), VmMove.timeLimit(usual, 129 * 1024, Optional.of(Duration.ofHours(3))));
    }

    @Test
    void aReleasedVmKeepsRunningAndCanBeAddedAgain() {
        // The master repeats a recent shutdown if it finds the VM running.
        pool.await(operations().stop(db.uuid()).done());
        pool.await(operations().start(db.uuid(), pool.host("h2").id()).done());

        assertEquals(CommandResult.OK, pool.await(operations().release(db.uuid())));

        pool.run(Duration.ofSeconds(10));
        assertNull(record());
        assertEquals(List.of(), status("h2").claims());
        pool.await(operations().add(db.uuid(), "db", 1024, Map.of()));
        assertEquals(CommandResult.OK, pool.await(operations().start(db.uuid()).done()));
        assertEquals(List.of("h2", "h2"), starts);
        assertEquals(1, shutdowns.size());
    }

    @Test
    void aRebootingGuestGetsItsGraceAgain() {
        isAlive = false;
        sinceBoot = Duration.ofSeconds(4);
        pool.run(Duration.ofSeconds(30));
        assertEquals(1, starts.size());

        sinceBoot = Duration.ofSeconds(6);
        pool.runUntil(() -> starts.size() == 2, Duration.ofSeconds(30));
    }

    @Test
    void theClaimShowsAPause() {
        state = VmState.PAUSED;
        pool.run(Duration.ofSeconds(3));

        assertEquals(Claim.Problem.PAUSED, status("h2").claims().get(0).problem());
    }
}
