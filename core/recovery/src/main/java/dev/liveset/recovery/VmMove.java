package dev.liveset.recovery;

import dev.liveset.HostConfig;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A request to live-migrate a VM to another host.
 *
 * @param vm the VM's settings and current assignment
 * @param permit the master's permission to run the VM on this host; it stays valid if the migration fails
 * @param to the destination host
 * @param within how long Liveset waits for the result before it treats the VM's location as unknown
 */
@NullMarked
public record VmMove(VmRecord vm, Permit permit, HostConfig to, Duration within) {
    /** The usual time for a migration is meant for this much memory. */
    private static final long USUAL_MIB = 64 * 1024;

    /**
     * Returns {@link #within} for a VM. A hypervisor should keep the last tenth of that time for aborting the migration.
     *
     * @param usual the time for a VM of up to 64 GiB
     * @param timeout the VM's {@link Attribute#MIGRATION_TIMEOUT}
     */
    public static Duration timeLimit(Duration usual, long memoryMib, Optional<Duration> timeout) {
        return timeout.map(time -> time.multipliedBy(10).dividedBy(9))
                .orElse(usual.multipliedBy(Math.max(1, (memoryMib + USUAL_MIB - 1) / USUAL_MIB)));
    }
}
