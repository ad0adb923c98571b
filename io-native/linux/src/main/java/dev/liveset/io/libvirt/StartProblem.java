package dev.liveset.io.libvirt;

import org.jspecify.annotations.NullMarked;

/**
 * Something that a VM needs for a start or a failover, and lacks on this host.
 *
 * @param what the problem, worded to follow a colon
 * @param fix what to do, as a sentence; empty if {@code what} says it
 */
@NullMarked
public record StartProblem(Effect effect, String what, String fix) {
    /** What follows from a problem. */
    public enum Effect {
        /** This host cannot start the VM. */
        NOT_HERE,
        /** No other host can start the VM. */
        ONLY_HERE,
        /** The VM can start now, but may fail to migrate, or to start after this host reboots. */
        RISK
    }
}
