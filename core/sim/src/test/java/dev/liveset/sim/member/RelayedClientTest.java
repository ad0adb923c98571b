package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real client, with its threads and its clock, whose requests the test carries to simulated hosts. */
@Tag("slow")
@Timeout(120)
class RelayedClientTest {
    private record Request(String host, String text, CompletableFuture<String> reply) {}

    private final TestPool pool = TestPool.of(3).roomFor(64).asShipped();
    private final Queue<Request> unsent = new ConcurrentLinkedQueue<>();
    private final Set<Request> open = ConcurrentHashMap.newKeySet();
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final AtomicInteger largestReplyBytes = new AtomicInteger();
    private final AtomicInteger waitsToLose = new AtomicInteger();
    private final List<JournalEvent> heard = new CopyOnWriteArrayList<>();
    private final List<JournalEvent> followed = new CopyOnWriteArrayList<>();
    private volatile int mostBytes = Integer.MAX_VALUE;
    private final PoolClient client = PoolClient.builder().hosts(this::hosts).build();

    private Map<String, PoolClient.Transport> hosts() {
        Map<String, PoolClient.Transport> hosts = new LinkedHashMap<>();
        List.of("h1", "h2", "h3").forEach(host -> hosts.put(host, text -> exchange(host, text)));
        return hosts;
    }

    private String exchange(String host, String text) throws Exception {
        if (text.contains("vm done") && waitsToLose.getAndDecrement() > 0) {
            throw new IOException("Connection reset");
        }
        Request request = new Request(host, text, new CompletableFuture<>());
        unsent.add(request);
        try {
            String reply = request.reply.get();
            int bytes = reply.getBytes(StandardCharsets.UTF_8).length;
            largestReplyBytes.accumulateAndGet(bytes, Math::max);
            if (bytes > mostBytes) {
                throw new IOException("the message is too large");
            }
            return reply;
        } finally {
            open.remove(request);
        }
    }

