package dev.liveset.runtime.verdicts;

import dev.liveset.VmId;
import dev.liveset.agent.PoolEvent;
import dev.liveset.recovery.PoolNews;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps this host's recent events for each VM, in memory only. It holds the {@link #VMS} most recently used VMs.
 * Thread-safe.
 */
public final class VmHistory {
    /** One event. The API returns it as a {@code ToldOfVm}. */
    public record Item(long wallClockMillis, String sentence) {}

    static final int PER_VM = 16;
    static final int VMS = 1000;

    private final Map<VmId, Deque<Item>> histories = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<VmId, Deque<Item>> eldest) {
            return size() > VMS;
        }
    };

    private final LongSupplier wallClock;

    /** @param wallClock milliseconds since 1970 */
    VmHistory(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    void take(PoolEvent event) {
        if (event instanceof PoolEvent.RestartFailed failed) {
            add(failed.vm(), "It could not be started: " + failed.why() + ".");
        }
    }

    void take(PoolNews news) {
        if (news != null && news.vm() != null) {
            add(news.vm(), news.sentence());
        }
    }

    private synchronized void add(VmId vm, String sentence) {
        Deque<Item> history = histories.computeIfAbsent(vm, any -> new ArrayDeque<>());
        history.addFirst(new Item(wallClock.getAsLong(), sentence));
        if (history.size() > PER_VM) {
            history.removeLast();
        }
    }

    /** Returns the VM's events, newest first. */
    public synchronized List<Item> about(VmId vm) {
        return new ArrayList<>(histories.getOrDefault(vm, new ArrayDeque<>()));
    }
}
