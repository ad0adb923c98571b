package dev.liveset.agent.step;

import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.messages.DiskMessage;
import dev.liveset.statefile.sections.ConfigRecord;

/** An action of a configuration change. Its result is a {@link ChangeInput}. */
public sealed interface ChangeAction extends Effect {
    @Override
    default void giveTo(Taker taker) {
        taker.take(this);
    }

    /**
     * Sets the configuration record for all further writes of this host's section.
     *
     * @param word null for none
     */
    record Vote(ConfigRecord word) implements ChangeAction {}

    /** Checks that this machine could run the configuration. */
    record DryRun(PoolConfig next) implements ChangeAction {}

    /**
     * Prepares the disks for the configuration, just before the next write of this host's section.
     *
     * @param copies the hosts whose data this host copies
     * @param makesRoom whether to create the regions of new hosts
     * @param erases whether to erase the slots that pass to other hosts
     */
    record Prepare(PoolConfig next, long liveset, long copies, boolean makesRoom, boolean erases)
            implements ChangeAction {}

    /** Repeats the dry run, gives the configuration to the application, and ends the agent. */
    record Switch(PoolConfig next) implements ChangeAction {}

    /** Makes this host leave the pool, which has removed it. */
    record Leave() implements ChangeAction {}

    /** Sends a message about a new disk to another member. */
    record Send(DiskMessage message) implements ChangeAction {}

    /**
     * Takes one step in the replacement of a lost statefile, just before the next read.
     *
     * @param next the configuration that names the new disk
     */
    record DiskWork(Step step, DiskMessage offer, PoolConfig next) implements ChangeAction {
        /** What to do. */
        public enum Step {
            /** Check that the new disk is unused, and that this host has the data to copy. */
            CHECK,
            /** Stop using the old disk, copy the data, and vote. */
            COPY,
            /** Look for the decision and, on the proposer, for the votes. */
            LOOK,
            /** Write the decision. */
            ACTIVATE,
            /** Make the new disk unusable, unless it has the decision. */
            ABANDON,
            /** Record the decision, and use the new disk. */
            USE,
            /** Delete the vote, close the new disk, and use the old one again. */
            RETURN
        }
    }

    /**
     * Writes a forwarding address to a statefile that was replaced, if that disk has come back. The attempt
     * starts with the next read.
     */
    record MarkLostDisk() implements ChangeAction {}

    /** Logs a warning. */
    record Warn(String sentence) implements ChangeAction {}
}
