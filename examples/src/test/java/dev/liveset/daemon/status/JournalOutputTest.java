package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.member.Journal;
import dev.liveset.member.Member;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import dev.liveset.sim.TestPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code why} and the alerts make of the journal. */
@Tag("slow")
class JournalOutputTest {
    private final TestPool pool = TestPool.of(3);

    @AfterEach
    void close() {
        pool.close();
    }

    private WhyText why(String host, String name) {
        return new WhyText(pool.member(host), pool.await(pool.member(host).view()), name);
    }

    @Test
    void shouldTellTheSameStoryOnEveryHost() {
        pool.startVm("db", "h3");
        pool.play("1 power-off h3").run(Duration.ofSeconds(15));
        pool.await(pool.member("h2").as("alice").operations().setPool("ha", "no"));
        pool.run(Duration.ofSeconds(1));

        assertEquals(why("h1", "db").json(), why("h2", "db").json());
        String host = why("h2", "h3").text(false, true);
        assertTrue(host.matches("(?s)h3 is offline.*1 VM restarted on h. in . s. On h.: db.*HOST_REMOVED: .*"), host);
        String all = why("h1", null).text(false, false);
        assertTrue(all.matches("(?s).*alice on h2: switch HA off. Done.*--all shows \\d+ more."), all);
        assertTrue(why("h1", null).text(true, false).contains("switch HA on"));
        assertTrue(why("h1", "h2").text(false, false).contains("switch HA off"));
        assertThrows(LivesetException.class, () -> why("h1", "dbb"));
    }

    /** Returns how many events a client fetches from h1 to explain a name. */
    private long eventsFetchedFor(String name) throws Exception {
        Member member = pool.member("h1");
        PoolView view = pool.await(member.view());
        BlockingQueue<Runnable> forPool = new LinkedBlockingQueue<>();
        AtomicLong events = new AtomicLong();
        try (PoolClient client = PoolClient.over(request -> {
            String reply = CompletableFuture.supplyAsync(() -> pool.await(member.answer(request)), forPool::add)
                    .get();
            events.addAndGet(
                    reply.lines().filter(line -> line.startsWith("event\t")).count());
            return reply;
        })) {
            CompletableFuture<WhyText> text = CompletableFuture.supplyAsync(() -> new WhyText(client, view, name));
            var unused = text.whenComplete((any, failure) -> forPool.add(() -> {}));
            while (!text.isDone()) {
                forPool.take().run();
            }
            assertEquals(why("h1", name).json(), text.get().json());
        }
        return events.get();
    }

    @Test
    void shouldFetchOnlyTheEventsThatItShows() throws Exception {
        UUID db = pool.startVm("db", "h3");
        pool.startVm("web", "h1");
        pool.play("power-off h3").run(Duration.ofSeconds(30));
        Journal journal = pool.member("h1").journal();

        assertEquals(journal.history(db).size(), eventsFetchedFor("db"));
        // The failure, the loss and the restart tell the outcome of the failover.
        assertEquals(journal.history(pool.host("h3").id()).size() + 3, eventsFetchedFor("h3"));
        assertEquals(journal.history().size(), eventsFetchedFor(null));
    }

    @Test
    void shouldNameTheHostInAnAlertThatOnlyItCanSee(@TempDir Path root) throws Exception {
        pool.play("fail-all-storage for 30").run(Duration.ofSeconds(25));
        Member member = pool.member("h2");
        List<String> lines = new ArrayList<>();
        assertTrue(why("h1", null).text(true, false).contains("On h2: Problem: This host cannot access"));

        new AlertWatch(member, new AlertProgram(null, any -> {}), root, lines::add)
                .deliver(() -> pool.await(member.view()));

        assertTrue(
                lines.stream().anyMatch(line -> line.startsWith("LIVESET: On h2: This host cannot access")),
                lines::toString);
    }

    @Test
    void shouldDeliverAnAlertOnceInThePoolAlsoAfterARestart(@TempDir Path root) throws Exception {
        pool.play("power-off h3").run(Duration.ofSeconds(25));
        List<Integer> logged = new ArrayList<>();
        // The first process cannot deliver it, the second does, and the third has nothing to do.
        for (Path program : Arrays.asList(root.resolve("missing"), null, null)) {
            List<String> lines = new ArrayList<>();
            for (String host : List.of("h1", "h2")) {
                Member member = pool.member(host);
                new AlertWatch(
                                member,
                                new AlertProgram(program, any -> {}),
                                Files.createDirectories(root.resolve(host)),
                                lines::add)
                        .deliver(() -> pool.await(member.view()));
            }
            lines.forEach(line -> assertTrue(line.startsWith("HA_HOST_FAILED: h3 stopped responding"), line));
            logged.add(lines.size());
        }

        assertEquals(List.of(1, 1, 0), logged);
    }
}
