package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.ConnectionState;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.TestMachine;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.Replies;
import dev.liveset.member.control.SocketClient;
import dev.liveset.member.journal.JournalBatch;
import dev.liveset.member.journal.JournalCursor;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.view.Finding;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose host is away, of another release, or surrounded by bad clients. */
@Timeout(90)
class PoolClientTest {
    private static final UUID HOST = new UUID(1, 1);
    private static final UUID VM = new UUID(0, 7);
    private static final String END = "\nidentity\nend";

    @TempDir
    Path root;

    @Test
    void shouldPromiseNothingWithoutAHost() {
        try (PoolClient pool = PoolClient.connect(root)) {
            assertEquals(Fate.Kind.UNKNOWN, pool.fate(HOST, 5).kind());
            assertEquals(OptionalLong.empty(), pool.protectedIncarnation());
            assertEquals(
                    CommandResult.Status.REFUSED,
                    pool.operations().start(VM).done().join().status());
            assertInstanceOf(
                    LivesetException.class,
                    assertThrows(CompletionException.class, pool.view()::join).getCause());
            assertThrows(LivesetException.class, pool.journal()::history);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "0\naccepted\tticket=1", "0\nend", "<html>"})
    void shouldNeverRepeatACommandWhoseAnswerIsLost(String reply) {
        AtomicInteger sent = new AtomicInteger();
        try (PoolClient pool = PoolClient.over(request -> {
            sent.incrementAndGet();
            return reply;
        })) {
            assertEquals(
                    CommandResult.Status.UNKNOWN,
                    pool.operations().stop(VM).done().join().status());
            assertEquals(1, sent.get());
        }
    }

    @Test
    void shouldNotCallThePoolUnreachableForOneLostAnswer() {
        String hello = "0\nhost\tid=" + HOST + END;
        Iterator<String> onlyOnce = List.of(hello).iterator();
        try (PoolClient pool =
                PoolClient.overAny(List.<PoolClient.Transport>of(request -> onlyOnce.next(), request -> hello))) {
            assertEquals(
                    CommandResult.Status.UNKNOWN,
                    pool.operations().poolOn().join().status());
            assertEquals(ConnectionState.CONNECTED, pool.connectionState());
        }
    }

    @Test
    void shouldNotTakeTheErrorPageOfAProxyForAConnection() {
        try (PoolClient pool = PoolClient.over(request -> "<html>")) {
            assertThrows(LivesetException.class, pool::id);
            assertEquals(ConnectionState.UNREACHABLE, pool.connectionState());
        }
    }

    private static String whyNoAnswer(PoolClient client) {
        try (client) {
            LivesetException failure = assertThrows(LivesetException.class, client::id);
            assertEquals(Reason.UNREACHABLE, failure.reason());
            return failure.getMessage();
        }
    }

    @Test
    void shouldGiveTheCauseOfARelayOnce() {
        try (PoolClient agent = PoolClient.connect(root)) {
            String direct = whyNoAnswer(PoolClient.connect(root));

            assertEquals(
                    direct,
                    whyNoAnswer(PoolClient.over(request -> agent.answer(request).get())));
            assertEquals(
                    direct,
                    whyNoAnswer(PoolClient.over(request -> agent.answer(request).join())));
        }
    }

    @Test
    void shouldNameTheHostAndAnExceptionWithoutAMessage() {
        PoolClient.Transport refusing = request -> {
            throw new ConnectException();
        };

        String why = whyNoAnswer(
                PoolClient.builder().hosts(() -> Map.of("kvm7", refusing)).build());

        assertTrue(why.contains("(host kvm7: java.net.ConnectException)"), why);
    }

    @Test
    void shouldTellAnUnreadableListOfHostsFromAnEmptyOne() {
        String unreadable = whyNoAnswer(PoolClient.builder()
                .hosts(() -> {
                    throw new IllegalStateException("the database is down");
                })
                .build());
        String empty = whyNoAnswer(PoolClient.builder().hosts(Map::of).build());

        assertTrue(unreadable.contains("the database is down"), unreadable);
        assertTrue(empty.contains("the client has no hosts"), empty);
    }

