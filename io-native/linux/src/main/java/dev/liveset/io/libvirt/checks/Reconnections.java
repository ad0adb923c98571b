package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds the restart of a VM back after an outage of its NBD server. QEMU tries to connect again only every 16 s, so a new
 * connection can succeed well before the guest has had its chance to recover.
 */
public final class Reconnections {
    static final long GRACE_NANOS = 20_000_000_000L;

    /** The pool checks at least once a minute while a disk is lost, so an older failure was part of another outage. */
    private static final long FORGOTTEN_NANOS = 300_000_000_000L;

    /** @param isOver whether a check has passed since, in which case the time is that of the first such check */
    private record Outage(long nanos, boolean isOver) {}

    private final Map<VmId, Outage> outages = new HashMap<>();

    public synchronized void onFailed(VmId vm, long nowNanos) {
        outages.put(vm, new Outage(nowNanos, false));
    }

    /** Takes a check that has passed, and returns whether the VM's QEMU may still be about to connect. */
    public synchronized boolean isPendingAfterPass(VmId vm, long nowNanos) {
        outages.values().removeIf(outage -> nowNanos - outage.nanos > FORGOTTEN_NANOS);
        Outage outage = outages.computeIfPresent(vm, (id, last) -> last.isOver ? last : new Outage(nowNanos, true));
        return outage != null && nowNanos - outage.nanos < GRACE_NANOS;
    }
}
