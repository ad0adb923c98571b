package dev.liveset.agent;

import dev.liveset.Internal;
import dev.liveset.PoolConfig;
import dev.liveset.statefile.PoolWord;

/**
 * An action of a configuration change. It leaves the agent in an {@link Effect.AnswerCommand}, and its result is a
 * {@link ChangeInput}.
 *
 * @hidden
 */
@Internal
public sealed interface ChangeAction {
    /**
     * Sets the configuration record for all further writes of this host's section.
     *
     * @param word null for none
     * @hidden
     */
    @Internal
    record Vote(PoolWord word) implements ChangeAction {}

    /**
     * Checks that this machine could run the configuration.
     *
     * @hidden
     */
    @Internal
    record DryRun(PoolConfig next) implements ChangeAction {}

    /**
     * Prepares the disks for the configuration, just before the next write of this host's section.
     *
     * @param copies the hosts whose data this host copies
     * @param makesRoom whether to create the regions of new hosts
     * @param erases whether to erase the slots that pass to other hosts
     * @hidden
     */
    @Internal
    record Prepare(PoolConfig next, long liveset, long copies, boolean makesRoom, boolean erases)
            implements ChangeAction {}

    /**
     * Repeats the dry run, gives the configuration to the application, and ends the agent.
     *
     * @hidden
     */
    @Internal
    record Switch(PoolConfig next) implements ChangeAction {}

    /**
     * Makes this host leave the pool, which has removed it.
     *
     * @hidden
     */
    @Internal
    record Leave() implements ChangeAction {}

    /**
     * Proposes a replacement for the lost statefile.
     *
     * @param edition the number for the edition that names the new disk
     * @hidden
     */
    @Internal
    record Replace(ChangeInput.NewDisk request, long edition, long untilNanos) implements ChangeAction {}

    /**
     * Logs a warning.
     *
     * @hidden
     */
    @Internal
    record Warn(String sentence) implements ChangeAction {}
}
