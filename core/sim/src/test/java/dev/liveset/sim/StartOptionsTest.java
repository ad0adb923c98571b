package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.PoolOperations;
import dev.liveset.runtime.VmDeadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The options for starting VMs, as an application sets them: with exported types alone. */
class StartOptionsTest {
    private final AtomicBoolean acceptsConnections = new AtomicBoolean(true);
    private UUID database;
    private UUID web;

    /** Returns a pool in which the database has just restarted after the loss of its host, and is not ready. */
    private TestPool afterFailover(Duration limit) {
        TestPool pool = TestPool.of(3)
                .eachHost((host, member) -> member.customize(
                        agent -> agent.readiness(vm -> !vm.name().equals("db") || acceptsConnections.get(), limit)));
        database = pool.startVm("db", "h3");
        web = pool.startVm("web", "h3");
        PoolOperations operations = pool.member("h1").operations();
        pool.await(operations.setVm(database, Map.of("order", "1")));
        pool.await(operations.setVm(web, Map.of("order", "2")));
        acceptsConnections.set(false);
        return pool.play("power-off h3").runUntil(() -> pool.hostOf(database).isPresent());
    }

    @Test
    void shouldStartTheWebServerOnlyAfterItsDatabaseIsReady() {
        try (TestPool pool = afterFailover(Duration.ofMinutes(1))) {
            pool.run(Duration.ofSeconds(40));
            assertFalse(pool.hostOf(web).isPresent());

            acceptsConnections.set(true);
            pool.runUntil(() -> pool.hostOf(web).isPresent(), Duration.ofSeconds(8));
        }
    }

    @Test
    void shouldStartTheWebServerAtTheLimitIfItsDatabaseIsNeverReady() {
        try (TestPool pool = afterFailover(Duration.ofSeconds(20))) {
            pool.run(Duration.ofSeconds(15));
            assertFalse(pool.hostOf(web).isPresent());

            pool.runUntil(() -> pool.hostOf(web).isPresent(), Duration.ofSeconds(15));
            assertEquals(2, pool.bootsOf(database));
        }
    }

    @Test
    void shouldReportAStartOfSeventySecondsOnlyUnderTheUsualDeadline() {
        assertTrue(failuresOfASlowStart(VmDeadlines.USUAL).size() > 0);
        assertEquals(List.of(), failuresOfASlowStart(VmDeadlines.USUAL.withStart(Duration.ofMinutes(2))));
    }

    private static List<String> failuresOfASlowStart(VmDeadlines deadlines) {
        List<String> messages = new ArrayList<>();
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost((host, member) -> member.customize(agent -> agent.vmDeadlines(deadlines))
                    .journalListener(event -> messages.add(event.message())));
            UUID vm = UUID.nameUUIDFromBytes(new byte[1]);
            PoolOperations operations = pool.start().member("h1").operations();
            pool.await(operations.add(vm, "slow", 1024, Map.of()));
            pool.play("call-time 70000");
            pool.await(operations.start(vm).written());
            pool.run(Duration.ofSeconds(100));
            assertTrue(pool.hostOf(vm).isPresent());
        }
        return messages.stream()
                .filter(text -> text.contains("could not be started"))
                .toList();
    }
}
