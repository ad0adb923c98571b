package dev.liveset.calls;

import dev.liveset.HostId;
import dev.liveset.VmId;
import dev.liveset.fencing.Watchdog;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A machine whose VMs start, stop and migrate at once, and whose watchdog only notes how late it is fed. */
final class InstantMachine implements Hypervisor, Watchdog {
    private final Set<VmId> running = ConcurrentHashMap.newKeySet();
    private final Map<HostId, InstantMachine> pool;
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile long fedNanos;

    InstantMachine(Map<HostId, InstantMachine> pool) {
        this.pool = pool;
    }

    int runningCount() {
        return running.size();
    }

    /** Returns the longest time between two feeds since the last call. */
    long takeLongestGapMillis() {
        return Math.max(longestGapNanos.getAndSet(0), System.nanoTime() - fedNanos) / 1_000_000;
    }

    @Override
    public Set<VmId> running() {
        return Set.copyOf(running);
    }

    @Override
    public void start(VmRecord vm, Permit permit) {
        running.add(vm.vm());
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        running.remove(vm);
    }

    @Override
    public boolean movesRunningVms() {
        return true;
    }

    @Override
    public void move(VmMove order) {
        running.remove(order.vm().vm());
        pool.get(order.to().id()).running.add(order.vm().vm());
    }

    @Override
    public long arm(long timeoutNanos) {
        fedNanos = System.nanoTime();
        return timeoutNanos;
    }

    @Override
    public void feed(long deadlineNanos) {
        long nowNanos = System.nanoTime();
        longestGapNanos.accumulateAndGet(nowNanos - fedNanos, Math::max);
        fedNanos = nowNanos;
    }

    @Override
    public long granularityNanos() {
        return 0;
    }

    @Override
    public void disarm() {}

    @Override
    public void reset(String reason) {
        System.out.println("The watchdog would reset a host: " + reason);
        Runtime.getRuntime().halt(1);
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {}
}
