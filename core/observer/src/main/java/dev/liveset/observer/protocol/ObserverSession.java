package dev.liveset.observer.protocol;

import dev.liveset.observer.Fate;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * An observer's side of the conversation with one pool. Time and datagrams go in, and datagrams and results come out.
 * Call {@link #advance} after every other call, and again when the time that it returns has passed. Not thread-safe.
 *
 * <p>Every question has a new number, and only an answer that repeats the session and the number counts, once and
 * before the timeout. An accepted answer was therefore true at some time after the question was asked.
 */
public final class ObserverSession {
    /** Stands for a host's newest incarnation, whatever its number is. */
    public static final long NEWEST = 0;

    private static final int MAX_WATCHES = 1024;
    private static final int MAX_HOSTS = 1024;
    private static final long FIRST_RETRY_NANOS = 50_000_000;
    private static final long LONGEST_RETRY_NANOS = 500_000_000;
    private static final long OTHER_MEMBERS_NANOS = 300_000_000;
    private static final long WATCH_NANOS = 500_000_000;
    private static final long REFRESH_NANOS = 2_000_000_000;
    private static final UUID NO_HOST = new UUID(0, 0);

    private final String pool;
    private final long session;
    private final long timeoutNanos;
    private final BiConsumer<InetSocketAddress, ByteBuffer> network;
    private final MemberAddresses addresses;
    private final NewestIncarnations newest = new NewestIncarnations();
    private final Map<Long, Exchange> exchanges = new LinkedHashMap<>();
    private Envelope envelope;
    private long lastNumber;
    private int watches;
    private boolean refreshes;
    private boolean closed;

    /**
     * @param members the heartbeat addresses of some of the pool's hosts
     * @param keys one or two of the pool's keys; empty if the pool has none
     * @param session a random number, so that no answer to an earlier session is accepted
     * @param network sends a datagram or loses it; must not call back into this session
     */
    public ObserverSession(
            String pool,
            List<InetSocketAddress> members,
            List<byte[]> keys,
            long session,
            long timeoutNanos,
            BiConsumer<InetSocketAddress, ByteBuffer> network) {
        this.pool = pool;
        this.session = session;
        this.timeoutNanos = timeoutNanos;
        this.network = network;
        addresses = new MemberAddresses(members);
        envelope = new Envelope(pool, keys);
    }

    /** Replaces the keys, also for the questions that are under way. */
    public void useKeys(List<byte[]> keys) {
        envelope = new Envelope(pool, keys);
    }

    /** Asks for a fate. The result is reported exactly once, by the timeout at the latest. */
    public void ask(long nowNanos, UUID host, long incarnation, Consumer<Fate> result) {
        begin(new FateExchange(nowNanos, host, incarnation, (fate, atNanos) -> result.accept(fate)));
    }

    /** Asks for the hosts' ids and names. The result is empty if no member answers. */
    public void askForHosts(long nowNanos, Consumer<Map<UUID, String>> result) {
        begin(new HostsExchange(nowNanos, List.of(), 0, (hosts, atNanos) -> {
            Map<UUID, String> names = new LinkedHashMap<>();
            hosts.forEach(host -> names.put(host.id, host.name));
            result.accept(Collections.unmodifiableMap(names));
        }));
    }

    /**
     * Asks again and again until the incarnation is fenced, and then reports its fate.
     *
     * @param isWanted ends the watch without a result by returning false
     */
    public void watch(long nowNanos, UUID host, long incarnation, BooleanSupplier isWanted, Consumer<Fate> fenced) {
        if (watches == MAX_WATCHES) {
            throw new IllegalStateException(MAX_WATCHES
                    + " futures are already waiting for a host to be fenced. Cancel those that you no longer need.");
        }
        watches++;
        watchFrom(nowNanos, host, incarnation, isWanted, fenced);
    }

    private void watchFrom(
            long startNanos, UUID host, long incarnation, BooleanSupplier isWanted, Consumer<Fate> fenced) {
        begin(new FateExchange(startNanos, host, incarnation, (fate, nowNanos) -> {
            if (fate.isFenced()) {
                watches--;
                fenced.accept(fate);
            } else if (closed || !isWanted.getAsBoolean()) {
                watches--;
            } else {
                watchFrom(nowNanos + WATCH_NANOS, host, incarnation, isWanted, fenced);
            }
        }));
    }

    /** Handles a received datagram. Anything but the timely and authentic answer to an open question is ignored. */
    public void onDatagram(long nowNanos, ByteBuffer datagram) {
        ByteBuffer content = envelope.open(Envelope.ANSWER, datagram);
        if (content == null) {
            return;
        }
        Runnable consequence;
        try {
            Question question = Question.read(content);
            Exchange exchange = exchanges.get(question.number);
            if (exchange == null || !exchange.question.isSameAs(question) || nowNanos - exchange.deadlineNanos >= 0) {
                return;
            }
            consequence = exchange.read(nowNanos, content);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return; // A malformed answer counts as lost.
        }
        consequence.run();
    }

    /** Sends the questions that are due, and ends those that have timed out. Returns the time until the next call. */
    public long advance(long nowNanos) {
        if (!refreshes) {
            refreshes = true;
            refreshAt(nowNanos);
        }
        for (Exchange exchange : new ArrayList<>(exchanges.values())) {
            exchange.advance(nowNanos);
        }
        long waitNanos = REFRESH_NANOS;
        for (Exchange exchange : exchanges.values()) {
            waitNanos = Math.min(waitNanos, Math.min(exchange.sendNanos - nowNanos, exchange.deadlineNanos - nowNanos));
        }
        return Math.max(0, waitNanos);
    }

    /** Ends all open and future questions without an answer. */
    public void close() {
        closed = true;
        List<Exchange> open = new ArrayList<>(exchanges.values());
        exchanges.clear();
        open.forEach(exchange -> exchange.giveUp(exchange.deadlineNanos));
    }

    /** Keeps the members' addresses up to date, so that the observer outlives the hosts that it was given. */
    private void refreshAt(long startNanos) {
        if (!closed) {
            begin(new HostsExchange(
                    startNanos, List.of(), 0, (hosts, nowNanos) -> refreshAt(nowNanos + REFRESH_NANOS)));
        }
    }

    private void begin(Exchange exchange) {
        if (closed) {
            exchange.giveUp(exchange.deadlineNanos);
        } else {
            exchanges.put(exchange.question.number, exchange);
        }
    }

    /** One question. It goes to one address first, and to more addresses each time it is repeated. */
    private abstract class Exchange {
        final Question question;
        long sendNanos;
        long deadlineNanos;
        private long retryNanos = FIRST_RETRY_NANOS;
        private int recipients = 1;
        private int position = addresses.nextStart();

        Exchange(long startNanos, int topic, UUID host, long argument) {
            question = new Question(session, ++lastNumber, topic, host, argument);
            sendNanos = startNanos;
            deadlineNanos = startNanos + timeoutNanos;
        }

        /** Decodes an answer without changing anything, and returns what to do about it. */
        abstract Runnable read(long nowNanos, ByteBuffer answer);

        abstract void giveUp(long nowNanos);

        final void advance(long nowNanos) {
            if (nowNanos - deadlineNanos >= 0) {
                end();
                giveUp(nowNanos);
            } else if (nowNanos - sendNanos >= 0) {
                send();
                sendNanos = nowNanos + retryNanos;
                retryNanos = Math.min(2 * retryNanos, LONGEST_RETRY_NANOS);
            }
        }

        final void askEveryMember(long nowNanos) {
            recipients = addresses.count();
            sendNanos = nowNanos;
        }

        final void end() {
            exchanges.remove(question.number);
        }

        private void send() {
            ByteBuffer content = envelope.begin(Envelope.QUESTION);
            question.write(content);
            ByteBuffer datagram = envelope.seal(content.position(content.limit()));
            recipients = Math.min(recipients, addresses.count());
            for (int sent = 0; sent < recipients; sent++) {
                network.accept(addresses.at(position++), datagram.duplicate());
            }
            recipients *= 4;
        }
    }

    private final class FateExchange extends Exchange {
        private final ObjLongConsumer<Fate> result;
        /** The first answer, if it was unknown. */
        private Fate unknown;

        FateExchange(long startNanos, UUID host, long incarnation, ObjLongConsumer<Fate> result) {
            super(startNanos, Question.FATE, host, incarnation);
            this.result = result;
        }

        @Override
        Runnable read(long nowNanos, ByteBuffer answer) {
            Fate fate = Fields.fate(answer, question.host);
            return () -> accept(nowNanos, question.argument == NEWEST ? newest.check(nowNanos, fate) : fate);
        }

        private void accept(long nowNanos, Fate fate) {
            if (fate.kind() != Fate.Kind.UNKNOWN) {
                end();
                result.accept(fate, nowNanos);
            } else if (unknown == null) {
                // Another member may know more, for example because it can still read the statefile.
                unknown = fate;
                deadlineNanos = nowNanos + Math.min(OTHER_MEMBERS_NANOS, deadlineNanos - nowNanos);
                askEveryMember(nowNanos);
            }
        }

        @Override
        void giveUp(long nowNanos) {
            String evidence = closed
                    ? "The observer is closed."
                    : "No member of the pool " + pool + " answered within " + timeoutNanos / 1_000_000 + " ms at "
                            + addresses + ". If the pool is running, check its name, the key and the firewall.";
            Fate unanswered = new Fate(question.host, question.argument, Fate.Kind.UNKNOWN, evidence);
            result.accept(unknown == null ? unanswered : unknown, nowNanos);
        }
    }

    /** Asks for one page of the host list, and then for the next. */
    private final class HostsExchange extends Exchange {
        private final List<HostEntry> earlier;
        private final long edition;
        private final ObjLongConsumer<List<HostEntry>> result;

        HostsExchange(long startNanos, List<HostEntry> earlier, long edition, ObjLongConsumer<List<HostEntry>> result) {
            super(startNanos, Question.HOSTS, NO_HOST, earlier.size());
            this.earlier = earlier;
            this.edition = edition;
            this.result = result;
        }

        @Override
        Runnable read(long nowNanos, ByteBuffer answer) {
            long pageEdition = answer.getLong();
            int total = answer.getInt();
            List<HostEntry> hosts = new ArrayList<>(earlier);
            while (answer.hasRemaining()) {
                hosts.add(Fields.host(answer));
            }
            if (!earlier.isEmpty() && pageEdition != edition) {
                return () -> askForPage(nowNanos, List.of(), 0);
            } else if (total > MAX_HOSTS || hosts.size() == earlier.size()) {
                throw new IllegalArgumentException("the host list has no end");
            } else if (hosts.size() < total) {
                return () -> askForPage(nowNanos, hosts, pageEdition);
            }
            return () -> {
                end();
                addresses.learn(hosts);
                result.accept(hosts, nowNanos);
            };
        }

        private void askForPage(long nowNanos, List<HostEntry> hosts, long ofEdition) {
            end();
            HostsExchange next = new HostsExchange(nowNanos, hosts, ofEdition, result);
            next.deadlineNanos = deadlineNanos;
            begin(next);
        }

        @Override
        void giveUp(long nowNanos) {
            result.accept(List.of(), nowNanos);
        }
    }
}
