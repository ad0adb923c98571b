package dev.liveset.runtime.host;

import dev.liveset.agent.step.PoolEvent;
import dev.liveset.recovery.table.RunNews;

/**
 * Receives events from the pool. Events are delivered in order, one at a time, on a dedicated thread.
 *
 * <p>The listener may block, but later events then queue up, and some are dropped if the queue fills. Superseded status
 * updates are dropped first, then the oldest events about VMs, and only then the oldest remaining events. Dropped
 * events other than status updates are counted in the log.
 */
@FunctionalInterface
public interface PoolListener {
    /** Called for each event, such as a change of status or the removal of a host. */
    void onEvent(PoolEvent event);

    /** Called on the agent's thread, so that a slow listener can neither delay nor displace a run. Must not block. */
    default void onRun(RunNews run) {}
}
