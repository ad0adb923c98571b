package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.HealthSettings;

/**
 * The configuration of one host's agent.
 *
 * @param pool the pool's configuration, which is the same on every host
 * @param self the index of this host
 * @param incarnation the number of this run of the host; it must be durably recorded and higher than all earlier ones
 * @param asksForMaster whether the host competes for the master lock on its own
 * @param health the health check settings, or null for no health check
 * @param powerDeadlineNanos how long a power fencer may take to answer, or 0 if there is none
 * @param machine a number that is very likely unique to this machine, or 0 if unknown
 * @param former this host's previous incarnation according to its own records, or 0 if it has none
 * @param healthResets how often this host was reset in the last day because of a failed health check
 * @param resumed the state of a previous process whose incarnation this agent resumes, or null for a new incarnation
 * @param firstOfBoot whether the machine has rebooted since this host's previous agent started
 * @param fates supplies the boot id, and receives what the agent knows about the fate of hosts
 */
public record AgentConfig(
        PoolConfig pool,
        int self,
        long incarnation,
        boolean asksForMaster,
        HealthSettings health,
        long powerDeadlineNanos,
        int machine,
        long former,
        int healthResets,
        ResumeRecord resumed,
        boolean firstOfBoot,
        FateLink fates) {
    public AgentConfig {
        if (self < 0 || self >= pool.hostCount() || self >= HostSet.MAX_HOSTS) {
            throw new IllegalArgumentException("host index " + self + " of " + pool.hostCount());
        }
        if (incarnation <= 0) {
            throw new IllegalArgumentException("incarnation " + incarnation);
        }
        if (powerDeadlineNanos < 0 || powerDeadlineNanos > 0 && pool.mode() == PoolConfig.Mode.INTEROP) {
            throw new IllegalArgumentException(
                    "power fencer with deadline " + powerDeadlineNanos + " ns, " + pool.mode());
        }
    }
}
