package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.observer.Fate;
import dev.liveset.runtime.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit with an application's scheduler. */
class TestPoolSchedulerTest {
    /** Restarts VMs on its own host. The database has, for each VM, the incarnation in which it was started. */
    private static class Restarts implements Scheduler {
        final TestHost host;
        final Map<UUID, Fate> database;

        Restarts(TestHost host, Map<UUID, Fate> database) {
            this.host = host;
            this.database = database;
        }

        @Override
        public void restartVmsOf(Fate fenced) throws IOException {
            for (Map.Entry<UUID, Fate> vm : database.entrySet()) {
                Fate home = vm.getValue();
                if (home.host().equals(fenced.host()) && home.incarnation() <= fenced.incarnation()) {
                    if (!host.member().fate(home.host(), home.incarnation()).isFenced()) {
                        throw new IOException("not known to be fenced");
                    }
                    vm.setValue(alive(host));
                    host.startVm(vm.getKey());
                }
            }
        }

        @Override
        public boolean hasVmsHere() {
            return !host.runningVms().isEmpty();
        }
    }

    private static Fate alive(TestHost host) throws IOException {
        Fate own = host.member().fate(host.id());
        if (own.kind() != Fate.Kind.ALIVE) {
            throw new IOException(host + " may not start VMs now");
        }
        return own;
    }

    private static UUID startVm(TestPool pool, Map<UUID, Fate> database, String on) {
        TestHost host = pool.host(on);
        UUID vm = pool.startVm("db-" + on, on);
        database.put(vm, host.member().fate(host.id()));
        return vm;
    }

    static UUID correctStack(TestPool pool) {
        Map<UUID, Fate> database = new LinkedHashMap<>();
        pool.eachHost((host, member) -> member.scheduler(new Restarts(host, database)));
        startVm(pool, database, "h1");
        return startVm(pool, database, "h2");
    }

    @Test
    void shouldFailOverThroughTheApplicationsScheduler() {
        try (TestPool pool = TestPool.of(3)) {
            UUID vm = correctStack(pool);
            pool.play("power-off h2").runUntil(() -> pool.hostOf(vm).isPresent());
            assertNotEquals("h2", pool.hostOf(vm).orElseThrow().name());
            assertEquals(
                    Fate.Kind.FENCED,
                    pool.member("h1").fate(pool.host("h2").id()).kind());
        }
    }

    @Test
    @Tag("slow")
    void shouldPassRandomSchedulesWithACorrectScheduler() {
        TestPool.randomSchedules(3, 6, TestPoolSchedulerTest::correctStack);
    }

    @Test
    void shouldCatchASchedulerThatRestartsOnSilence() {
        assertFound("OneInstance", "VM db-h2 runs on", pool -> {
            UUID vm = correctStack(pool);
            TestHost spare = pool.host("h3");
            // The management server pings each host's agent once a second.
            pool.every(Duration.ofSeconds(1), () -> {
                if (!pool.host("h2").isRunning() && spare.isRunning()) {
                    try {
                        alive(spare);
                        spare.startVm(vm);
                    } catch (IOException e) {
                        // The next ping tries again.
                    }
                }
            });
        });
    }

    @Test
    void shouldCatchASchedulerThatForgetsTheVmsOfAHostThatIsBack() {
        assertFound("After", "does not run", pool -> {
            Map<UUID, Fate> database = new LinkedHashMap<>();
            pool.eachHost((host, member) -> member.scheduler(new Restarts(host, database) {
                @Override
                public void restartVmsOf(Fate fenced) throws IOException {
                    if (host.member().fate(fenced.host()).isFenced()) {
                        super.restartVmsOf(fenced);
                    }
                }
            }));
            startVm(pool, database, "h2");
        });
    }

    private static void assertFound(String start, String words, Consumer<TestPool> stack) {
        String message = assertThrows(AssertionError.class, () -> TestPool.randomSchedules(3, 100, stack))
                .getMessage();
        String violation = message.lines().skip(1).findFirst().orElseThrow();
        assertTrue(violation.startsWith(start) && violation.contains(words), message);
    }
}
