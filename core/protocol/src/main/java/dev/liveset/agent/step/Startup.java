package dev.liveset.agent.step;

import dev.liveset.LivesetException.Code;
import dev.liveset.Timings;
import dev.liveset.agent.checks.ConfigMismatchCheck;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.statefile.sections.StatefileSnapshot;

/**
 * Runs the agent's start until it joins. The start fails here if the statefile or the watchdog is unusable, or if
 * another host has a different configuration or too old a release.
 */
final class Startup {
    private final AgentParts parts;
    private final Lifecycle lifecycle;
    private final RendezvousQuorum quorum;
    private final Timings timings;
    private final ConfigMismatchCheck configCheck;
    private long bornNanos = Sightings.NEVER;
    private long unsureNanos = Sightings.NEVER;
    private boolean readable;

    Startup(AgentParts parts, Lifecycle lifecycle) {
        this.parts = parts;
        this.lifecycle = lifecycle;
        quorum = parts.quorum;
        timings = parts.config.pool().timings();
        configCheck = new ConfigMismatchCheck(parts.config);
    }

    /** Whether this is the first step. */
    boolean begins(long nowNanos) {
        boolean first = bornNanos == Sightings.NEVER;
        bornNanos = first ? nowNanos : bornNanos;
        return first;
    }

    /** An agent that resumes an incarnation is online from its first step. */
    void resume(long nowNanos) {
        if (new AgentResume(parts).begin(nowNanos)) {
            lifecycle.enter(AgentState.RUNNING);
        }
    }

    /** Whether the last read of the statefile succeeded. */
    boolean isReadable() {
        return readable;
    }

    void onRead(boolean ok) {
        readable = ok;
    }

    /** Fails the start if this host's configuration differs from a member's. */
    void compareConfig(HeartbeatMessage beat) {
        String trouble = joins() ? configCheck.trouble(beat) : null;
        if (trouble != null) {
            lifecycle.giveUp(Code.INVALID_CONFIG, trouble);
        }
    }

    /** Checks a statefile read, and returns whether its content has made the start fail. */
    boolean failsBy(long nowNanos, StatefileSnapshot snapshot) {
        if (joins() && parts.intake.otherPolicy(snapshot, quorum.sfdomain())) {
            lifecycle.giveUp(Code.POOL_POLICY_MISMATCH, "");
            return true;
        }
        if (!quorum.online()) {
            String trouble = configCheck.trouble(nowNanos, snapshot, joins());
            if (trouble != null) {
                lifecycle.giveUp(Code.INVALID_CONFIG, trouble);
                return true;
            }
            String refusal = parts.intake.releases().refusal(nowNanos);
            if (refusal != null) {
                lifecycle.giveUp(Code.RELEASE_TOO_OLD, refusal);
                return true;
            }
        }
        return false;
    }

    /** Uses the first valid read to decide whether this host may start at all. */
    RuleBranch firstRead(long nowNanos, StatefileSnapshot snapshot) {
        int self = parts.config.self();
        if (parts.intake.knowsThisBoot(snapshot)) {
            lifecycle.giveUp(Code.INVALID_LOCALHOST_STATE, StatefileIntake.ROLLED_BACK);
            return RuleBranch.START_FAILED_ROLLED_BACK;
        }
        if (parts.intake.otherPolicy(snapshot, 0)) {
            lifecycle.giveUp(Code.POOL_POLICY_MISMATCH, "");
        } else {
            if (snapshot.status[self].usable()) {
                parts.publisher.continueFrom(snapshot.section[self]);
            }
            parts.proof.begin(nowNanos, snapshot);
            lifecycle.enter(AgentState.TAKING_OVER);
        }
        return null;
    }

    /** Continues the current stage of the start. */
    void advance(long nowNanos) {
        if (lifecycle.is(AgentState.TAKING_OVER)) {
            takeOver(nowNanos);
        } else if (lifecycle.is(AgentState.ARMING)) {
            armed(nowNanos);
        }
    }

