package dev.liveset.runtime.calls;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Limits the number of concurrent hypervisor calls. Planned work gets only three quarters of the slots and waits behind
 * urgent work, so a restart never waits for a shutdown or a migration unless there is only one slot. A lost host's
 * VMs and the stops of second copies get the next free slots. Pure.
 */
final class CallSlots<T> {
    private final int most;
    private final int mostPlanned;
    private final Predicate<T> isPlanned;
    private final Predicate<T> isCritical;
    private final ArrayDeque<T> critical = new ArrayDeque<>();
    private final ArrayDeque<T> urgent = new ArrayDeque<>();
    private final ArrayDeque<T> planned = new ArrayDeque<>();
    private final List<T> holders = new ArrayList<>();

    CallSlots(int most, Predicate<T> isPlanned, Predicate<T> isCritical) {
        this.most = most;
        this.isPlanned = isPlanned;
        this.isCritical = isCritical;
        mostPlanned = Math.max(1, (int) (most * 3L / 4));
    }

    void add(T call) {
        queueOf(call).add(call);
    }

    /** Frees the call's slot, or its place in the queue, if it has one. */
    void remove(T call) {
        if (!holders.remove(call)) {
            queueOf(call).remove(call);
        }
    }

    /** Gives a free slot to the next call and returns that call, or null. */
    T admit() {
        if (holders.size() == most) {
            return null;
        }
        ArrayDeque<T> first = critical.isEmpty() ? urgent : critical;
        boolean admitsPlanned =
                first.isEmpty() && holders.stream().filter(isPlanned).count() < mostPlanned;
        T next = admitsPlanned ? planned.poll() : first.poll();
        if (next != null) {
            holders.add(next);
        }
        return next;
    }

    /** Whether a slot that this call should wait for is held by a call that meets the condition. */
    boolean waitsForAny(T call, Predicate<T> condition) {
        for (int i = 0; i < holders.size(); i++) {
            T holder = holders.get(i);
            if (condition.test(holder) && (isPlanned.test(call) || !isPlanned.test(holder))) {
                return true;
            }
        }
        return false;
    }

    private ArrayDeque<T> queueOf(T call) {
        return isPlanned.test(call) ? planned : isCritical.test(call) ? critical : urgent;
    }
}
