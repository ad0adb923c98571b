package dev.liveset.agent.step;

import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.heartbeat.messages.DiskMessage;
import dev.liveset.statefile.sections.ConfigRecord;
import java.util.Map;

/**
 * An input that leads to the replacement of this agent, such as a change of the configuration. Whatever a statefile
 * access reports here must arrive before the result of that access.
 */
public sealed interface ChangeInput extends Event {
    @Override
    default void giveTo(Taker taker) {
        taker.take(this);
    }

    /**
     * The application wants a new configuration.
     *
     * @param obstacle why this host cannot store or run it, or null
     */
    record Request(long commandId, PoolConfig wanted, String obstacle, long patienceNanos) implements ChangeInput {}

    /**
     * The application wants a new disk to replace the lost statefile.
     *
     * @param neverReturns whether an operator guarantees that no host will reach the old disk again
     * @param obstacle why this host cannot use that disk, or null
     * @param wallClockMillis distinguishes the proposal from those of earlier agents
     */
    record NewDisk(
            long commandId,
            StatefilePlace place,
            boolean neverReturns,
            String obstacle,
            long patienceNanos,
            long wallClockMillis)
            implements ChangeInput {}

    /**
     * The read in progress has found new configuration records.
     *
     * @param changed the records by host index; null for a host that no longer has one
     */
    record Records(Map<Integer, ConfigRecord> changed) implements ChangeInput {}

    /**
     * What the resume record holds for the next agent, and how the host was built.
     *
     * @param showsRest all members have the statefile, and there is no round or join
     * @param inOutage survival rule 2 or 3 is in effect
     * @param hasTable false if the application keeps track of the VMs itself
     */
    record Facts(
            boolean showsRest,
            boolean inOutage,
            boolean startsOrStopsVms,
            boolean watchdogRuns,
            boolean hasTable,
            boolean hasScheduler)
            implements ChangeInput {}

    /**
     * A {@link ChangeAction.DryRun} has ended.
     *
     * @param refusal null if it succeeded
     */
    record DryRunEnded(String refusal) implements ChangeInput {}

    /**
     * A {@link ChangeAction.Prepare} has ended. If it is not ready and has not failed, it needs another turn.
     *
     * @param ioError why a disk access failed, or null
     * @param refusal why the disks can never be prepared, or null
     */
    record Prepared(boolean ready, String ioError, String refusal) implements ChangeInput {}

    /**
     * A {@link ChangeAction.Switch} has not ended the agent.
     *
     * @param refusal why the dry run failed, or null if the switch was only postponed
     */
    record NotSwitched(String refusal) implements ChangeInput {}

    /** This agent is about to be replaced, so the host should not be master for a while. */
    record YieldMaster(long commandId, long forNanos) implements ChangeInput {}

    /** Another member has sent a message about a new disk. */
    record Received(DiskMessage message) implements ChangeInput {}

    /** An earlier agent has voted for a new disk, so this host uses neither disk until it knows the outcome. */
    record OpenVote(ConfigRecord vote) implements ChangeInput {}

    /** A statefile that was replaced may still lack its forwarding address. */
    record LostDiskUnmarked() implements ChangeInput {}

    /**
     * A {@link ChangeAction.DiskWork} has ended.
     *
     * @param hosts with {@code READY}, the hosts that every member listed as excluded on the old disk; with
     *     {@code PENDING}, the members whose votes the proposer has found on the new one
     * @param reason why the work was refused or has failed, or null
     */
    record DiskWorked(Outcome outcome, long hosts, String reason) implements ChangeInput {
        /** What the work has achieved or found. */
        public enum Outcome {
            PENDING,
            READY,
            VOTED,
            DECIDED,
            ABANDONED,
            SWITCHED,
            RETURNED,
            REFUSED,
            FAILED
        }
    }
}