    /** Runs the pool at up to five times the real speed. A request fails when its host's process is gone, as over TCP. */
    private void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertFalse(Thread.currentThread().isInterrupted(), "the time is up");
            for (Request next = unsent.poll(); next != null; next = unsent.poll()) {
                open.add(next);
                if (pool.host(next.host).isRunning()) {
                    var unused = pool.member(next.host).answer(next.text).thenAccept(next.reply::complete);
                }
            }
            pool.run(Duration.ofMillis(50));
            open.stream()
                    .filter(request -> !pool.host(request.host).isRunning() && !silent.contains(request.host))
                    .forEach(request -> request.reply.completeExceptionally(new IOException("connection refused")));
            LockSupport.parkNanos(10_000_000);
        }
    }

    private <T> T await(CompletableFuture<T> future) {
        until(future::isDone);
        return future.join();
    }

    private <T> T call(Supplier<T> blocking) {
        return await(CompletableFuture.supplyAsync(blocking, task -> new Thread(task).start()));
    }

    private long openOn(String host, String word) {
        return open.stream()
                .filter(request -> request.host.equals(host) && request.text.contains(word))
                .count();
    }

    private static boolean hasCommandOf(String origin, List<JournalEvent> events) {
        return events.stream()
                .anyMatch(event -> event instanceof JournalEvent.CommandEvent command
                        && command.origin().equals(origin));
    }

    @AfterEach
    void close() {
        client.close();
        pool.close();
    }

    @Test
    void shouldReadALongJournalInSmallRepliesAndSayWhenEvenThoseFail() {
        PoolOperations direct = pool.member("h1").operations();
        List<UUID> vms = IntStream.range(0, 50).mapToObj(n -> new UUID(7, n)).toList();
        vms.stream()
                .map(vm -> direct.add(vm, "wéb\\" + vm, 16, Map.of()))
                .toList()
                .forEach(added -> added.join().orThrow());
        for (int mib = 17; mib < 37; mib++) {
            Map<String, String> size = Map.of("memory", mib + " MiB");
            vms.stream()
                    .map(vm -> direct.setVm(vm, size))
                    .toList()
                    .forEach(set -> set.join().orThrow());
        }
        pool.run(Duration.ofSeconds(30));
        Journal journal = pool.member("h1").journal();

        mostBytes = 64 << 10;
        Journal.Subscription subscription = client.journal().follow("", (events, cursor) -> followed.addAll(events));
        // On a busy machine, a first request may run out of time instead.
        until(() -> subscription.problem().orElse("").contains("too large"));

        mostBytes = Integer.MAX_VALUE;
        client.journal().addListener(heard::add, Runnable::run, 0);
        assertEquals(journal.history(), call(client.journal()::history));
        assertEquals(journal.history(vms.get(0)), call(() -> client.journal().history(vms.get(0))));
        assertEquals(journal.after(0), call(() -> client.journal().after(0)));
        until(() -> followed.equals(journal.history()) && heard.equals(journal.after(0)));
        until(() -> subscription.problem().isEmpty());
        assertTrue(
                largestReplyBytes.get() > 100 << 10 && largestReplyBytes.get() <= 128 << 10,
                largestReplyBytes::toString);
    }

    @Test
    void shouldLeaveASilentHostWithinTenSeconds() {
        pool.startVm("db", "h2");
        pool.run(Duration.ofSeconds(5));
        client.journal().addListener(heard::add, Runnable::run, 0);
        client.journal().follow("", (events, cursor) -> followed.addAll(events));
        ViewWatch watch = client.watch(Duration.ofDays(1), (before, after) -> {});
        await(watch.synced());
        until(() -> !heard.isEmpty() && !followed.isEmpty() && openOn("h1", "wait=true") == 3);

        silent.add("h1");
        pool.play("power-off h1");
        long begunNanos = System.nanoTime();
        pool.member("h2")
                .as("alice")
                .operations()
                .cordon(pool.host("h3").id())
                .join()
                .orThrow();
        until(() -> hasCommandOf("alice", heard) && hasCommandOf("alice", followed));

        // Real time is what this promise is about. The client's own limit of 7 s leaves a busy machine 3 s.
        assertTrue(System.nanoTime() - begunNanos < Duration.ofSeconds(10).toNanos());
        until(() -> watch.latest().orElseThrow().host("h3").orElseThrow().isCordoned());
        until(() -> Set.copyOf(followed)
                .equals(Set.copyOf(pool.member("h2").journal().history())));
        assertEquals(Set.copyOf(followed).size(), followed.size());
        assertEquals(Optional.of(pool.host("h2").id()), watch.latest().map(PoolView::observer));
        until(() -> !pool.member("h2").journal().openProblems().isEmpty());
        assertEquals(
                pool.member("h2").journal().openProblems().get(0).code(),
                call(client.journal()::openProblems).get(0).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "power cut", "maintenance"})
    void shouldWaitForAHostsReturnAlthoughTheRelayingHostHasA(String mishap) {
        UUID away = pool.start().host("h3").id();
        PoolOperations direct = pool.member("h2").operations();
        direct.tolerate(0).join().orThrow();
        direct.beginMaintenance(away).join().orThrow();
        await(client.operations().awaitMaintenance(away)).orThrow();
        CompletableFuture<CommandResult> back = client.operations().awaitReturn(away);
        until(() -> openOn("h1", "finished") > 0);

        switch (mishap) {
            case "restart" -> pool.play("restart-agent h1 for 1");
            case "maintenance" -> pool.member("h1").enterMaintenance().join();
            default -> {
                silent.add("h1");
                pool.play("power-off h1");
            }
        }
        until(() -> openOn("h2", "finished") > 0
                || mishap.equals("restart") && pool.host("h1").isRunning());
        pool.run(Duration.ofSeconds(30));
        assertFalse(back.isDone());
        direct.endMaintenance(away).join().orThrow();

        await(back).orThrow();
    }

    @Test
    void shouldRepeatALostWaitAndSayWhyWhenItGivesUp() {
        UUID vm = pool.startVm("db", "h3");

        waitsToLose.set(2);
        assertEquals(CommandResult.OK, await(client.operations().stop(vm).done()));

        waitsToLose.set(Integer.MAX_VALUE);
        CommandResult result = await(client.operations().start(vm).done());
        assertEquals(CommandResult.Status.UNKNOWN, result.status());
        assertTrue(result.sentence().contains("Connection reset"), result.sentence());
        assertEquals("Connection reset", result.cause().orElseThrow().getMessage());
    }

    @Test
    void shouldStopAskingForAWaitThatIsCancelled() {
        UUID away = pool.start().host("h3").id();
        pool.play("power-off h3");
        pool.run(Duration.ofSeconds(40));
        CompletableFuture<CommandResult> back = client.operations().awaitReturn(away);
        until(() -> openOn("h1", "finished") > 0);

        assertTrue(back.cancel(false));

        AtomicInteger quietRounds = new AtomicInteger();
        until(() -> quietRounds.updateAndGet(rounds -> open.isEmpty() && unsent.isEmpty() ? rounds + 1 : 0) > 100);
    }
}
