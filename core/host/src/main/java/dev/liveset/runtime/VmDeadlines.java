package dev.liveset.runtime;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The timeouts for calls to a {@link dev.liveset.recovery.Hypervisor}; all must be positive. If a call times out, its
 * outcome is unknown, and the pool assumes that the VM may be running.
 *
 * @param look the timeout for listing the VMs
 * @param start the timeout for starting a VM. If a start throws an exception, the pool assumes that the VM may still
 *     come up until the start timeout has passed.
 * @param stop the timeout for stopping a VM, including the time that the guest gets to shut down
 * @param move the timeout for a live migration, for each 64 GiB of the VM's memory or part of that. A VM's
 *     {@link dev.liveset.recovery.Attribute#MIGRATION_TIMEOUT} replaces it.
 */
@NullMarked
public record VmDeadlines(Duration look, Duration start, Duration stop, Duration move) {
    /** The defaults: 10 s to list the VMs, 60 s to start, 2 min to stop, and 30 min to migrate. */
    public static final VmDeadlines USUAL = new VmDeadlines(
            Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofMinutes(2), Duration.ofMinutes(30));

    public VmDeadlines {
        for (Duration each : new Duration[] {look, start, stop, move}) {
            if (each.isNegative() || each.isZero()) {
                throw new IllegalArgumentException(
                        "each deadline of the hypervisor must be positive, but one is " + each);
            }
        }
    }

    /** Returns a copy with another timeout for starting a VM. */
    public VmDeadlines withStart(Duration other) {
        return new VmDeadlines(look, other, stop, move);
    }

    /** Returns the same timeout for every kind of call. */
    public static VmDeadlines ofAll(Duration deadline) {
        return new VmDeadlines(deadline, deadline, deadline, deadline);
    }
}
