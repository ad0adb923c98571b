package dev.liveset.runtime.calls;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Limits the number of concurrent hypervisor calls, and decides which call gets the next free slot. Pure.
 *
 * <p>Shutdowns and migrations can take minutes, so they get only three quarters of the slots, and a restart never waits
 * for them unless there is only one. Ordinary starts leave one slot free, so a stop does not wait for them.
 */
final class CallSlots<T> {

    /** What a call does. */
    enum Kind {
        /** A stop that cuts the power. */
        STOP,
        SHUTDOWN,
        /** The start of a lost host's VM. */
        FAILOVER,
        START,
        MOVE;

        boolean starts() {
            return this == START || this == FAILOVER;
        }

        boolean isSlow() {
            return this == SHUTDOWN || this == MOVE;
        }
    }

    /** With fewer slots, one that stays free would slow a series of starts down too much. */
    private static final int FEWEST_WITH_SPARE = 4;

    private final int most;
    private final int mostSlow;
    private final int mostStarts;
    private final int shutdownsBeforeFailovers;
    private final Function<T, Kind> kinds;
    private final Map<Kind, ArrayDeque<T>> queues = new EnumMap<>(Kind.class);

    /** The starts for which a stop of the same VM waits. */
    private final ArrayDeque<T> hurried = new ArrayDeque<>();

    private final List<T> holders = new ArrayList<>();

    CallSlots(int most, Function<T, Kind> kinds) {
        this.most = most;
        this.kinds = kinds;
        mostSlow = Math.max(1, (int) (most * 3L / 4));
        mostStarts = most < FEWEST_WITH_SPARE ? most : most - 1;
        shutdownsBeforeFailovers = most / 4;
        for (Kind kind : Kind.values()) {
            queues.put(kind, new ArrayDeque<>());
        }
    }

    void add(T call) {
        queues.get(kinds.apply(call)).add(call);
    }

    /** Frees the call's slot, or its place in the queue, if it has one. */
    void remove(T call) {
        if (!holders.remove(call) && !hurried.remove(call)) {
            queues.get(kinds.apply(call)).remove(call);
        }
    }

    boolean hasQueuedStarts() {
        return !queues.get(Kind.START).isEmpty() || !queues.get(Kind.FAILOVER).isEmpty();
    }

    /** Lets the queued starts that meet the condition go before all others. */
    void hurry(Predicate<T> condition) {
        for (Kind kind : List.of(Kind.FAILOVER, Kind.START)) {
            queues.get(kind).stream().filter(condition).forEach(hurried::add);
            queues.get(kind).removeIf(condition);
        }
    }

    /** Gives a free slot to the next call and returns that call, or null. */
    T admit() {
        T next = holders.size() == most ? null : next();
        if (next != null) {
            holders.add(next);
        }
        return next;
    }

    private T next() {
        if (isQueued(Kind.STOP)) {
            return queues.get(Kind.STOP).poll();
        }
        boolean admitsSlow = held(Kind.SHUTDOWN) + held(Kind.MOVE) < mostSlow;
        boolean yieldsToFailover = isQueued(Kind.FAILOVER) && held(Kind.SHUTDOWN) >= shutdownsBeforeFailovers;
        if (isQueued(Kind.SHUTDOWN) && admitsSlow && !yieldsToFailover) {
            return queues.get(Kind.SHUTDOWN).poll();
        } else if (!hurried.isEmpty()) {
            return hurried.poll();
        } else if (isQueued(Kind.FAILOVER)) {
            return queues.get(Kind.FAILOVER).poll();
        } else if (isQueued(Kind.START)) {
            return held(Kind.START) < mostStarts ? queues.get(Kind.START).poll() : null;
        }
        return admitsSlow ? queues.get(Kind.MOVE).poll() : null;
    }

    private boolean isQueued(Kind kind) {
        return !queues.get(kind).isEmpty();
    }

    private int held(Kind kind) {
        int count = 0;
        for (int i = 0; i < holders.size(); i++) {
            count += kinds.apply(holders.get(i)) == kind ? 1 : 0;
        }
        return count;
    }

    /** Whether a slot that this call should wait for is held by a call that meets the condition. */
    boolean waitsForAny(T call, Predicate<T> condition) {
        for (int i = 0; i < holders.size(); i++) {
            T holder = holders.get(i);
            if (condition.test(holder)
                    && (kinds.apply(call).isSlow() || !kinds.apply(holder).isSlow())) {
                return true;
            }
        }
        return false;
    }
}
