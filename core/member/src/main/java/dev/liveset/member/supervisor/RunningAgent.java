package dev.liveset.member.supervisor;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.lifecycle.Situation;
import dev.liveset.runtime.host.HostRuntime;

/**
 * One of the agents that a member runs one after another.
 *
 * @param pool the configuration that it was built with
 * @param takesOver whether it inherits the watchdog and the VMs of another agent
 */
public record RunningAgent(PoolConfig pool, HostRuntime host, boolean takesOver) {
    /** Returns the status while the agent is in the liveset, and otherwise null. */
    public PoolStatus online() {
        PoolStatus status = host.status();
        return status != null && status.online() && !host.ended().isDone() ? status : null;
    }

    Situation.Stage stage() {
        PoolStatus status = host.status();
        if (status != null && status.online() && !host.isOver()) {
            return host.knowsVms() ? Situation.Stage.ONLINE : Situation.Stage.LEARNING;
        } else if (takesOver || status != null && HostSet.contains(status.liveset(), status.host())) {
            return Situation.Stage.SWITCHING;
        }
        boolean isParked =
                status != null && !status.armed() && status.table().intent().isInMaintenance(status.host());
        return isParked ? Situation.Stage.PARKED : Situation.Stage.STARTING;
    }
}