    @Test
    void shouldEndAWaitWhenItIsClosed() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(1);
        PoolClient pool = PoolClient.over(request -> {
            sent.countDown();
            return new LinkedBlockingQueue<String>().take();
        });
        CompletableFuture<CommandResult> underWay = pool.operations().poolOn();
        CompletableFuture<CommandResult> waiting = pool.operations().poolOff();
        sent.await();
        assertFalse(underWay.cancel(false));
        pool.close();
        assertEquals(CommandResult.Status.UNKNOWN, underWay.join().status());
        assertEquals(CommandResult.Status.REFUSED, waiting.join().status());
    }

    @Test
    void shouldNotTakeTheFateOfAnotherIncarnation() {
        String fenced =
                Replies.of(List.of(ValueText.of(new Fate(HOST, 4, Fate.Kind.FENCED, "")), PoolIdentity.UNKNOWN.line()));
        try (PoolClient pool = PoolClient.over(request -> fenced)) {
            assertEquals(Fate.Kind.FENCED, pool.fate(HOST, 4).kind());
            assertEquals(Fate.Kind.UNKNOWN, pool.fate(HOST, 5).kind());
            assertEquals(Fate.Kind.UNKNOWN, pool.fate(VM).kind());
        }
    }

    @Test
    void shouldReadTheViewOfALaterRelease() {
        String reply = "0\npool\tname=p\tobserver=" + HOST + "\tcolour=red\nweather\tsun=true\nhost\tid="
                + HostId.of(HOST).value() + "\tslot=3\tname=h\tstate=ASLEEP\nvm\tid=" + VM
                + "\tname=db\tmemory=1\tstate=FLYING\thost=3\tattributes=wings=2\nproblem\tcode=NEW\tmessage=Hello."
                + END;
        try (PoolClient pool = PoolClient.over(request -> reply)) {
            PoolView view = pool.view().join();
            assertEquals("[db UNKNOWN on h]", view.vms().toString());
            assertEquals(HostView.State.UNKNOWN, view.hosts().get(0).state());
            assertEquals("Hello.", view.problems().get(0).message());
        }
    }

    @Test
    void shouldKeepAPlannedProblemFromBecomingAnAlert() {
        Finding sent = Finding.of(Problem.Code.OVERCOMMITTED, "Too full.", "Wait.");

        assertTrue(ValueText.problem(ValueText.of("problem", sent)).isAlert());
        assertFalse(ValueText.problem(ValueText.of("problem", sent.asPlanned())).isAlert());
    }

    @Test
    void shouldRelayOnlyTheRequestsOfClients() {
        try (PoolClient pool = PoolClient.over(request -> "0\nend")) {
            assertTrue(pool.answer("host\tend-now").join().startsWith("2\n"));
            assertTrue(pool.answer("call\tx\nhost\tend-now").join().startsWith("2\n"));
        }
    }

    @Test
    @Tag("slow")
    void shouldOutliveItsHostsProcessAndSilentClients() throws Exception {
        TestMachine machine = new TestMachine(root, "h1", HOST);
        Supplier<Member> start = () -> machine.builder()
                .createIfMissing("p", TestMachine.TIMINGS, 10)
                .controlSocket()
                .join()
                .join();
        BlockingQueue<JournalEvent> events = new LinkedBlockingQueue<>();
        List<JournalEvent> seen = new ArrayList<>();
        List<SocketChannel> silent = new ArrayList<>();
        try (PoolClient pool = PoolClient.connect(root.resolve("h1"))) {
            pool.journal().addListener(events::add, Runnable::run, 0);
            try (Member member = start.get()) {
                for (int count = 0; count < 400; count++) {
                    silent.add(
                            SocketChannel.open(UnixDomainSocketAddress.of(SocketClient.socketIn(root.resolve("h1")))));
                }
                assertEquals(member.id(), pool.id());
                pool.operations()
                        .protect(VmSpec.builder(VM, "db").memoryMib(64).build())
                        .join()
                        .orThrow();
                pool.operations().start(VM).done().join().orThrow();
                // The journal omits a run that begins and ends between two of the master's looks.
                do {
                    seen.add(events.take());
                } while (seen.get(seen.size() - 1).type() != JournalEvent.Type.VM_STARTED);
            }
            assertEquals(Fate.Kind.UNKNOWN, pool.fate(HOST).kind());
            assertFalse(machine.armed);
            try (Member member = start.get()) {
                pool.operations().stop(VM).done().join().orThrow();
                do {
                    seen.add(events.take());
                } while (seen.get(seen.size() - 1).type() != JournalEvent.Type.VM_STOPPED);
                assertEquals(member.journal().after(0).subList(0, seen.size()), seen);
                assertEquals(List.of("start", "disarm", "stop"), machine.history);
            }
        } finally {
            for (SocketChannel channel : silent) {
                channel.close();
            }
        }
    }

    @Test
    void shouldPreferAHostInThePoolAndSayWhenNoneAnswers() {
        Map<UUID, String> hosts = new ConcurrentHashMap<>(Map.of(HOST, "\tout=true", VM, ""));
        Function<UUID, PoolClient.Transport> transport =
                id -> request -> "0\nhost\tid=" + id + Objects.requireNonNull(hosts.get(id)) + END;
        PoolClient pool = PoolClient.overAny(List.of(transport.apply(HOST), transport.apply(VM)));
        try (pool) {
            assertEquals(ConnectionState.UNTRIED, pool.connectionState());
            assertEquals(VM, pool.id());
            hosts.remove(VM);
            assertEquals(HOST, pool.id());
            assertEquals(ConnectionState.CONNECTED, pool.connectionState());

            hosts.clear();
            CommandResult result = pool.operations().poolOn().join();
            assertEquals(CommandResult.Status.REFUSED, result.status());
            assertEquals(Reason.UNREACHABLE, result.reason());
            assertEquals(
                    Reason.UNREACHABLE,
                    assertThrows(LivesetException.class, pool::id).reason());
            assertEquals(ConnectionState.UNREACHABLE, pool.connectionState());
            assertThrows(IllegalArgumentException.class, () -> pool.journal().after(5));
        }
        assertEquals(ConnectionState.CLOSED, pool.connectionState());
    }

    @Test
    @Tag("slow")
    void shouldMoveOnFromAHostThatHangs() {
        PoolClient.Transport hanging = request -> new LinkedBlockingQueue<String>().take();
        try (PoolClient pool = PoolClient.overAny(List.of(hanging, request -> "0\nhost\tid=" + HOST + END))) {
            assertEquals(HOST, pool.id());
        }
    }

    @Test
    void shouldGiveAGapToAListenerThatWasAddedWithoutAHost() throws InterruptedException {
        AtomicInteger requests = new AtomicInteger();
        BlockingQueue<JournalEvent> events = new LinkedBlockingQueue<>();
        try (PoolClient pool =
                PoolClient.over(request -> requests.incrementAndGet() == 1 ? "" : "0\njournal\tposition=9" + END)) {
            pool.journal().addListener(events::add);

            JournalEvent first = events.take();
            assertEquals(JournalEvent.Type.GAP, first.type());
            assertEquals(9, first.position());
        }
    }

    @Test
    @Tag("release")
    void shouldNotCallAHostUnreachableThatKeepsAcceptingCommands() {
        AtomicInteger accepted = new AtomicInteger();
        PoolClient.Transport slow = request -> {
            if (!request.contains("pool on")) {
                return "0\nhost\tid=" + HOST + END;
            }
            LockSupport.parkNanos(Connection.LIMIT.toNanos() / 20);
            accepted.incrementAndGet();
            return "0\nticket\tticket=1" + END;
        };
        try (PoolClient pool = PoolClient.overAny(List.of(slow, slow))) {
            var answers = IntStream.range(0, 44)
                    .mapToObj(any -> pool.operations().poolOn())
                    .toList();
            while (accepted.get() < answers.size()
                    && !answers.get(answers.size() - 1).isDone()) {
                LockSupport.parkNanos(50_000_000);
            }

            assertEquals(answers.size(), accepted.get());
        }
    }

    @Test
    void shouldFollowAFailureOnceAlthoughTheNextMasterLacksItsFirstRecord() throws InterruptedException {
        PoolIdentity identity = new PoolIdentity("p", "c".repeat(32));
        Queue<JournalEntry> entries = new ConcurrentLinkedQueue<>(List.of(
                new JournalEntry(0, 1, 0, JournalEvent.Type.HOST_FAILED, 0, Map.of()),
                new JournalEntry(1, 2, 0, JournalEvent.Type.HOST_FAILED, 0, Map.of()),
                new JournalEntry(1, 3, 2, JournalEvent.Type.HOST_JOINED, 0, Map.of())));
        BlockingQueue<JournalEvent.Type> followed = new LinkedBlockingQueue<>();
        try (PoolClient pool = PoolClient.over(request -> {
            JournalEntry next = request.contains("journal since") ? entries.poll() : null;
            List<Line> lines = JournalText.of(new JournalBatch(
                    next == null ? List.of() : List.of(new Positioned(next, next.stamp())), JournalCursor.BEGINNING));
            Line host = Line.of("host").with("id", HOST).build();
            return Replies.of(Stream.of(List.of(host), lines, List.of(identity.line()))
                    .flatMap(List::stream)
                    .toList());
        })) {
            pool.journal().follow("", (events, cursor) -> events.forEach(event -> followed.add(event.type())));

            assertEquals(JournalEvent.Type.HOST_FAILED, followed.take());
            assertEquals(JournalEvent.Type.HOST_JOINED, followed.take());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveTheTransportsExceptionWithTheResult(boolean isChecked) {
        Exception thrown = isChecked ? new IOException("Connection reset") : new IllegalStateException("No token");
        try (PoolClient pool = PoolClient.over(request -> {
            throw thrown;
        })) {
            for (CommandResult result : List.of(
                    pool.operations().poolOn().join(),
                    pool.operations().start(VM).done().join())) {
                assertEquals(Reason.UNREACHABLE, result.reason());
                Throwable cause = result.cause().orElseThrow();
                assertEquals(thrown, isChecked ? cause : cause.getCause());
                assertEquals(
                        cause,
                        assertThrows(LivesetException.class, result::orThrow).getCause());
            }
        }
    }
}
