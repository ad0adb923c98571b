package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when a start check is repeated although the VM's files have not changed. Those that have passed take turns at
 * a fixed rate, so a host's cost does not grow with the pool. Not thread-safe.
 */
final class CheckSchedule {
    static final long PASSED_NANOS = 30_000_000_000L;
    /** Shorter, because an operator who has fixed the problem is waiting. */
    static final long FAILED_NANOS = 10_000_000_000L;

    static final long TURN_NANOS = 1_000_000_000L;

    /** @param turnNanos the VM's place in the queue, which it keeps through any check before then */
    private record Entry(long checkedNanos, long dueNanos, long turnNanos) {}

    private final Map<VmId, Entry> entries = new HashMap<>();
    private Long lastTurnNanos;

    boolean isDue(VmId vm, long nowNanos) {
        Entry entry = entries.get(vm);
        return entry == null || nowNanos - entry.dueNanos >= 0;
    }

    void onChecked(VmId vm, boolean hasPassed, long nowNanos) {
        Entry former = entries.get(vm);
        long turnNanos = former != null && former.turnNanos - nowNanos > 0 ? former.turnNanos : nextTurn(nowNanos);
        entries.put(vm, new Entry(nowNanos, hasPassed ? turnNanos : nowNanos + FAILED_NANOS, turnNanos));
    }

    private long nextTurn(long nowNanos) {
        long earliest = nowNanos + PASSED_NANOS;
        lastTurnNanos = lastTurnNanos == null ? earliest : later(earliest, lastTurnNanos + TURN_NANOS);
        return lastTurnNanos;
    }

    /** Something has changed that may affect any VM, so none waits for its turn beyond the shortest time. */
    void onHostChanged() {
        entries.replaceAll((vm, entry) -> new Entry(
                entry.checkedNanos, earlier(entry.dueNanos, entry.checkedNanos + PASSED_NANOS), entry.turnNanos));
    }

    /** Makes the VM's check due. It keeps its turn. */
    void onChanged(VmId vm, long nowNanos) {
        entries.computeIfPresent(vm, (any, entry) -> new Entry(entry.checkedNanos, nowNanos, entry.turnNanos));
    }

    void forget(VmId vm) {
        entries.remove(vm);
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
