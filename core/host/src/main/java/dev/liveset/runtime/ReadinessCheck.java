package dev.liveset.runtime;

import dev.liveset.recovery.VmRecord;
import org.jspecify.annotations.NullMarked;

/**
 * Checks whether a newly started VM is ready for use, for example whether its database accepts connections. VMs later
 * in the restart order wait until the VM is ready.
 */
@NullMarked
@FunctionalInterface
public interface ReadinessCheck {
    /**
     * Returns whether the VM is ready. The VM's host calls this method once a second until the result is true. The call
     * may block, and an exception counts as false. Up to four calls run concurrently, but never two for the same VM.
     */
    boolean isReady(VmRecord vm) throws Exception;
}
