package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmSight;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The component that decides which host runs which VM, based on the liveset; see
 * <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>. The default implementation keeps its state in the statefile.
 * An application that has its own database and scheduler can supply a different one.
 *
 * <p>An implementation must not read a clock or do I/O; it requests all work through {@link RecoveryActions}. Only the
 * agent calls the implementation, and only during a <i>step</i>, which is the processing of one event.
 */
@NullMarked
public interface VmRecovery {
    /**
     * Decides what the host must do next, given the current view and earlier callbacks, and requests that work through
     * {@code actions}. The agent calls this once after each event that it processes. This method should not allocate
     * memory if nothing has changed.
     */
    void advance(RecoveryView view, RecoveryActions actions);

    /**
     * Called when a host's {@link Manifest}, its record of the VMs that it may be running, has been read. The manifest
     * is null unless the status {@link RegionStatus#isValid is valid}.
     */
    void onManifest(int host, long beganNanos, RegionStatus status, @Nullable Manifest manifest);

    /**
     * Called when a host's copy of the {@link PoolTable}, the pool's VMs and settings, has been read. The table is null
     * unless the status {@link RegionStatus#isValid is valid}.
     */
    void onTable(int host, long beganNanos, RegionStatus status, @Nullable PoolTable table);

    /**
     * Called when a write of this host's {@link Manifest}, its record of the VMs that it may be running, has succeeded
     * or failed.
     */
    void onManifestWritten(long sequence, boolean ok);

    /** Called when a write of the {@link PoolTable}, the pool's VMs and settings, has succeeded or failed. */
    void onTableWritten(long sequence, boolean ok);

    /** Called with the VMs that the hypervisor lists as running, or with null if the hypervisor could not list them. */
    void onVmsListed(@Nullable Set<VmId> running);

    /** Like {@link #onVmsListed} with null, for a listing that threw with this message. */
    default void onListingFailed(String why) {
        onVmsListed(null);
    }

    /**
     * Called with the state of each VM that the hypervisor knows. The default passes the VMs that are present on this
     * host to {@link #onVmsListed}.
     */
    default void onVmsSeen(Collection<VmSight> sights) {
        onVmsListed(VmSight.here(sights));
    }

    /** Called with the outcome of {@link RecoveryActions#startVm}. */
    void onVmStarted(VmId vm, long callId, CallOutcome outcome, String why);

    /** Called instead of {@link #onVmStarted} if the start failed only because a disk of the VM is locked. */
    default void onVmLocked(VmId vm, long callId, String why) {
        onVmStarted(vm, callId, CallOutcome.FAILED, why);
    }

    /** Called with the result of {@link RecoveryActions#probe}. */
    default void onProbed(long callId, Probe.Result result) {}

    /** Returns whether a newer manifest of the host is known, so that this one is from a stale read or a restore. */
    default boolean isOutdated(int host, Manifest manifest) {
        return false;
    }

    /**
     * Judges a host outside the liveset, and requests the reads that this needs. A host without a watchdog is
     * {@code UNARMED} if one of the pool's VMs may run there, and otherwise {@code LEFT}.
     */
    default StopProof stopProof(int host, RecoveryView view, RecoveryActions actions) {
        return StopProof.LEFT;
    }

    /** Called before {@link #onVmStopped} if the hypervisor has refused a move with {@link VmBusyException}. */
    default void onVmBusy(VmId vm, long callId) {}

    /** Called with the outcome of a request to stop or move a VM. */
    void onVmStopped(VmId vm, long callId, CallOutcome outcome, String why);

    /**
     * Handles a command. The implementation must answer it through {@link RecoveryActions#answer}, either now or in a
     * later call.
     */
    void onCommand(long commandId, PoolCommand command, RecoveryView view, RecoveryActions actions);

    /**
     * Returns whether the host may join the liveset. Before it joins, the host must read its previous {@link Manifest},
     * the record of the VMs that it may be running. It must then keep or discard each VM's entry, and durably write a
     * new manifest.
     */
    boolean readyToJoin();

