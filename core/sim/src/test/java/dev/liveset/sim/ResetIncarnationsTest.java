package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.PoolLink;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a hypervisor learns about hosts whose locks it may have released. */
class ResetIncarnationsTest {
    private final Map<String, PoolLink> links = new HashMap<>();
    private final TestPool pool = TestPool.of(3)
            .eachHost((host, member) -> member.vms(
                    new ForwardingHypervisor(host.hypervisor()) {
                        @Override
                        public void attach(PoolLink link) {
                            links.put(host.name(), link);
                        }
                    },
                    8192));
    private final UUID db = pool.startVm("db", "h2");
    private final String incarnation = links.get("h2").incarnation().orElseThrow();

    @AfterEach
    void close() {
        pool.close();
    }

    private List<String> resets() {
        return links.get("h3").resetIncarnations();
    }

    @Test
    void shouldNameADeadIncarnationFromItsVmsRestartUntilTheNextOneJoins() {
        assertTrue(incarnation.startsWith(pool.host("h2").id() + "."), incarnation);
        pool.play("power-off h2 for 20").run(Duration.ofSeconds(3));
        assertEquals(List.of(), resets());

        pool.runUntil(() -> pool.bootsOf(db) == 2);
        assertEquals(List.of(incarnation), links.get("h1").resetIncarnations());
        pool.run(Duration.ofSeconds(1)); // The other hosts finish their own proof after the master.
        assertEquals(List.of(incarnation), resets());

        pool.run(Duration.ofSeconds(40));
        assertEquals(List.of(), resets());
        assertNotEquals(incarnation, links.get("h2").incarnation().orElseThrow());
    }

    @Test
    void shouldKeepTheNameOfAHostThatFencesItself() {
        PoolLink fenced = links.get("h2");
        pool.play("cut-network h2").runUntil(() -> pool.bootsOf(db) == 2);
        assertEquals(Optional.of(incarnation), fenced.incarnation());
        assertEquals(Optional.empty(), fenced.get());
    }

    @Test
    void shouldNotNameAHostThatIsOnlySilent() {
        pool.await(pool.member("h1").operations().enableHa(false)).orThrow();
        pool.run(Duration.ofSeconds(5)).play("freeze h2").run(Duration.ofSeconds(90));
        assertEquals(List.of(), resets());
    }

    @Test
    void shouldNotNameAHostThatHasLeft() {
        pool.await(pool.member("h1").leave());
        pool.run(Duration.ofSeconds(40));
        assertEquals(Optional.empty(), links.get("h1").incarnation());
        assertEquals(List.of(), resets());
    }

    @Test
    void shouldNotTakeAnOperatorsWordForAReset() {
        pool.await(pool.member("h1").operations().enableHa(false)).orThrow();
        pool.run(Duration.ofSeconds(5)).play("power-off h2").run(Duration.ofSeconds(15));
        pool.await(pool.member("h1").operations().confirmOff(pool.host("h2").id()))
                .orThrow();
        pool.runUntil(() -> links.get("h3").isFenced(1));
        assertEquals(List.of(), resets());
    }
}
