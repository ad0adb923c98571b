package dev.liveset.member;

import dev.liveset.Internal;
import dev.liveset.member.journal.JournalFiles;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.support.LocalFiles;
import dev.liveset.runtime.ToldVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * What has happened in the pool: to its VMs, hosts and master, which problems began and ended, and who gave which
 * command. Each event is recorded by one host and copied to the others, also to those that were down meanwhile.
 *
 * <p>A host keeps at least 10,000 events, and the latest one of each VM, host and open problem, in its
 * {@linkplain Member.Builder#directory directory}. A reader that has missed events gets one of the type
 * {@link JournalEvent.Type#GAP}. The journal and its listeners stay valid across changes of the pool.
 *
 * <p>Thread-safe. The first call may wait for the local disk, and each call of a {@link PoolClient} waits for its host.
 */
@NullMarked
public final class Journal {
    /** Where the events come from: a member's own store, or a client's host. {@link Journal} documents the methods. */
    interface Source {
        List<JournalEvent> history();

        List<JournalEvent> history(UUID hostOrVm);

        List<ToldVerdict> verdicts(UUID host);

        List<Problem> openProblems();

        List<JournalEvent> after(long position);

        long position();

        /**
         * Passes the events after the position to the listener, on the executor and one at a time, while it is wanted.
         *
         * @param position empty for the events from now on
         */
        void follow(OptionalLong position, JournalListener listener, Executor executor, BooleanSupplier isWanted);
    }

    private final Source source;
    /** Each listener that is added, with a mark of that addition. */
    private final Map<Object, JournalListener> listeners = new ConcurrentHashMap<>();

    Journal(Source source) {
        this.source = source;
    }

    /** Returns all events, oldest first, in the order that all hosts agree on. If any is missing, a gap comes first. */
    public List<JournalEvent> history() {
        return source.history();
    }

    /**
     * Returns the part of the {@link #history()} that is about one VM or host. A host's part has the commands for the whole
     * pool that were given there, and nothing about its VMs.
     */
    public List<JournalEvent> history(UUID hostOrVm) {
        return source.history(hostOrVm);
    }

    /** Returns the protocol's latest decisions about a host, newest first. This evidence is not copied between hosts. */
    public List<ToldVerdict> verdicts(UUID host) {
        return source.verdicts(host);
    }

    /** Returns the problems that were raised and have not ended, including those that only another host can see. */
    public List<Problem> openProblems() {
        return source.openProblems();
    }

    /** Returns the failures of hosts that were running VMs, oldest first. */
    public List<Failover> failovers() {
        return Failover.in(history());
    }

    long position() {
        return source.position();
    }

    /**
     * Returns the events after a position, in the order in which this host learned of them. If some were dropped, or this
     * journal lacks the position, as after a crash, the result is a gap and then the later events. Those of the last
     * moment before a crash can come again, with the same {@link JournalEvent#id}.
     *
     * @param position 0 for the beginning, or the {@link JournalEvent#position} of the last event that you have handled
     */
    public List<JournalEvent> after(long position) {
        return source.after(checked(position));
    }

    static List<JournalEvent> events(List<JournalLog.Positioned> entries) {
        return entries.stream()
                .map(one -> JournalEvent.of(one.entry(), one.position()))
                .toList();
    }

    private static long checked(long position) {
        if (position < 0) {
            throw new IllegalArgumentException("a position must be 0 or that of an event, not " + position);
        }
        return position;
    }

    /** Adds a listener for the events from now on. It is called on a thread of the member or client. */
    public void addListener(JournalListener listener) {
        addListener(listener, Runnable::run);
    }

    /** Adds a listener that is called on your executor. Its calls never overlap, even in a pool of threads. */
    public void addListener(JournalListener listener, Executor executor) {
        add(listener, executor, OptionalLong.empty());
    }

    /** Adds a listener that first gets the events {@linkplain #after after a position}, such as one saved before a restart. */
    public void addListener(JournalListener listener, Executor executor, long position) {
        add(listener, executor, OptionalLong.of(checked(position)));
    }

    private void add(JournalListener listener, Executor executor, OptionalLong position) {
        Objects.requireNonNull(executor, "executor");
        Object mark = new Object();
        listeners.put(mark, Objects.requireNonNull(listener, "listener"));
        try {
            source.follow(position, listener, executor, () -> listeners.containsKey(mark));
        } catch (IllegalArgumentException e) {
            listeners.remove(mark);
            throw e;
        }
    }

    /** Removes a listener, and returns whether it had been added. An event that is being delivered may still reach it. */
    public boolean removeListener(JournalListener listener) {
        return listeners.values().removeIf(listener::equals);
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
}
