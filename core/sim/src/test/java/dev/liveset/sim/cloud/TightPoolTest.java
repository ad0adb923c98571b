package dev.liveset.sim.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.TestPool;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The VM big fills h1, and needs all CPUs of h2 after a failure. So the VM web belongs on h3, against the packed plan. */
@Tag("slow")
class TightPoolTest {
    private static final Duration DELAY = Duration.ofMinutes(2);

    private TestPool pool;

    @AfterEach
    void closePool() {
        pool.close();
    }

    private void startPool(int... cpus) {
        pool = TestPool.of(cpus.length).asShipped().start();
        pool.play("yield-master h1").run(Duration.ofSeconds(30));
        for (int host = 0; host < cpus.length; host++) {
            UUID id = pool.host("h" + (host + 1)).id();
            operations().setHostResource(id, "cpus", cpus[host]).join().orThrow();
        }
        startOn("big", "h1", vm -> vm.resource("cpus", 4));
    }

    private PoolOperations operations() {
        return pool.client().operations();
    }

    private static UUID id(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }

    private void startOn(String name, String host, Consumer<VmSpec.Builder> spec) {
        operations().add(id(name), name, 1024, Map.of()).join().orThrow();
        operations().update(id(name), spec).join().orThrow();
        operations().start(id(name), pool.host(host).id()).done().join().orThrow();
    }

    private static VmSpec.Builder vm(String name) {
        return VmSpec.builder(id(name), name).memoryMib(1024);
    }

    private void protect(VmSpec.Builder vm) {
        operations().protect(vm.build()).join().orThrow();
    }

    private void letWebWait() {
        startOn("gate", "h1", vm -> vm.startSet("acme").order(1).startDelay(DELAY));
        protect(vm("web").startSet("acme").order(2).resource("cpus", 2));
    }

    private void loseHost(String name) {
        pool.play("power-off " + name).run(Duration.ofMinutes(2));
    }

    private String hostOf(String vm) {
        return pool.hostOf(id(vm)).orElseThrow().name();
    }

    @Test
    void shouldKeepThePromiseThatWasMadeWhileAHostIsAwayAndAVmWaits() {
        startPool(4, 4, 2, 4);
        loseHost("h4");
        letWebWait();
        pool.run(DELAY.minusSeconds(4));
        assertTolerated(1);

        loseHost("h1");

        assertEquals("h2", hostOf("big"));
    }

    @Test
    void shouldNotTakeAnOrderedStartForAFailoverIfTheLastHostIsDead() {
        startPool(4, 4, 2, 2);
        startOn("web", "h4", vm -> vm.resource("cpus", 2));
        operations().stop(id("web")).done().join().orThrow();
        loseHost("h4");

        operations().start(id("web")).done().join().orThrow();

        assertEquals("h3", hostOf("web"));
    }

    @Test
    void shouldNotRefuseATenantBecauseManyVmsOfAnotherWait() {
        startPool(4, 4, 2);
        letWebWait();
        for (String name : List.of("one", "two", "three")) {
            protect(vm(name).startSet("acme").order(2));
        }

        protect(vm("other").startSet("zenith"));

        pool.run(Duration.ofSeconds(20));
        assertTrue(pool.hostOf(id("other")).isPresent());
    }

    private void assertTolerated(int failures) {
        for (String host : List.of("h1", "h2", "h3")) {
            assertEquals(
                    OptionalInt.of(failures), pool.member(host).view().join().failuresTolerated(), host);
        }
    }

    private void letWebWaitFor(String host) {
        operations().admissionControl(false).join().orThrow();
        startOn("gate", "h1", vm -> vm.startSet("acme").order(1).startDelay(DELAY));
        operations().add(id("web"), "web", 1024, Map.of()).join().orThrow();
        operations()
                .update(id("web"), vm -> vm.startSet("acme").order(2).resource("cpus", 2))
                .join()
                .orThrow();
        var unused = operations().start(id("web"), pool.host(host).id());
        pool.run(Duration.ofSeconds(20));
        assertTrue(pool.hostOf(id("web")).isEmpty());
    }

    @Test
    void shouldCountAWaitingVmOnItsNamedHost() {
        startPool(4, 4, 2);
        letWebWaitFor("h2");
        assertTolerated(0);

        pool.run(DELAY);

        assertEquals("h2", hostOf("web"));
        assertTolerated(0);
    }

    @Test
    void shouldKeepTheCountIfTheNamedHostIsHarmless() {
        startPool(4, 4, 2);

        letWebWaitFor("h3");

        assertTolerated(1);
    }

    @Test
    void shouldForgetTheNamedHostWithTheStart() {
        startPool(4, 4, 2);
        letWebWaitFor("h2");

        operations().stop(id("web")).done().join().orThrow();
        var unused = operations().start(id("web"));
        pool.run(Duration.ofSeconds(10));

        assertTolerated(1);
        pool.run(DELAY);
        assertEquals("h3", hostOf("web"));
    }
}
