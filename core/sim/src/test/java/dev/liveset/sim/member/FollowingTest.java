package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import dev.liveset.member.VmView;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member's journal and view, as an application follows them in the test kit. */
@Tag("slow")
class FollowingTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final TestPool pool = TestPool.of(3);
    private final List<JournalEvent> copy = new ArrayList<>();
    private final List<PoolView> views = new ArrayList<>();
    private String cursor = "";

    @AfterEach
    void close() {
        pool.close();
    }

    private void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private void store(List<JournalEvent> events, String next) {
        copy.addAll(events);
        cursor = next;
    }

    private void remember(Optional<PoolView> before, PoolView after) {
        assertSame(views.isEmpty() ? null : views.get(views.size() - 1), before.orElse(null));
        assertFalse(after.isStale());
        views.add(after);
    }

    @Test
    void shouldResumeOnAnotherHostWithEveryEventOnce() {
        pool.startVm("db", "h1");
        pool.member("h1").journal().follow(cursor, this::store);
        pass(5);
        assertEquals(pool.member("h1").journal().history(), copy);

        pool.play("power-off h1");
        pass(60);
        try (Journal.Subscription resumed = pool.member("h2").journal().follow(cursor, this::store)) {
            pass(1);
            assertEquals(Optional.empty(), resumed.problem());
        }

        assertEquals(pool.member("h2").journal().history(), copy);
        assertTrue(copy.stream().anyMatch(event -> event.type() == JournalEvent.Type.VM_RESTARTED));
        int had = copy.size();
        pool.startVm("after-the-close", "h3");
        pass(10);
        assertEquals(had, copy.size());
    }

    @Test
    void shouldGetTheEventsOfAReplacedMachineFromItsSuccessor() {
        TestHost replaced = pool.host(pool.start().member("h2").master().orElseThrow());
        TestHost other = pool.hosts().stream()
                .filter(host -> !host.equals(replaced))
                .findFirst()
                .orElseThrow();
        UUID vm = pool.startVm("db", replaced.name());
        pass(5);
        replaced.replaceMachine();
        pool.runUntil(() -> pool.hostOf(vm).isPresent());
        other.member().replace(replaced.id(), replaced.name()).join();

        pool.play("power-on " + replaced).runUntil(replaced::isRunning);
        var unused = replaced.member().operations().tolerate(2); // It is recorded before the join.
        replaced.member().journal().follow("", this::store);
        pass(60);

        assertEquals(
                other.member().journal().history(), replaced.member().journal().history());
        assertEquals(Set.copyOf(other.member().journal().history()), Set.copyOf(copy));
        assertEquals(Set.copyOf(copy).size(), copy.size());
    }

    @Test
    void shouldGiveTheSameBatchAgainUntilTheListenerTakesIt() {
        Journal journal = pool.run(Duration.ofSeconds(5)).member("h2").journal();
        List<String> attempts = new ArrayList<>();
        Journal.Subscription subscription = journal.follow("", (events, next) -> {
            attempts.add(events + next);
            if (attempts.size() <= 5) {
                throw new IOException("the database is down");
            }
            store(events, next);
        });
        pool.runUntil(() -> attempts.size() == 2);
        assertTrue(subscription.problem().orElseThrow().contains("the database is down"));
        pool.startVm("db", "h1");
        pass(15);

        assertEquals(1, attempts.subList(0, 6).stream().distinct().count());
        assertEquals(journal.history(), copy);
        assertEquals(Optional.empty(), subscription.problem());
    }

    @Test
    void shouldSayThatNoEventsComeWhileItsHostIsOutOrHasEnded() {
        Member member = pool.start().member("h3");
        Journal.Subscription subscription = member.journal().follow("", this::store);
        ViewWatch watch = member.watch(NEVER, this::remember);
        pass(20);
        assertEquals(Optional.empty(), subscription.problem());

        member.enterMaintenance().join();
        pass(20);
        pool.startVm("db", "h1");
        pass(20);
        assertFalse(copy.stream().anyMatch(event -> event.vmName().equals("db")));
        assertTrue(subscription.problem().orElseThrow().contains("not in the pool"));

        member.rejoin().join();
        pass(20);
        assertEquals(Optional.empty(), subscription.problem());
        assertEquals(Set.copyOf(pool.member("h1").journal().history()), Set.copyOf(copy));

        member.suspend().join();
        pass(1);
        assertTrue(subscription.problem().orElseThrow().contains("has ended"));
        assertTrue(watch.problem().orElseThrow().contains("has ended"));
    }

    @Test
    void shouldGiveOnlyLaterEventsForThePresentCursor() {
        pool.startVm("earlier", "h1");
        pass(5);
        pool.member("h3").journal().follow(pool.member("h2").journal().cursor(), this::store);
        pool.startVm("later", "h1");
        pass(3);

        assertEquals(
                List.of("later"),
                copy.stream().map(JournalEvent::vmName).distinct().toList());
    }

    @Test
    void shouldShowEachChangeWithoutARefreshAndThenStayQuiet() {
        UUID vm = pool.startVm("db", "h3");
        try (ViewWatch watch = pool.member("h2").watch(NEVER, this::remember)) {
            assertEquals(
                    "h3",
                    watch.synced()
                            .join()
                            .vm(vm)
                            .flatMap(VmView::host)
                            .orElseThrow()
                            .name());

            pool.play("power-off h3");
            pass(90);
            VmView restarted = views.get(views.size() - 1).vm(vm).orElseThrow();
            assertEquals(VmView.State.RUNNING, restarted.state());
            assertEquals(
                    pool.hostOf(vm).orElseThrow().id(),
                    restarted.host().orElseThrow().id());

            pool.member("h1").operations().cordon(pool.host("h1").id()).join().orThrow();
            pass(10);
            assertTrue(views.get(views.size() - 1).host("h1").orElseThrow().isCordoned());
            int calls = views.size();
            pass(120);
            assertEquals(calls, views.size());
        }
    }

    @Test
    void shouldKeepTheLastGoodViewWhileItsHostIsOut() {
        Member member = pool.start().member("h3");
        ViewWatch watch = member.watch(Duration.ofSeconds(2), this::remember);
        pass(11);
        assertTrue(views.size() >= 5, views::toString);

        member.enterMaintenance().join();
        pass(5);
        PoolView last = watch.latest().orElseThrow();
        pass(30);
        assertSame(last, watch.latest().orElseThrow());
        assertTrue(watch.problem().orElseThrow().contains("stale"));
        ViewWatch late = member.watch(NEVER, this::remember);
        pass(5);
        late.close();
        assertThrows(CompletionException.class, late.synced()::join);

        member.rejoin().join();
        pool.runUntil(() -> watch.problem().isEmpty());
        assertTrue(watch.latest().orElseThrow().time().isAfter(last.time()));
    }

    @Test
    void shouldCallAReconcilerAgainThatHasThrown() {
        Member member = pool.start().member("h2");
        UUID vm = new UUID(0, 7);
        List<Boolean> hadEarlierView = new ArrayList<>();
        ViewWatch watch = member.watch(NEVER, (before, after) -> {
            hadEarlierView.add(before.isPresent());
            if (hadEarlierView.size() == 1) {
                throw new IllegalStateException("the database is down");
            } else if (after.vm(vm).isEmpty()) {
                var unused = member.operations()
                        .protect(VmSpec.builder(vm, "db").memoryMib(64).build());
            }
        });

        pool.runUntil(() -> watch.latest()
                .flatMap(view -> view.vm(vm))
                .map(VmView::state)
                .equals(Optional.of(VmView.State.RUNNING)));

        assertEquals(List.of(false, false, true), hadEarlierView.subList(0, 3));
    }
}
