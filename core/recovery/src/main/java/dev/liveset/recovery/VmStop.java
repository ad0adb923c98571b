package dev.liveset.recovery;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A request to stop a VM.
 *
 * @param vm the VM
 * @param permit the master's permission under which the VM was running on this host
 * @param reason why the VM must stop
 * @param next the host that will run the VM next, or null if it stays down or that is not decided yet
 * @param within how long Liveset waits for the result; after that it assumes that the VM may still be running
 */
@NullMarked
public record VmStop(
        VmId vm, Permit permit, Reason reason, @Nullable HostConfig next, Duration within) {
    /** The reason for stopping a VM. */
    public enum Reason {
        /** The VM should not run, for example because an operator has stopped it. */
        SHUTDOWN,
        /** The VM will start on another host as soon as it has stopped here. */
        MOVE,
        /**
         * The VM belongs on another host and is running there too. Stop this copy at once, without a clean shutdown,
         * because both copies may be writing to the same disks.
         */
        SECOND_COPY,
        /** A start or move failed or timed out, and anything that it left running must be stopped. */
        UNDO
    }
}
