package dev.liveset.io;

import dev.liveset.HostId;
import org.jspecify.annotations.NullMarked;

/**
 * Optional I/O fencing for a VM's disk: lets the disk reject writes from individual hosts. The disk identifies each
 * host by a key.
 *
 * <p>A host that was reset no longer runs any VM. But a write that the host sent before the reset may still be in the
 * storage network, and may reach the disk after the VM has restarted elsewhere. The disk rejects that write if the
 * host's key has been removed.
 *
 * <p>{@link ReservingHypervisor} calls this interface, and {@link KernelReservation} implements it for Linux.
 * Reservations add to the protection of a watchdog; they do not make failover faster. Any call may block until the disk
 * responds. Calls report errors in their results instead of throwing.
 */
@NullMarked
public interface DiskReservation {
    /** Registers this host's key, which allows the host to write. */
    ReservationReport register(long key);

    /**
     * Removes the key of another host. The disk rejects that host's writes from then on, but may still complete a write
     * that was accepted earlier.
     *
     * @param key this host's key
     * @param other the key to remove
     * @return the result; {@code CONFLICT} if {@code other} is not registered
     */
    ReservationReport preempt(long key, long other);

    /**
     * Makes the disk reject writes from all hosts that have no registered key.
     *
     * @return the result; {@code CONFLICT} if another host has already reserved the disk
     */
    ReservationReport reserve(long key);

    /**
     * Removes this host's own key. If this host had {@linkplain #reserve reserved} the disk, every host may write
     * afterwards.
     *
     * @return the result; {@code CONFLICT} if the key is not registered
     */
    ReservationReport unregister(long key);

    /**
     * Returns the reservation key of a host. The key is derived from the host's ID, so each host has a different key
     * that never changes. The key is never 0.
     */
    static long keyOf(HostId host) {
        long high = Long.parseUnsignedLong(host.value().substring(0, 16), 16);
        long low = Long.parseUnsignedLong(host.value().substring(16), 16);
        long key = 31 * high + low;
        return key == 0 ? 1 : key;
    }
}
