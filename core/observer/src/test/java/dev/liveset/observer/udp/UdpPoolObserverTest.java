package dev.liveset.observer.udp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.observer.Fate;
import dev.liveset.observer.Fate.Kind;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.protocol.HostEntry;
import dev.liveset.observer.protocol.Responder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class UdpPoolObserverTest {
    private static final UUID HOST = new UUID(7, 7);
    private static final Duration PATIENT = Duration.ofMinutes(1);

    /** One socket plays a member of every pool. */
    private final List<Responder> pools = new CopyOnWriteArrayList<>();

    private DatagramChannel member;
    private List<InetSocketAddress> addresses;
    private volatile Kind kind = Kind.ALIVE;

    @BeforeEach
    void startMember() throws IOException {
        member = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        addresses = List.of((InetSocketAddress) member.getLocalAddress());
        UdpPoolObserver.daemon(this::answer, "member").start();
    }

    @AfterEach
    void stopMember() throws IOException {
        member.close();
    }

    @Test
    void shouldServeAHundredPoolsOnAFewThreadsAndLeaveNoLoopBehind() throws Exception {
        List<PoolObserver> observers = new ArrayList<>();
        List<CompletableFuture<Fate>> fenced = new ArrayList<>();
        for (int index = 0; index < 100; index++) {
            String pool = addPool("pool" + index);
            PoolObserver observer = UdpPoolObserver.open(pool, addresses, key(pool), PATIENT);
            observers.add(observer);
            assertEquals(new Fate(HOST, 3, Kind.ALIVE, pool), observer.fate(HOST));
            fenced.add(observer.whenFenced(HOST, 3));
        }
        assertTrue(fenced.stream().noneMatch(CompletableFuture::isDone));
        kind = Kind.FENCED;
        for (int index = 0; index < 100; index++) {
            assertEquals(
                    new Fate(HOST, 3, Kind.FENCED, "pool" + index),
                    fenced.get(index).get());
        }
        // One loop and four threads for callbacks. The loop of an earlier test may still be ending.
        assertTrue(
                threads("liveset-observer.*").size() <= 6,
                () -> threads("liveset-observer.*").toString());
        observers.forEach(PoolObserver::close);
        for (Thread loop : threads("liveset-observer")) {
            loop.join();
        }
    }

    @Test
    void shouldKeepAFutureWaitingThroughAKeyChange() throws Exception {
        kind = Kind.FENCED;
        try (UdpPoolObserver observer = UdpPoolObserver.open(addPool("Office"), addresses, key("other"), PATIENT)) {
            CompletableFuture<Fate> fenced = observer.whenFenced(HOST, 3);
            observer.useKeys(key("Office"));
            assertTrue(fenced.get().isFenced());
            assertEquals(Map.of(HOST, "h1"), observer.hosts());
        }
    }

    @Test
    void shouldKnowNothingWithoutAnAnswerAndCancelItsFuturesWhenClosed() {
        PoolObserver observer = UdpPoolObserver.open("Office", addresses, key("Office"), Duration.ofMillis(20));
        CompletableFuture<Fate> fenced = observer.whenFenced(HOST, 3);
        assertEquals(Kind.UNKNOWN, observer.fate(HOST, 3).kind());
        assertEquals(Map.of(), observer.hosts());
        assertFalse(fenced.isDone());
        observer.close();
        assertTrue(fenced.isCancelled());
        assertTrue(observer.whenFenced(HOST, 3).isCancelled());
        assertEquals("The observer is closed.", observer.fate(HOST).evidence());
    }

    @Test
    void shouldKeepWorkingAfterACallerWasInterrupted() {
        try (PoolObserver observer = UdpPoolObserver.open("Office", addresses, key("Office"), PATIENT)) {
            Thread.currentThread().interrupt();
            assertEquals(Kind.UNKNOWN, observer.fate(HOST).kind());
            assertTrue(Thread.interrupted());
            addPool("Office");
            assertEquals(Kind.ALIVE, observer.fate(HOST).kind());
        }
    }

    @Test
    void shouldRefuseInvalidArguments() {
        Class<IllegalArgumentException> invalid = IllegalArgumentException.class;
        List<InetSocketAddress> unresolved = List.of(InetSocketAddress.createUnresolved("h1", 21694));
        assertThrows(invalid, () -> UdpPoolObserver.open("P", List.of(), key("P")));
        assertThrows(invalid, () -> UdpPoolObserver.open("P", unresolved, key("P")));
        assertThrows(invalid, () -> UdpPoolObserver.open("P", addresses, List.of(new byte[3])));
        assertThrows(invalid, () -> UdpPoolObserver.open("P", addresses, key("P"), Duration.ZERO));
        try (PoolObserver observer = UdpPoolObserver.open("P", addresses, key("P"))) {
            assertThrows(invalid, () -> observer.fate(HOST, 0));
            assertThrows(invalid, () -> observer.whenFenced(HOST, 0));
        }
    }

    @Test
    void shouldReadAKeyFileAndNeverQuoteIt(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "# new\r\n00fF7a\n\n 80 \n");
        List<byte[]> keys = UdpPoolObserver.readKeys(file);
        assertArrayEquals(new byte[][] {{0, -1, 0x7a}, {-128}}, keys.toArray());
        for (String content : List.of("secret", "abc", "# none", "ab".repeat(1 << 20))) {
            Files.writeString(file, content);
            String message = assertThrows(IOException.class, () -> UdpPoolObserver.readKeys(file))
                    .getMessage();
            assertFalse(message.replace(file.toString(), "").contains(content), message);
        }
    }

    private String addPool(String name) {
        List<HostEntry> hosts = List.of(new HostEntry(HOST, "h1", addresses));
        pools.add(new Responder(name, key(name), 0, hosts, (host, asked) -> new Fate(host, 3, kind, name)));
        return name;
    }

    private void answer() {
        ByteBuffer question = ByteBuffer.allocate(2048);
        try {
            while (true) {
                SocketAddress observer = member.receive(question.clear());
                question.flip();
                for (Responder pool : pools) {
                    ByteBuffer answer = pool.answer(question);
                    if (answer != null) {
                        member.send(answer, observer);
                    }
                }
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private static List<byte[]> key(String pool) {
        return List.of(("the secret key of " + pool).getBytes(StandardCharsets.UTF_8));
    }

    private static List<Thread> threads(String names) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(names))
                .toList();
    }
}
