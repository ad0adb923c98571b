package dev.liveset.member.lifecycle;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolIntent;

/**
 * What the member knows when a {@link Procedure} decides on its next step.
 *
 * @param pool null until the statefile has been read
 * @param self this host's index, or -1 if it is not known
 * @param status that of the current or last agent, or null
 * @param schedulerHasVms whether the application's own scheduler may have VMs on this host
 * @param stored the intent on the statefile; null unless it was wanted and could be read
 * @param manifest the manifest that was wanted, or null
 */
public record Situation(
        long nowNanos,
        Stage stage,
        PoolConfig pool,
        int self,
        PoolStatus status,
        boolean managesVms,
        boolean schedulerHasVms,
        PoolIntent stored,
        Manifest manifest) {
    private static final int CYCLES_OF_AN_ELECTION = 12;

    /** What the member's agent is doing. */
    public enum Stage {
        /** No start was tried yet. An earlier process may have left VMs and an armed watchdog. */
        UNTRIED,
        /** No agent runs. */
        IDLE,
        /** No agent runs, and the last one has left the pool cleanly. */
        LEFT,
        /** The agent only watches the statefile for the end of the host's maintenance. */
        PARKED,
        /** A new incarnation is joining. The pool has never relied on its watchdog. */
        STARTING,
        /** The agent is ending, or is taking over from another one. */
        SWITCHING,
        /** The agent is in the pool, but has not read the pool's VMs yet. */
        LEARNING,
        ONLINE,
        /** The member has ended. */
        ENDED;

        boolean isInPool() {
            return this == LEARNING || this == ONLINE;
        }

        /** Whether VMs may be running here that no agent knows of. */
        boolean isBlind() {
            return this == UNTRIED || this == SWITCHING || this == LEARNING;
        }

        boolean hasNoAgent() {
            return this == UNTRIED || this == IDLE || this == LEFT;
        }
    }

    /** Returns whether this host is the only member that could be master. */
    boolean isAlone() {
        return HostSet.size(status.liveset() & ~status.excluded()) <= 1;
    }

    /** Returns how long an election may take before it counts as failed. */
    long electionNanos() {
        long cycleNanos = pool == null ? 0 : pool.timings().statefileIntervalNanos();
        return Math.max(5 * Procedure.SECOND, CYCLES_OF_AN_ELECTION * cycleNanos);
    }

    /** Returns the newest intent that is known. */
    PoolIntent intent() {
        if (stored != null) {
            return stored;
        }
        return status == null ? PoolIntent.NONE : status.table().intent();
    }
}
