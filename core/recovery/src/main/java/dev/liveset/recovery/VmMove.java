package dev.liveset.recovery;

import dev.liveset.HostConfig;
import java.time.Duration;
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
public record VmMove(VmRecord vm, Permit permit, HostConfig to, Duration within) {}
