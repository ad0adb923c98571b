package dev.liveset.recovery.table;

import dev.liveset.recovery.VmRecord;

/**
 * A call that runs on another thread, mostly to monitor this host or one of its VMs. A probe never creates an instance
 * of a VM, so it needs no permit, and a probe that hangs leaves no VM in doubt.
 *
 * @param kind what to do
 * @param vm the VM, or null for {@link Kind#HOST} and {@link Kind#PLAN}
 * @param work the calculation of a {@link Kind#PLAN}, otherwise null
 */
public record Probe(Kind kind, VmRecord vm, Runnable work) {
    /** Creates a call to the embedder. */
    public Probe(Kind kind, VmRecord vm) {
        this(kind, vm, null);
    }

    /** The kinds of probe. */
    public enum Kind {
        /** Checks whether this host is fit to run VMs. */
        HOST,
        /** Checks whether the guest responds. */
        GUEST,
        /** Checks whether this host can reach the disks of a VM that is on another host. */
        DISKS,
        /** Resumes a VM that the hypervisor has paused because of a disk error. */
        RESUME,
        /** Calculates the planner's answer before the step that needs it. */
        PLAN
    }

    /** How a probe ended. A probe that misses its deadline has failed. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The probe could not find out. */
        UNKNOWN
    }

    /**
     * The result of a probe.
     *
     * @param detail a message for the operator; may be empty
     */
    public record Result(Outcome outcome, String detail) {}
}