    /** Fails the start if it takes too long or the quorum rejects it. */
    void giveUpInTime(long nowNanos) {
        if (joins()) {
            giveUpWhenUnableToJoin(nowNanos);
        }
        if (lifecycle.is(AgentState.READING) && nowNanos - bornNanos > timings.statefileTimeoutNanos()) {
            lifecycle.giveUp(
                    readable ? Code.INVALID_STATEFILE : Code.CANNOT_ACCESS_STATEFILE,
                    readable ? parts.intake.globalStatus().sentence() : "");
        }
    }

    /**
     * Fails a start that can no longer feed its watchdog, and disarms that at once. Returns whether it did. With short
     * timings, the watchdog would fire before the statefile timeout ends the start.
     */
    boolean givesUpUnfed(long nowNanos) {
        boolean mayDisarm = joins() && parts.arming.armed();
        if (mayDisarm) {
            lifecycle.giveUp(Code.CANNOT_ACCESS_STATEFILE, "");
            parts.arming.disarm(parts.effects);
        }
        return mayDisarm;
    }

    private void giveUpWhenUnableToJoin(long nowNanos) {
        Code failure = quorum.failure();
        boolean cannotMeet = failure == Code.BOOTJOIN_TIMEOUT || failure == Code.CANNOT_JOIN_EXISTING_LIVESET;
        String otherDisk = parts.packets.statefileCheck().trouble(nowNanos, cannotMeet);
        if (otherDisk != null) {
            lifecycle.giveUp(Code.CANNOT_ACCESS_STATEFILE, otherDisk);
        } else if (failure == Code.BOOT_BLOCKED_BY_EXCLUDED) {
            lifecycle.giveUp(failure, StartConfirmations.blocked(parts.config.pool(), quorum.blockedBy()));
        } else if (failure != null) {
            lifecycle.giveUp(failure, "");
        }
    }

    /**
     * Whether the start must wait. This host writes nothing until it is sure that no other machine uses its identity.
     */
    boolean waits(long nowNanos) {
        return lifecycle.is(AgentState.TAKING_OVER) && isUnsure(nowNanos);
    }

    private boolean isUnsure(long nowNanos) {
        return configCheck.isUnsure(nowNanos) || parts.intake.releases().isUnsure(nowNanos);
    }

    private void takeOver(long nowNanos) {
        if (!parts.fates.mayStart(nowNanos) || !parts.proof.mayStart(nowNanos)) {
            return;
        }
        // If the host armed before it may write, it would starve its watchdog. This wait may exceed the join timeout.
        if (isUnsure(nowNanos)) {
            unsureNanos = nowNanos;
        } else if (parts.recovery.readyToJoin()) {
            lifecycle.enter(AgentState.ARMING);
            parts.arming.begin(nowNanos, parts.recovery.watchdogsRest(), parts.effects);
        } else if (nowNanos - Math.max(bornNanos, unsureNanos) > timings.bootJoinTimeoutNanos()) {
            lifecycle.giveUp(
                    readable ? Code.INVALID_LOCALHOST_STATE : Code.CANNOT_ACCESS_STATEFILE,
                    readable ? parts.recovery.whyNotReady() : "");
        }
    }

    private void armed(long nowNanos) {
        if (parts.arming.failure() != null) {
            lifecycle.giveUp(Code.WATCHDOG_ERROR, parts.arming.failure());
        } else if ((parts.arming.armed() || parts.arming.rests()) && !isUnsure(nowNanos)) {
            lifecycle.enter(AgentState.RUNNING);
            parts.statefile.startWriting();
            quorum.begin(nowNanos, parts.publisher.isExcluded());
        }
    }

    /** Whether the host has announced itself but is not in a liveset yet. */
    private boolean joins() {
        return lifecycle.is(AgentState.RUNNING) && !quorum.online();
    }
}
