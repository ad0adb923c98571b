package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit's client follows the pool through the loss of any host, as a real client does. */
@Tag("slow")
class KitClientFollowingTest {
    private final TestPool pool = TestPool.of(3);
    private final List<JournalEvent> copy = new ArrayList<>();
    private final List<JournalEvent> heard = new ArrayList<>();

    @AfterEach
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"power-off h1", "reset h1", "cut-network h1 for 200", "suspend h1 for 200"})
    void shouldFollowListenAndWatchThroughTheLossOfItsHost(String fault) {
        UUID vm = pool.startVm("db", "h1");
        Pool client = pool.run(Duration.ofSeconds(5)).client();
        List<JournalEvent> before = client.journal().history();
        Journal.Subscription follower = client.journal().follow("", (events, cursor) -> copy.addAll(events));
        client.journal().addListener(heard::add);
        List<PoolView> views = new ArrayList<>();
        ViewWatch watch = client.watch(Duration.ofDays(1), (last, view) -> {
            assertSame(views.isEmpty() ? null : views.get(views.size() - 1), last.orElse(null));
            views.add(view);
        });

        pool.run(Duration.ofSeconds(2)).play(fault).run(Duration.ofSeconds(90));

        assertEquals(2, pool.bootsOf(vm));
        assertTrue(copy.containsAll(pool.member("h2").journal().history()), copy::toString);
        assertEquals(copy.stream().distinct().toList(), copy);
        assertEquals(copy.subList(before.size(), copy.size()), heard);
        assertEquals(Optional.empty(), follower.problem().or(watch::problem));
        UUID host = views.get(views.size() - 1)
                .vm(vm)
                .orElseThrow()
                .host()
                .orElseThrow()
                .id();
        assertTrue(pool.host(host).runningVms().contains(vm));
    }

    @Test
    void shouldReportAPoolThatIsDownAndGoOnAfterwards() {
        pool.startVm("db", "h1");
        Journal.Subscription follower = pool.client().journal().follow("", (events, cursor) -> copy.addAll(events));
        pool.run(Duration.ofSeconds(5)).play("power-off h1 for 20", "power-off h2 for 20", "power-off h3 for 20");
        pool.run(Duration.ofSeconds(10));
        assertTrue(follower.problem().isPresent());

        pool.run(Duration.ofSeconds(90));
        assertEquals(Optional.empty(), follower.problem());
        assertTrue(copy.stream().anyMatch(event -> event.type() == JournalEvent.Type.VM_RESTARTED));
    }

    @Test
    void shouldStayClosedWhenItsHostIsLost() {
        Journal journal = pool.client().journal();
        JournalListener listener = heard::add;
        journal.addListener(listener);
        journal.follow("", (events, cursor) -> copy.addAll(events)).close();
        assertTrue(journal.removeListener(listener));

        pool.play("power-off h1").run(Duration.ofSeconds(40));
        assertEquals(List.of(), copy);
        assertEquals(List.of(), heard);
    }

    @Test
    void shouldFailTheTestIfAListenerThrows() {
        pool.client().journal().addListener(event -> {
            throw new IllegalStateException("bad listener");
        });

        AssertionError failure = assertThrows(AssertionError.class, () -> {
            pool.startVm("db", "h1");
            pool.run(Duration.ofSeconds(5));
        });
        assertTrue(failure.getMessage().contains("bad listener"), failure::getMessage);
    }
}
