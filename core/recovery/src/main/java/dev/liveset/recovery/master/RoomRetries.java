package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the automatic migrations that have just failed. They pause for only two minutes if they would make room for
 * a VM that is down, and other VMs and destinations are tried meanwhile. A new master tries them again at once.
 */
final class RoomRetries {
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private record Pause(long hosts, long sinceNanos) {}

    private final Map<VmId, Pause> pauses = new HashMap<>();

    void clear() {
        pauses.clear();
    }

    /** @param hosts the destinations that the VM should not try for now */
    void onFailed(VmId vm, long hosts, long nowNanos) {
        pauses.values().removeIf(pause -> nowNanos - pause.sinceNanos >= PAUSE_NANOS);
        pauses.put(vm, new Pause(hosts | barred(vm, nowNanos), nowNanos));
    }

    long barred(VmId vm, long nowNanos) {
        Pause pause = pauses.get(vm);
        return pause == null || nowNanos - pause.sinceNanos >= PAUSE_NANOS ? HostSet.EMPTY : pause.hosts;
    }
}
