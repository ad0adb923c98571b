package dev.liveset.observer.udp;

import dev.liveset.observer.Fate;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.protocol.ObserverSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * An observer that sends signed UDP datagrams to the heartbeat addresses of a pool's hosts. It learns the addresses of
 * the other hosts from the members, and so follows changes of the pool. Each observer has one socket. All observers in
 * a JVM share one thread for the network, and up to four for callbacks.
 */
@NullMarked
public final class UdpPoolObserver implements PoolObserver {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(1);
    private static final int CALLBACK_THREADS = 4;
    /** So that a flood on one socket cannot starve the other observers. */
    private static final int DATAGRAMS_PER_TURN = 64;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Executor CALLBACKS = callbackThreads();

    private final DatagramChannel socket;
    /** Guarded by itself. */
    private final ObserverSession session;

    private final Set<CompletableFuture<Fate>> waiting = ConcurrentHashMap.newKeySet();

    private UdpPoolObserver(String pool, List<InetSocketAddress> members, List<byte[]> keys, Duration timeout)
            throws IOException {
        session = new ObserverSession(pool, members, keys, RANDOM.nextLong(), timeout.toNanos(), this::send);
        socket = DatagramChannel.open();
    }

    /**
     * Opens an observer that waits up to 2 s for an answer. The pool need not be running yet.
     *
     * @param pool the name of the pool
     * @param members the heartbeat addresses of some of the pool's hosts; at least one of these hosts must be a member
     *     when the observer first reaches the pool
     * @param keys the pool's key, or the old and the new key during a key change. Give an empty list for a pool without
     *     a key; anyone on the network can then forge answers.
     * @throws IllegalArgumentException if there is no address, or if an address or a key is invalid
     * @throws UncheckedIOException if no socket can be opened
     */
    public static UdpPoolObserver open(String pool, List<InetSocketAddress> members, List<byte[]> keys) {
        return open(pool, members, keys, DEFAULT_TIMEOUT);
    }

    /**
     * Like {@link #open(String, List, List)}, but with a different timeout.
     *
     * @param timeout how long a question waits for its answer; positive, and one minute at most
     */
    public static UdpPoolObserver open(
            String pool, List<InetSocketAddress> members, List<byte[]> keys, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException("The timeout must be positive and one minute at most, not " + timeout);
        }
        UdpPoolObserver observer = null;
        try {
            observer = new UdpPoolObserver(pool, members, keys, timeout);
            observer.socket.bind(null).configureBlocking(false);
            ObserverLoop.add(observer, observer.socket);
            return observer;
        } catch (IOException e) {
            if (observer != null) {
                observer.close();
            }
            throw new UncheckedIOException("The observer of the pool " + pool + " cannot open a socket.", e);
        }
    }

    /**
     * Reads a copy of the hosts' key file, which has one hexadecimal key per line. Blank lines and lines that start
     * with {@code #} are ignored. The line {@code none}, of a pool that is getting its first key, gives an empty key.
     *
     * @throws IOException if the file cannot be read, is malformed, exceeds 1 MiB or has no key
     */
    public static List<byte[]> readKeys(Path file) throws IOException {
        if (Files.size(file) > 1 << 20) {
            throw new IOException("The key file " + file + " is larger than 1 MiB, which is the limit.");
        }
        List<byte[]> keys = new ArrayList<>();
        for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\\R", -1)) {
            String hex = line.replace("\uFEFF", "").strip();
            if (hex.isEmpty() || hex.startsWith("#")) {
                continue;
            }
            if (hex.contains("\uFFFD") || hex.contains("\0")) {
                throw new IOException("The key file " + file + " is not UTF-8 text. Save it as UTF-8.");
            }
            if (hex.equals("none")) {
                keys.add(new byte[0]);
                continue;
            }
            if (hex.length() % 2 != 0 || !hex.matches("\\p{XDigit}+")) {
                throw new IOException("The key file " + file + " has a line that is not hexadecimal.");
            }
            byte[] key = new byte[hex.length() / 2];
            for (int i = 0; i < key.length; i++) {
                key[i] = (byte) Integer.parseInt(hex, 2 * i, 2 * i + 2, 16);
            }
            keys.add(key);
        }
        if (keys.isEmpty()) {
            throw new IOException("The key file " + file + " has no key.");
        }
        return keys;
    }

    /**
     * Replaces the keys. Futures that are waiting keep waiting. The observer gets answers from every member with which
     * it has a key in common.
     */
    public void useKeys(List<byte[]> keys) {
        synchronized (session) {
            session.useKeys(keys);
        }
    }

    @Override
    public Fate fate(UUID host) {
        return ask(host, ObserverSession.NEWEST);
    }

    @Override
    public Fate fate(UUID host, long incarnation) {
        return ask(host, positive(incarnation));
    }

    @Override
    public Map<UUID, String> hosts() {
        return await(result -> session.askForHosts(System.nanoTime(), result), Map.of());
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    public CompletableFuture<Fate> whenFenced(UUID host, long incarnation) {
        Objects.requireNonNull(host, "host");
        CompletableFuture<Fate> fenced = new CompletableFuture<>();
        synchronized (session) {
            session.watch(
                    System.nanoTime(),
                    host,
                    positive(incarnation),
                    () -> !fenced.isDone(),
                    fate -> CALLBACKS.execute(() -> fenced.complete(fate)));
        }
        waiting.add(fenced);
        var unused = fenced.whenComplete((fate, failure) -> waiting.remove(fenced));
        if (!socket.isOpen()) {
            fenced.cancel(false);
        }
        ObserverLoop.wakeup();
        return fenced;
    }

    @Override
    public void close() {
        synchronized (session) {
            session.close();
        }
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is no longer used.
        }
        ObserverLoop.remove(this);
        waiting.forEach(future -> future.cancel(false));
    }

    /** Returns the time until the next call. */
    long advance() {
        synchronized (session) {
            return session.advance(System.nanoTime());
        }
    }

    void receive(ByteBuffer buffer) {
        try {
            for (int count = 0; count < DATAGRAMS_PER_TURN && socket.receive(buffer.clear()) != null; count++) {
                synchronized (session) {
                    session.onDatagram(System.nanoTime(), buffer.flip());
                }
            }
        } catch (IOException e) {
            // The observer was closed, or an answer is lost and its question will be repeated.
        }
    }

    private void send(InetSocketAddress member, ByteBuffer datagram) {
        try {
            socket.send(datagram, member);
        } catch (IOException | UnsupportedAddressTypeException e) {
            // This machine may have no route to one of the heartbeat networks. The question goes to the others too.
        }
    }

    private Fate ask(UUID host, long incarnation) {
        Fate interrupted = new Fate(host, incarnation, Fate.Kind.UNKNOWN, "The thread that asked was interrupted.");
        return await(result -> session.ask(System.nanoTime(), host, incarnation, result), interrupted);
    }

    private <T> T await(Consumer<Consumer<T>> question, T ifInterrupted) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        synchronized (session) {
            question.accept(answer::complete);
        }
        ObserverLoop.wakeup();
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ifInterrupted;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a question never fails", e);
        }
    }

    private static long positive(long incarnation) {
        if (incarnation <= 0) {
            throw new IllegalArgumentException("An incarnation is a positive number, not " + incarnation + ".");
        }
        return incarnation;
    }

    /** The queue is bounded by the number of futures that the application has asked for. */
    private static Executor callbackThreads() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                CALLBACK_THREADS,
                CALLBACK_THREADS,
                5,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                body -> daemon(body, "liveset-observer-callback"));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    static Thread daemon(Runnable body, String name) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        return thread;
    }
}
