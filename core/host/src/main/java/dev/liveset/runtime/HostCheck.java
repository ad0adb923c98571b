package dev.liveset.runtime;

import org.jspecify.annotations.NullMarked;

/** Checks whether this host is fit to run VMs; see {@link Monitoring#withHostCheck}. */
@FunctionalInterface
@NullMarked
public interface HostCheck {
    /**
     * Returns normally if the host is healthy. The host calls this every five seconds. A call that takes longer than
     * 15 s is interrupted and counts as failed.
     *
     * @throws Exception with a short message for the operator, such as "bond0 has no carrier"
     */
    void check() throws Exception;
}
