package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;

/**
 * The actions that a {@link VmRecovery} can ask the host to perform. The host performs them in the order requested.
 *
 * <p>Each host owns three regions of the statefile; see {@link RegionKind}. Reads and writes of these regions are
 * queued behind the host's regular statefile I/O. At any time, a {@code VmRecovery} may have at most one
 * {@link #writeManifest}, one {@link #writeTable} and one read per region in progress.
 */
public interface RecoveryActions {
    /**
     * Writes this host's {@link Manifest}, its record in the statefile of the VMs that it may be running. The result
     * arrives through {@link VmRecovery#onManifestWritten}.
     */
    void writeManifest(Manifest manifest);

    /**
     * Writes the {@link PoolTable}, the pool's VMs and settings, to this host's area of the statefile. The
     * {@code regionSequence} numbers the write, and must come from the same counter that numbers the writes of this
     * host's {@link Manifest}.
     */
    void writeTable(PoolTable table, long regionSequence);

    /**
     * Reads one of the areas of the statefile that the given host owns; see {@link RegionKind}. The result arrives
     * through {@link VmRecovery#onManifest} or {@link VmRecovery#onTable}.
     */
    void readRegion(int host, RegionKind kind);

    /** Lists this host's VMs. The result goes to {@link VmRecovery#onVmsSeen} or {@link VmRecovery#onVmsListed}. */
    void listVms();

    /** Starts a VM on this host. The result arrives through {@link VmRecovery#onVmStarted} with the same call id. */
    void startVm(VmRecord vm, Permit permit, long callId);

    /**
     * Stops a VM for the given reason.
     *
     * @param next the index of the host that will run the VM next, or -1 if there is none or it is not decided yet
     * @param asksGuest whether to ask the guest to shut down, instead of cutting its power
     */
    void stopVm(VmId vm, Permit permit, long callId, VmStop.Reason reason, int next, boolean asksGuest);

    /**
     * Live-migrates a VM to another host. The result arrives through {@link VmRecovery#onVmStopped}: {@code DONE} if
     * the VM now runs only on the other host, and {@code FAILED} if it still runs here.
     */
    default void moveVm(VmRecord vm, Permit permit, long callId, int to) {
        stopVm(vm.vm(), permit, callId, VmStop.Reason.MOVE, to, true);
    }

    /** Runs a probe. The result arrives through {@link VmRecovery#onProbed} with the same call id. */
    default void probe(Probe probe, long callId) {}

    /** Returns whether this host is armed, and has not been reset too often for its health. */
    default boolean mayResetHost() {
        return false;
    }

    /** Fences this host, because the VM's storage hangs here and works elsewhere. */
    default void resetHost(VmId hung) {}

    /** Sends a notification to the application's listener. */
    void tell(PoolNews news);

    /** Tells the journal about a VM's run on this host. */
    void report(RunNews run);

    /** Sends back the result of a command that was passed to {@link VmRecovery#onCommand}. */
    void answer(long commandId, CommandResult result);

    /**
     * Forwards a command that only another host can carry out. This host must not have acted on the command.
     *
     * @param order the command, with any details that this host has filled in
     * @param refusal the result to return if the command cannot be forwarded
     */
    default void passOn(long commandId, PoolCommand order, CommandResult refusal) {
        answer(commandId, refusal);
    }

    /**
     * Reports that the pool now tolerates fewer host failures than its target ({@code raised} is true), or that it
     * meets the target again.
     */
    void overcommitted(boolean raised, int target, int planExistsFor);

    /** Reports that the pool now tolerates fewer host failures than it did before. */
    void promiseDropped(int before, int planExistsFor);

    /**
     * Reports that a VM could not be restarted, because no suitable host was found or the start failed. Do not report
     * the same VM again until it has recovered.
     */
    void restartFailed(VmId vm, String why);

    /** Reports a warning to the operator. The sentence should describe the problem and what to do. */
    void warn(String sentence);
}
