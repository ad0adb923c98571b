package dev.liveset.member;

import dev.liveset.HostId;
import dev.liveset.Internal;
import dev.liveset.PoolConfig;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalFiles;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.journal.JournalStore;
import dev.liveset.member.supervisor.PoolEditor;
import dev.liveset.member.supervisor.RunningAgent;
import dev.liveset.member.supervisor.Supervisor;
import dev.liveset.member.support.Chore;
import dev.liveset.member.support.LocalFiles;
import dev.liveset.runtime.ToldVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/**
 * What has happened in the pool: to its VMs, hosts and master, which problems began and ended, and who gave which
 * command. Each event is recorded by one host and copied to the others, also to those that were down meanwhile.
 *
 * <p>A host keeps at least 10,000 events, and the latest one of each VM, host and open problem, in its
 * {@linkplain Member.Builder#directory directory}. A reader that has missed events gets one of the type
 * {@link JournalEvent.Type#GAP}. The journal and its listeners stay valid across changes of the pool.
 *
 * <p>Thread-safe. The first call may wait for the local disk.
 */
@NullMarked
public final class Journal {
    private final JournalStore store;
    private final MemberWorld world;
    private final Supervisor supervisor;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    Journal(JournalStore store, MemberWorld world, Supervisor supervisor) {
        this.store = store;
        this.world = world;
        this.supervisor = supervisor;
        store.watch(() -> subscriptions.forEach(subscription -> subscription.delivery.request()));
    }

    /** Returns all events, oldest first, in the order that all hosts agree on. If any is missing, a gap comes first. */
    public List<JournalEvent> history() {
        return events(store.log().history());
    }

    /**
     * Returns the part of the {@link #history()} that is about one VM or host. A host's part has the commands for the whole
     * pool that were given there, and nothing about its VMs.
     */
    public List<JournalEvent> history(UUID hostOrVm) {
        PoolConfig pool = supervisor.pool();
        int index = pool == null ? -1 : PoolEditor.placeOf(pool, HostId.of(hostOrVm));
        // Release 0.2.0 stored only a host's name.
        return history().stream()
                .filter(event -> event.vm()
                        .or(event::host)
                        .or(() -> event.recordedBy().filter(any -> event instanceof JournalEvent.CommandEvent))
                        .map(hostOrVm::equals)
                        .orElse(index >= 0
                                && event.hostName().equals(pool.host(index).name())))
                .toList();
    }

    /** Returns the protocol's latest decisions about a host, newest first. This evidence is not copied between hosts. */
    public List<ToldVerdict> verdicts(UUID host) {
        RunningAgent agent = supervisor.agent();
        return agent == null || PoolEditor.placeOf(agent.pool(), HostId.of(host)) < 0
                ? List.of()
                : agent.host().why(HostId.of(host));
    }

    /** Returns the problems that were raised and have not ended, including those that only another host can see. */
    public List<Problem> openProblems() {
        return store.log().states().values().stream()
                .filter(state -> state.type() == JournalEvent.Type.PROBLEM_RAISED)
                .map(ProblemChanges::problemIn)
                .toList();
    }

    /** Returns the failures of hosts that were running VMs, oldest first. */
    public List<Failover> failovers() {
        return Failover.in(history());
    }

    /** Returns the summary of a failover after which the host has not come back, or an empty string. */
    String lastFailover(UUID host) {
        JournalEntry state = store.log().state("host " + host);
        if (state == null || state.type() != JournalEvent.Type.HOST_FAILED) {
            return "";
        }
        return failovers().stream()
                .filter(failover -> failover.failure().entry.equals(state))
                .map(Failover::summary)
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the events after a position, in the order in which this host learned of them. If some were dropped, or the
     * position is not one of this journal, the result is a gap and then the events that remain.
     *
     * @param position 0 for the beginning, or the {@link JournalEvent#position} of the last event that you have handled
     */
    public List<JournalEvent> after(long position) {
        return events(store.log().after(checked(position), world.wallClockMillis()));
    }

    static List<JournalEvent> events(List<JournalLog.Positioned> entries) {
        return entries.stream()
                .map(one -> JournalEvent.of(one.entry(), one.position()))
                .toList();
    }

    private static long checked(long position) {
        if (position < 0) {
            throw new IllegalArgumentException("a position is 0 or that of an event, not " + position);
        }
        return position;
    }

    /** Adds a listener for the events from now on. It is called on a thread of the member. */
    public void addListener(JournalListener listener) {
        addListener(listener, Runnable::run);
    }

    /** Adds a listener that is called on your executor. Its calls never overlap, even in a pool of threads. */
    public void addListener(JournalListener listener, Executor executor) {
        addListener(listener, executor, store.log().position());
    }

    /** Adds a listener that first gets the events {@linkplain #after after a position}, such as one saved before a restart. */
    public void addListener(JournalListener listener, Executor executor, long position) {
        Subscription added = new Subscription(
                Objects.requireNonNull(listener, "listener"),
                Objects.requireNonNull(executor, "executor"),
                checked(position));
        subscriptions.add(added);
        added.delivery.request();
    }

    /** Removes a listener, and returns whether it had been added. An event that is being delivered may still reach it. */
    public boolean removeListener(JournalListener listener) {
        return subscriptions.removeIf(subscription -> subscription.listener.equals(listener));
    }

    /**
     * Returns the names of the VMs that the journal in a state directory mentions.
     *
     * @hidden
     */
    @Internal
    public static Map<UUID, String> vmNamesIn(Path directory) {
        return new JournalFiles(new LocalFiles(directory)).vmNames();
    }

    /** A listener has only a position and no queue, so a slow one cannot fill the memory. */
    private final class Subscription {
        final JournalListener listener;
        final Chore delivery;
        private long position;

        Subscription(JournalListener listener, Executor executor, long position) {
            this.listener = listener;
            this.position = position;
            delivery = new Chore(world, () -> 0, () -> CompletableFuture.runAsync(this::deliver, executor));
        }

        private void deliver() {
            for (JournalEvent event : after(position)) {
                if (!subscriptions.contains(this)) {
                    return;
                }
                position = event.position();
                try {
                    listener.onEvent(event);
                } catch (RuntimeException | Error e) {
                    supervisor.remember("A journal listener threw", e);
                    world.onFailure("A journal listener threw", e);
                }
            }
        }
    }
}
