package dev.liveset.runtime;

import dev.liveset.recovery.VmRecord;
import org.jspecify.annotations.NullMarked;

/** Checks whether the guest in a running VM still responds; see {@link Monitoring#withLiveness}. */
@FunctionalInterface
@NullMarked
public interface LivenessProbe {
    /**
     * Returns whether the guest responds. The VM's host calls this every five seconds, for up to eight VMs at a time. A
     * call that takes longer than 15 s is interrupted and counts as false.
     *
     * @throws Exception if the probe cannot find out; this never leads to a reset
     */
    boolean isAlive(VmRecord vm) throws Exception;
}
