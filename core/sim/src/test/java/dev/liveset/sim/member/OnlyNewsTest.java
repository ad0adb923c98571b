package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.JournalEvent;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host whose journal is new copies the pool's history, of which its listeners get nothing. */
@Tag("slow")
class OnlyNewsTest {
    private final List<String> told = new ArrayList<>();
    private final TestPool pool = TestPool.of(3)
            .spareMachines(1)
            .eachHost((host, member) -> member.journalListener(event -> {
                if (event instanceof JournalEvent.VmEvent) {
                    told.add(host.name() + " " + event.type() + " " + event.vmName());
                }
            }));

    @BeforeEach
    void failAHost() {
        pool.startVm("old", "h3");
        pool.play("power-off h3 for 40").run(Duration.ofSeconds(100));
        assertTrue(told.contains("h2 VM_LOST old"), told::toString);
        told.clear();
    }

    @AfterEach
    void close() {
        pool.close();
    }

    private void assertOnlyNewsReaches(String host) {
        pool.run(Duration.ofSeconds(60));
        pool.startVm("new", "h1");
        pool.run(Duration.ofSeconds(5));

        assertTrue(told.contains(host + " VM_STARTED new"), told::toString);
        assertEquals(
                List.of(), told.stream().filter(line -> line.endsWith(" old")).toList());
        assertEquals(
                pool.member("h1").journal().failovers().size(),
                pool.member(host).journal().failovers().size());
        assertTrue(pool.member(host).journal().after(0).stream()
                .anyMatch(event -> event.type() == JournalEvent.Type.VM_LOST));
    }

    @Test
    void shouldKeepThePastFromAnAddedHost() {
        TestHost added = pool.newMachine();
        pool.await(pool.member("h2").admit(added.id(), added.name()));
        pool.play("power-on " + added.name());
        assertOnlyNewsReaches(added.name());
    }

    @Test
    void shouldKeepThePastFromAHostThatWasStartedBeforeItsAdmission() {
        TestHost added = pool.newMachine();
        pool.play("power-on " + added.name(), "10 reset " + added.name()).run(Duration.ofSeconds(30));
        pool.await(pool.member("h2").admit(added.id(), added.name()));
        assertOnlyNewsReaches(added.name());
    }

    @Test
    void shouldKeepThePastFromAReplacedHost() {
        pool.host("h3").replaceMachine();
        pool.run(Duration.ofSeconds(60));
        pool.await(pool.member("h2").replace(pool.host("h3").id(), "h3"));
        pool.play("power-on h3");
        assertOnlyNewsReaches("h3");
    }

    @Test
    void shouldKeepThePastFromAReinstalledHostWhoseClockIsBehind() {
        pool.play("reinstall h3").run(Duration.ofSeconds(60));
        assertOnlyNewsReaches("h3");
    }

    @Test
    void shouldTellAHostThatComesBackWhatItHasMissed() {
        pool.play("power-off h3 for 60").run(Duration.ofSeconds(40));
        pool.startVm("missed", "h1");
        pool.run(Duration.ofSeconds(70));

        assertTrue(told.contains("h3 VM_STARTED missed"), told::toString);
    }
}
