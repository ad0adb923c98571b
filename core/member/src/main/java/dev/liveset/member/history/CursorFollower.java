package dev.liveset.member.history;

import dev.liveset.member.Journal;
import dev.liveset.member.journal.JournalBatch;
import dev.liveset.member.journal.JournalCursor;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.support.Background;
import dev.liveset.member.support.Retries;
import dev.liveset.member.view.StoredEvent;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Feeds the listener of {@link Journal#follow}. One task runs at a time, and each schedules the next. */
final class CursorFollower implements Journal.Subscription {
    /** A host with too many waiting requests answers at once. */
    private static final long IDLE_NANOS = 250_000_000L;

    private final JournalSource source;
    private final Background background;
    private final Journal.BatchListener listener;
    private final Retries retries;
    private final Predicate<JournalEntry> isNews;
    private volatile boolean isClosed;

    CursorFollower(JournalSource source, Journal.BatchListener listener) {
        this.source = source;
        this.listener = listener;
        background = source.background();
        retries = new Retries(background);
        isNews = source.newsFilter();
    }

    void begin(JournalCursor cursor) {
        later(0, () -> read(cursor));
    }

    private void later(long delayNanos, Runnable step) {
        background.schedule(delayNanos, () -> {
            if (!isClosed && !background.hasEnded()) {
                step.run();
            }
        });
    }

    /** After a failure it does not wait for news, so that the problem ends as soon as a host answers. */
    private void read(JournalCursor cursor) {
        var unused = CompletableFuture.completedFuture(cursor)
                .thenCompose(from -> source.since(from, retries.problem().isEmpty()))
                .thenApply(batch -> new JournalBatch(
                        batch.events().stream()
                                .filter(one -> isNews.test(one.entry()))
                                .toList(),
                        batch.next()))
                .whenComplete((batch, failure) -> {
                    if (failure != null) {
                        retries.onFailure("The journal cannot be read", failure);
                        later(retries.pauseNanos(), () -> read(cursor));
                    } else if (batch.events().isEmpty()) {
                        retries.onSuccess();
                        later(batch.next().equals(cursor) ? IDLE_NANOS : 0, () -> read(batch.next()));
                    } else {
                        retries.onSuccess();
                        later(0, () -> deliver(batch));
                    }
                });
    }

    private void deliver(JournalBatch batch) {
        try {
            listener.onEvents(StoredEvent.of(batch.events()), batch.next().text());
        } catch (Exception | Error e) {
            retries.onThrown("A journal listener threw, and gets the same events again", e);
            later(retries.pauseNanos(), () -> deliver(batch));
            return;
        }
        retries.onSuccess();
        later(0, () -> read(batch.next()));
    }

    @Override
    public Optional<String> problem() {
        return retries.problem();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
