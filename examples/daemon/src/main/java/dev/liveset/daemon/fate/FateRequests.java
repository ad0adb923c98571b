package dev.liveset.daemon.fate;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.words.ShellWords;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers the requests {@code fate [HOST [INCARNATION]]} and {@code events [CURSOR]}. */
public final class FateRequests {
    /** A client that has gone is noticed only when its reply is written, so a wait must end. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long POLL_MILLIS = 100;

    private final PoolFates source;

    FateRequests(PoolFates source) {
        this.source = source;
    }

    /** Answers from what this member knows. */
    public static FateRequests of(Supplier<Member> member) {
        return new FateRequests(new PoolFates() {
            @Override
            public PoolConfig pool() {
                return member.get().config();
            }

            @Override
            public Optional<UUID> master() {
                return member.get().master();
            }

            @Override
            public Fate fate(UUID host) {
                return member.get().fate(host);
            }

            @Override
            public Fate fate(UUID host, long incarnation) {
                return member.get().fate(host, incarnation);
            }
        });
    }

    /** Runs on the connection's own thread, so it may wait for an event. */
    public Reply answer(Request request) {
        List<String> arguments = request.words().subList(1, request.words().size());
        try {
            return Reply.done(
                    request.words().get(0).equals("fate")
                            ? fates(arguments, request.json())
                            : events(arguments, request.has(Flag.WAIT)));
        } catch (LivesetException e) {
            String reason = request.json() ? e.getMessage() : PlainText.of(e.getMessage());
            return request.formatted(new Reply(e.code() == Code.INVALID_CONFIG ? 2 : 1, reason));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return request.formatted(Reply.refused("The host is shutting down."));
        }
    }

    private String fates(List<String> arguments, boolean json) {
        PoolConfig pool = source.pool();
        if (arguments.isEmpty()) {
            List<Fate> all = pool.idsOf(pool.countedHosts()).stream()
                    .map(id -> source.fate(id.uuid()))
                    .toList();
            return json
                    ? JsonText.of(Map.of(
                            "hosts",
                            all.stream().map(fate -> FateJson.of(pool, fate)).toList()))
                    : all.stream().map(fate -> line(pool, fate)).collect(Collectors.joining("\n"));
        }
        if (arguments.size() > 2) {
            throw new LivesetException(Code.INVALID_CONFIG, "Give one host, and optionally one incarnation.");
        }
        UUID host = host(pool, arguments.get(0));
        Fate fate = arguments.size() == 1 ? source.fate(host) : source.fate(host, incarnation(arguments.get(1)));
        return json ? JsonText.of(FateJson.of(pool, fate)) : line(pool, fate);
    }

    private String events(List<String> arguments, boolean waits) throws InterruptedException {
        if (arguments.size() > 1) {
            throw new LivesetException(Code.INVALID_CONFIG, "Give one cursor at most.");
        }
        EventCursor cursor = arguments.isEmpty()
                ? new EventCursor(source.pool())
                : EventCursor.parse(source.pool(), arguments.get(0));
        long begun = System.nanoTime();
        List<Map<String, Object>> events = cursor.advance(source);
        while (events.isEmpty() && waits && System.nanoTime() - begun < WAIT_NANOS) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            events = cursor.advance(source);
        }
        return events.stream().map(JsonText::of).collect(Collectors.joining("\n"));
    }

    private static String line(PoolConfig pool, Fate fate) {
        Object name = FateJson.host(pool, fate.host()).get("host");
        String kind = fate.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        String incarnation = fate.incarnation() == 0 ? "" : " (incarnation " + fate.incarnation() + ")";
        String confirm = fate.kind() == Fate.Kind.SILENT_BUT_UNARMED && name != null
                ? " To do so: " + ShellWords.command("confirm-dead", name.toString())
                : "";
        return PlainText.of(
                (name == null ? fate.host() : name) + ": " + kind + incarnation + ". " + fate.evidence() + confirm);
    }

    /** Any id is accepted, because a host that was removed from the pool still has a fate. */
    private static UUID host(PoolConfig pool, String word) {
        for (HostConfig host : pool.hosts()) {
            if (!host.isVacant() && Names.isNamed(host, word)) {
                return host.id().uuid();
            }
        }
        try {
            return HostId.parse(word).uuid();
        } catch (LivesetException e) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The pool has no host named '" + word + "'. Give a host's id, or one of these names: "
                            + String.join(", ", pool.names(pool.countedHosts())),
                    e);
        }
    }

    private static long incarnation(String word) {
        if (!word.matches("[1-9]\\d{0,17}")) {
            throw new LivesetException(
                    Code.INVALID_CONFIG, "'" + word + "' is not an incarnation. Give a positive whole number.");
        }
        return Long.parseLong(word);
    }
}