    /** Returns whether the agent has found running VMs or is listing them, and has no durable manifest yet. */
    default boolean hasUnrecordedVms() {
        return false;
    }

    /**
     * Returns whether the agent may feed the watchdog when it continues the run of a previous agent process, without a
     * reboot. The agent must first recover enough of the previous agent's state.
     */
    default boolean mayLiveOn() {
        return readyToJoin();
    }

    /**
     * Returns whether the statefile durably records, in both copies of this host's {@link Manifest}, that the host has
     * no armed watchdog. Only then may the watchdog be disarmed.
     */
    boolean durablyDisarmed();

    /** Returns whether HA is switched off, in which case no watchdog should run. */
    default boolean watchdogsRest() {
        return false;
    }

    /**
     * Called when this host is about to leave. The implementation should stop the host's VMs and accept no new ones.
     */
    default void evacuate() {}

    /** Returns whether the pool has asked this host to leave and the host has given up all its VMs. */
    default boolean isDrained() {
        return false;
    }

    /**
     * Returns the members of {@link RecoveryView#withoutStatefile} that hold up a restart or a command until they write
     * to the statefile, as a {@link HostSet}. The majority policy resets them after their grace period.
     */
    default long awaitedHosts() {
        return HostSet.EMPTY;
    }

    /**
     * Writes this host's manifest again, although it is unchanged. That shows a member whose own writes fail that the
     * storage is not to blame. The default does nothing, and such a member then stays in the pool.
     */
    default void rewriteManifest() {}

    /**
     * Returns a message for the operator that explains why the host is not {@link #readyToJoin ready to join}, or an
     * empty string if the reason is unknown.
     */
    default String whyNotReady() {
        return "";
    }

    /**
     * Returns whether this host is still reading the {@link PoolTable} to find out whether it may start or must stay in
     * maintenance.
     */
    default boolean isReadingTables() {
        return false;
    }

    /**
     * Returns this host's {@link Manifest}, its record of the VMs that it may be running. The result is the copy in
     * memory, which may be newer than the copy on disk.
     */
    Manifest manifest();

    /** Returns the newest {@link PoolTable} (the pool's VMs and settings) that this host knows. */
    PoolTable table();

    /**
     * Returns when this host most recently asked the hypervisor for its list of VMs, or {@link RecoveryView#NEVER}. A
     * request counts only once all the listed VMs are recorded in the host's {@link Manifest} on disk.
     */
    default long listedNanos() {
        return RecoveryView.NEVER;
    }

    /**
     * Returns whether any of the pool's VMs may be running on this host. VMs that the pool does not manage are ignored.
     */
    default boolean hostsPoolVms() {
        return !manifest().claims().isEmpty();
    }

    /**
     * Returns the sequence number of this host's most recent durable write of its {@link Manifest} or the
     * {@link PoolTable}. The host publishes this number in its section of the statefile.
     */
    long durableRegionSequence();

    /**
     * Returns the number of host failures that the pool can currently tolerate, or -1 if this host does not know, for
     * example because it is not the master.
     */
    int planExistsFor();

    /** Returns whether this host is in the pool only for the quorum's sake, and no VM is ever assigned to it. */
    default boolean takesNoVms() {
        return false;
    }

    /** Returns whether this host has durably promised an epoch of that master, or need not. */
    default boolean hasPromised(int master) {
        return true;
    }

    /** Returns this host's epoch while it is master, once the members that can write have promised it. Otherwise 0. */
    default long masterEpoch() {
        return 0;
    }

    /**
     * Returns whether this implementation itself tracks, through each host's {@link Manifest}, which hosts have an
     * armed watchdog. If not, the agent makes sure that only fenced hosts are reported as removed.
     */
    default boolean recordsArming() {
        return false;
    }

    /** Returns whether {@link #durablyDisarmed} would stay false for minutes, so that a suspension is not worth trying. */
    default boolean mustStayArmed() {
        return false;
    }
}
