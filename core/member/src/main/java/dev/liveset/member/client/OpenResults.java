package dev.liveset.member.client;

import dev.liveset.LivesetException;
import dev.liveset.member.control.Line;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Fetches the results of the commands that one host has accepted. They all share one waiting request. Thread-safe. */
final class OpenResults {
    /** A result is asked for again while the host's process may be paused, or a relay may be restarting. */
    private static final long RETRY_NANOS = 30_000_000_000L;

    private static final long PAUSE_NANOS = 250_000_000L;

    /** Results are fetched faster than commands are sent, so that none waits behind a burst. */
    private static final int AT_ONCE = 2 * CommandLanes.MOST_AT_ONCE;

    private record Open<T>(Function<List<Line>, T> reader, CompletableFuture<T> result, long sinceNanos) {
        boolean take(List<Line> reply) {
            return !Requests.isPending(reply) && result.complete(reader.apply(reply));
        }
    }

    private final Channel channel;
    private final Executor threads;
    private final Map<String, Open<?>> open = new ConcurrentHashMap<>();

    /** The tickets whose results may be there. */
    private final Set<String> due = ConcurrentHashMap.newKeySet();

    private Line cursor = Line.parse(Requests.FINISHED);
    private boolean isWatching;

    OpenResults(Channel channel, Executor threads) {
        this.channel = channel;
        this.threads = threads;
    }

    /** Asks once on this thread, because the host may have announced the result before the ticket was known here. */
    <T> void fetch(String ticket, Function<List<Line>, T> reader, CompletableFuture<T> result) {
        open.put(ticket, new Open<>(reader, result, System.nanoTime()));
        var unused = result.whenComplete((value, failure) -> open.remove(ticket));
        try {
            ask(ticket);
        } catch (IOException e) {
            due.add(ticket);
        }
        synchronized (this) {
            if (!isWatching && !result.isDone()) {
                isWatching = true;
                DaemonThreads.execute(threads, () -> DaemonThreads.keepRunning(this::watch));
            }
        }
    }

    private void ask(String ticket) throws IOException {
        Open<?> wanted = open.get(ticket);
        if (wanted != null) {
            try {
                var unused = channel.ask(
                        Requests.call(Line.of(Requests.RESULT).with("ticket", ticket)),
                        wanted::take,
                        Channel.deadline(Channel.LIMIT));
            } catch (RuntimeException e) {
                wanted.result.completeExceptionally(e);
            }
        }
    }

    private synchronized boolean keepsWatching() {
        isWatching = !open.isEmpty();
        return isWatching;
    }

    private void watch() {
        long heardNanos = System.nanoTime();
        while (keepsWatching()) {
            try {
                if (due.isEmpty()) {
                    awaitNews();
                }
                List<String> tickets = List.copyOf(due);
                for (int from = 0; from < tickets.size(); from += AT_ONCE) {
                    askTogether(tickets.subList(from, Math.min(tickets.size(), from + AT_ONCE)));
                    heardNanos = System.nanoTime();
                }
                heardNanos = System.nanoTime();
            } catch (IOException e) {
                giveUpOverdue(heardNanos, e);
                LockSupport.parkNanos(channel.isClosed() ? 0 : PAUSE_NANOS);
            }
        }
    }

    /** Throws the first failure once all requests have ended. */
    private void askTogether(List<String> tickets) throws IOException {
        List<CompletableFuture<IOException>> failures = tickets.stream()
                .map(ticket -> CompletableFuture.supplyAsync(
                        () -> askDue(ticket), task -> DaemonThreads.execute(threads, task)))
                .toList();
        List<IOException> failed = failures.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
        if (!failed.isEmpty()) {
            throw failed.get(0);
        }
    }

    /** Returns the failure, or null. */
    private IOException askDue(String ticket) {
        try {
            ask(ticket);
            due.remove(ticket);
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    private void awaitNews() throws IOException {
        long begunNanos = System.nanoTime();
        String count = cursor.optional("count").orElse("0");
        String request = Requests.call(
                Line.of(Requests.FINISHED).with("series", cursor.text("series")).with("count", count));
        try {
            cursor = channel.ask(request, this::takeNews, Channel.deadline(Channel.LIMIT));
            if (!due.isEmpty() || !cursor.text("count").equals(count)) {
                return;
            }
        } catch (LivesetException e) {
            due.addAll(open.keySet()); // Each result then gets its own answer or refusal.
        }
        // A host with too many waiting requests answers at once.
        LockSupport.parkNanos(begunNanos + PAUSE_NANOS - System.nanoTime());
    }

    private Line takeNews(List<Line> reply) {
        Line news = reply.get(0);
        (news.flag("any") ? open.keySet() : news.all("ticket"))
                .stream().filter(open::containsKey).forEach(due::add);
        return Line.of(Requests.FINISHED)
                .with("series", news.required("series"))
                .with("count", news.number("count", 0))
                .build();
    }

    private void giveUpOverdue(long heardNanos, IOException why) {
        long nowNanos = System.nanoTime();
        for (Open<?> wanted : open.values()) {
            if (channel.isClosed() || Math.min(nowNanos - heardNanos, nowNanos - wanted.sinceNanos) > RETRY_NANOS) {
                wanted.result.completeExceptionally(Channel.lost(why));
            }
        }
    }
}
