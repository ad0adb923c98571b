package dev.liveset.member.history;

import dev.liveset.LivesetException;
import dev.liveset.member.Failover;
import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.member.Problem;
import dev.liveset.member.journal.JournalBatch;
import dev.liveset.member.journal.JournalCursor;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.support.Background;
import dev.liveset.member.view.StoredEvent;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A journal by its entries, which come from a member's own store or from a client's host. */
public abstract class JournalSource extends Journal implements Background.Source {
    /** For so long a reader waits for news. */
    public static final Duration WAIT = Duration.ofSeconds(5);

    private static final Set<JournalEvent.Type> OF_FAILOVERS =
            EnumSet.of(JournalEvent.Type.HOST_FAILED, JournalEvent.Type.VM_LOST, JournalEvent.Type.VM_RESTARTED);

    /** Each listener that is added, with a mark of that addition. */
    private final Map<Object, JournalListener> listeners = new ConcurrentHashMap<>();

    /**
     * Returns a part of the history.
     *
     * @param hostOrVm null for all
     * @param types empty for all
     */
    public abstract List<Positioned> entries(UUID hostOrVm, Set<JournalEvent.Type> types);

    public abstract List<Positioned> entriesAfter(long position);

    /** Returns the entries that have raised the {@link #openProblems}. */
    public abstract List<Positioned> raisedProblems();

    public abstract JournalCursor end();

    public abstract long position();

    /**
     * Returns the next batch. It may block or throw.
     *
     * @param waits whether to wait for some seconds if there is nothing new
     */
    public abstract CompletableFuture<JournalBatch> since(JournalCursor cursor, boolean waits);

    /** Calls the watcher whenever there may be new events, while it is wanted. It must not block. */
    public abstract void onEvents(Runnable watcher, BooleanSupplier isWanted);

    @Override
    public abstract Background background();

    /** Returns what a new follower passes each entry through, to leave out the repetitions that only it can know. */
    public abstract Predicate<JournalEntry> newsFilter();

    /**
     * Passes the events after the position to the listener, on the executor and one at a time, while it is wanted.
     *
     * @param position empty for the events from now on
     */
    public abstract void feed(
            OptionalLong position, JournalListener listener, Executor executor, BooleanSupplier isWanted);

    /** Completes with true when new events have made the condition true, or with false after {@link #WAIT}. */
    public CompletableFuture<Boolean> await(BooleanSupplier hasNews) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Runnable check = () -> background().schedule(0, () -> {
            if (!result.isDone() && hasNews.getAsBoolean()) {
                result.complete(true);
            }
        });
        onEvents(check, () -> !result.isDone());
        check.run();
        background().schedule(WAIT.toNanos(), () -> result.complete(false));
        return result;
    }

    @Override
    public List<JournalEvent> history() {
        return StoredEvent.of(entries(null, Set.of()));
    }

    @Override
    public List<JournalEvent> history(UUID hostOrVm) {
        return StoredEvent.of(entries(Objects.requireNonNull(hostOrVm, "hostOrVm"), Set.of()));
    }

    @Override
    public List<Failover> failovers() {
        return Failover.in(StoredEvent.of(entries(null, OF_FAILOVERS)));
    }

    @Override
    public List<Problem> openProblems() {
        return raisedProblems().stream()
                .map(raised -> StoredEvent.problemIn(raised.entry()))
                .toList();
    }

    @Override
    public Subscription follow(String cursor, BatchListener listener) {
        JournalCursor from = JournalCursor.parse(Objects.requireNonNull(cursor, "cursor"));
        CursorFollower follower = new CursorFollower(this, Objects.requireNonNull(listener, "listener"));
        try {
            if (!cursor.isEmpty()) {
                from.requirePoolOf(end());
            }
        } catch (LivesetException e) {
            // The follower meets the same failure, and reports it.
        }
        follower.begin(from);
        return follower;
    }

    @Override
    public String cursor() {
        return end().text();
    }

    @Override
    public List<JournalEvent> after(long position) {
        return StoredEvent.of(entriesAfter(checked(position)));
    }

    public static long checked(long position) {
        if (position < 0) {
            throw new IllegalArgumentException("a position must be 0 or that of an event, not " + position);
        }
        return position;
    }

    @Override
    public void addListener(JournalListener listener, Executor executor) {
        add(listener, executor, OptionalLong.empty());
    }

    @Override
    public void addListener(JournalListener listener, Executor executor, long position) {
        add(listener, executor, OptionalLong.of(checked(position)));
    }

    private void add(JournalListener listener, Executor executor, OptionalLong position) {
        Objects.requireNonNull(executor, "executor");
        Object mark = new Object();
        listeners.put(mark, Objects.requireNonNull(listener, "listener"));
        try {
            feed(position, listener, executor, () -> listeners.containsKey(mark));
        } catch (IllegalArgumentException e) {
            listeners.remove(mark);
            throw e;
        }
    }

    @Override
    public boolean removeListener(JournalListener listener) {
        return listeners.values().removeIf(listener::equals);
    }
}
