package dev.liveset.member;

import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Your way to patch and reboot the machines in a {@link RollingUpdate}. The update calls it on the thread that runs it.
 * The methods may block, and an exception stops the update with its message.
 */
@NullMarked
public interface Patcher {
    /** Installs the patches on a host that is empty and in maintenance. A resumed update may call this again. */
    void patch(HostView host) throws Exception;

    /** Begins the reboot. It need not wait, because the update asks for the {@link #bootId} for up to 30 minutes. */
    void reboot(HostView host) throws Exception;

    /**
     * Returns a text that changes with each boot of the machine, such as {@code /proc/sys/kernel/random/boot_id}. Throw
     * if the machine cannot be reached. The plan asks each host, so that an update without access touches none.
     */
    String bootId(HostView host) throws Exception;

    /** Returns false if the host has nothing to install, and can be skipped. The plan asks this once. */
    default boolean needsPatch(HostView host) throws Exception {
        return true;
    }

    /** Returns false if the host that has just been patched can come back without a reboot. */
    default boolean needsReboot(HostView host) throws Exception {
        return true;
    }

    /**
     * Returns the names of the guests that run on the machine, by their ids. Without this, the update knows guests
     * outside the pool only by id, and misses those that start during the maintenance.
     */
    default Map<UUID, String> runningGuests(HostView host) throws Exception {
        return Map.of();
    }
}
