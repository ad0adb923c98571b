package dev.liveset.io.libvirt;

import org.jspecify.annotations.NullMarked;

/**
 * Something that a VM needs for a start or a failover, and lacks on this host.
 *
 * @param what the problem, worded to follow a colon
 * @param fix what to do, as a sentence; empty if {@code what} says it
 * @param objection what an operator must accept to protect the VM nevertheless, unless the problem is a mere risk
 */
@NullMarked
public record StartProblem(Effect effect, String what, String fix, Objection objection) {
    public StartProblem(Effect effect, String what, String fix) {
        this(effect, what, fix, Objection.START_CHECK);
    }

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
