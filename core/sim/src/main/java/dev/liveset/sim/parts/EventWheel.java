package dev.liveset.sim.parts;

import java.util.Arrays;

/**
 * A timing wheel for events in the near future, sorted by time and then by insertion order. Each short span of time has
 * a sorted list. The wheel covers about a quarter of a second; later events do not fit.
 */
final class EventWheel {
    private static final int SPAN_BITS = 18;
    private static final int SPANS = 1024;
    /** A list takes linear time to insert into, and a large pool sends thousands of packets within one span. */
    private static final int MOST_IN_A_SPAN = 16;

    private static final int NONE = -1;

    private final int[] firstOfSpan = new int[SPANS];
    private final int[] sizeOfSpan = new int[SPANS];
    private final long[] filled = new long[SPANS / Long.SIZE];

    // The entries, by index. The unused ones form a free list.
    private long[] times = new long[256];
    private long[] orders = new long[256];
    private int[] nexts = new int[256];
    private Runnable[] actions = new Runnable[256];
    private int used;
    private int free = NONE;

    private int size;
    /** The span of the first entry, if the wheel is not empty. */
    private int firstSpan;

    EventWheel() {
        Arrays.fill(firstOfSpan, NONE);
    }

    /** Returns whether the wheel has room at the given time, which must not be in the past. */
    boolean hasRoom(long now, long when) {
        return (when >>> SPAN_BITS) - (now >>> SPAN_BITS) < SPANS && sizeOfSpan[span(when)] < MOST_IN_A_SPAN;
    }

    private static int span(long when) {
        return (int) (when >>> SPAN_BITS) & (SPANS - 1);
    }

    /** Returns the time of the first event, or {@link Long#MAX_VALUE} if the wheel is empty. */
    long time() {
        return size == 0 ? Long.MAX_VALUE : times[firstOfSpan[firstSpan]];
    }

    /** Returns the first event's insertion number. The wheel must not be empty. */
    long order() {
        return orders[firstOfSpan[firstSpan]];
    }

    /** Adds an event. {@code order} must increase with each call. */
    void add(long when, long order, Runnable action) {
        int entry = entry(when, order, action);
        int span = span(when);
        sizeOfSpan[span]++;
        int before = NONE;
        int after = firstOfSpan[span];
        while (after != NONE && times[after] <= when) {
            before = after;
            after = nexts[after];
        }
        nexts[entry] = after;
        if (before == NONE) {
            firstOfSpan[span] = entry;
        } else {
            nexts[before] = entry;
        }
        filled[span >>> 6] |= 1L << span;
        if (size++ == 0 || when < times[firstOfSpan[firstSpan]]) {
            firstSpan = span;
        }
    }

    private int entry(long when, long order, Runnable action) {
        int entry = free;
        if (entry != NONE) {
            free = nexts[entry];
        } else {
            if (used == actions.length) {
                times = Arrays.copyOf(times, 2 * used);
                orders = Arrays.copyOf(orders, 2 * used);
                nexts = Arrays.copyOf(nexts, 2 * used);
                actions = Arrays.copyOf(actions, 2 * used);
            }
            entry = used++;
        }
        times[entry] = when;
        orders[entry] = order;
        actions[entry] = action;
        return entry;
    }

    /** Removes and returns the first event. */
    Runnable take() {
        int entry = firstOfSpan[firstSpan];
        Runnable action = actions[entry];
        actions[entry] = null;
        firstOfSpan[firstSpan] = nexts[entry];
        nexts[entry] = free;
        free = entry;
        size--;
        sizeOfSpan[firstSpan]--;
        if (firstOfSpan[firstSpan] == NONE) {
            filled[firstSpan >>> 6] &= ~(1L << firstSpan);
            if (size > 0) {
                firstSpan = nextFilled(firstSpan);
            }
        }
        return action;
    }

    /** Returns the first non-empty span at or after {@code from}, wrapping around. */
    private int nextFilled(int from) {
        int word = from >>> 6;
        long spans = filled[word] & -1L << from;
        while (spans == 0) {
            word = (word + 1) % filled.length;
            spans = filled[word];
        }
        return (word << 6) + Long.numberOfTrailingZeros(spans);
    }
}
