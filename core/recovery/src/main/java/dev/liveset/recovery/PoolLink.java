package dev.liveset.recovery;

import dev.liveset.VmId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pool, for a hypervisor that looks after VMs in the background, such as one that keeps each VM's definition on one
 * host and mirrors it to shared storage. Liveset passes it to {@link Hypervisor#attach(PoolLink)}. Every method is
 * thread-safe, and none blocks. A host's index is the one in a {@link VmRecord}.
 *
 * <p>Only Liveset implements this interface, and later releases may add methods.
 */
@NullMarked
public interface PoolLink extends Supplier<Optional<Set<VmId>>> {
    /** What this host is to do with the definition of a VM that is not running here. Later releases may add answers. */
    enum Custody {
        /** The VM was last assigned to this host, or only this host has its latest disks. */
        HERE,
        /** This host keeps the definition, and takes it if no host has it. */
        HEIR,
        /** Whichever host has the definition keeps it. */
        OPEN,
        /** This host is leaving the pool. It gives the definition up once that is mirrored. */
        LEAVING,
        /** The VM belongs to another host, and may be running there. */
        ELSEWHERE,
        /** This host has not joined the pool. */
        UNKNOWN
    }

    /** Returns the pool's VMs at this moment, or empty while this host does not know them. */
    @Override
    Optional<Set<VmId>> get();

    /** Returns what this host is to do with the VM's definition. */
    Custody custody(VmId vm);

    /** Returns the pool's record of the VM, or empty if there is none or this host is offline. */
    Optional<VmRecord> find(VmId vm);

    /** Returns this host's index in the pool. */
    int self();

    /** Returns whether the host with this index is in the liveset. */
    boolean isLive(int host);

    /** Returns whether the host with this index has provably stopped with all its VMs, or was removed from the pool. */
    default boolean isFenced(int host) {
        return false;
    }

    /**
     * Names this host's incarnation by the host's id, a dot and a number. Empty until this host has joined, after it has
     * left, and if its watchdog would only end processes.
     */
    default Optional<String> incarnation() {
        return Optional.empty();
    }

    /**
     * Names the {@linkplain #incarnation incarnations} whose watchdog has provably fired, or whose machine a power fencer
     * has switched off, and after which their host has shown no other. An operator's confirmation does not count.
     */
    default List<String> resetIncarnations() {
        return List.of();
    }

    /**
     * Says whether shared storage describes the disks that the VM has on this host. While it does not, the pool starts
     * the VM on no other host; see {@link VmRecord#unmirroredHost}. One call may be lost, so repeat it on every poll.
     */
    void reportMirrored(VmId vm, boolean isMirrored);

    /**
     * Puts a warning into this host's view and the pool's journal. Returns false if this host has stopped.
     *
     * @param vm null if the warning is about the host
     */
    boolean warn(@Nullable VmId vm, String sentence);
}
