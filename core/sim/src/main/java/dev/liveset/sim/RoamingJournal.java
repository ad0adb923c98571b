package dev.liveset.sim;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.sim.world.ForwardingJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The journal of {@link TestPool#client}. Its followers and listeners take their cursor to the next host. */
final class RoamingJournal extends ForwardingJournal {
    private final AnyHost hosts;
    private final List<Feed> feeds = new ArrayList<>();

    RoamingJournal(AnyHost hosts) {
        this.hosts = hosts;
    }

    @Override
    protected Journal best() {
        return hosts.best().journal();
    }

    @Override
    public Subscription follow(String cursor, BatchListener listener) {
        return new Follower(cursor, Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public void addListener(JournalListener listener, Executor executor) {
        feeds.add(new Feed(listener, executor, List.of()));
    }

    @Override
    public void addListener(JournalListener listener, Executor executor, long position) {
        feeds.add(new Feed(listener, executor, after(position)));
    }

    @Override
    public boolean removeListener(JournalListener listener) {
        List<Feed> removed =
                feeds.stream().filter(feed -> feed.listener.equals(listener)).toList();
        removed.forEach(feed -> feed.subscription.close());
        return feeds.removeAll(removed);
    }

    private final class Follower implements Subscription {
        private final Roaming<Subscription> roaming;
        private String cursor;

        Follower(String first, BatchListener listener) {
            cursor = first;
            roaming = new Roaming<>(
                    hosts,
                    member -> member.journal().follow(cursor, (events, next) -> {
                        listener.onEvents(events, next);
                        cursor = next;
                    }),
                    Subscription::close);
        }

        @Override
        public Optional<String> problem() {
            return roaming.problem(Subscription::problem);
        }

        @Override
        public void close() {
            roaming.close();
        }
    }

    private final class Feed {
        final JournalListener listener;
        final Subscription subscription;
        private final Executor executor;

        /** Each batch waits for the one before, so that the listener's calls never overlap. */
        private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

        Feed(JournalListener listener, Executor executor, List<JournalEvent> first) {
            this.listener = Objects.requireNonNull(listener, "listener");
            this.executor = Objects.requireNonNull(executor, "executor");
            subscription = follow(cursor(), (events, next) -> deliver(events));
            deliver(first);
        }

        private void deliver(List<JournalEvent> events) {
            for (JournalEvent event : events) {
                delivered = delivered.thenRunAsync(() -> tell(event), executor);
            }
        }

        private void tell(JournalEvent event) {
            try {
                listener.onEvent(event);
            } catch (RuntimeException | Error e) {
                hosts.pool().world().claims().violated("NothingThrown", "A journal listener of the client threw: " + e);
            }
        }
    }
}
