package dev.liveset.agent;

import dev.liveset.Timings;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.recovery.RecoveryView;

/**
 * Lets an agent go on with the life that a former process of this host has left (RECOVERY.md, <i>A life that goes
 * on</i>). To itself, as to the others, the host has stood still meanwhile.
 */
final class GoingOn {
    private final LifeNote note;
    private final Timings timings;
    private final Arming arming;
    private final LivesetQuorum quorum;
    private final Publisher publisher;
    private final StatefileLoop statefile;
    private final RecoveryView view;
    private final LinkEvidence evidence;

    GoingOn(AgentParts parts) {
        note = parts.config.goesOn();
        timings = parts.config.pool().timings();
        arming = parts.arming;
        quorum = parts.quorum;
        publisher = parts.publisher;
        statefile = parts.statefile;
        view = parts.link.view;
        evidence = parts.linkEvidence;
    }

    /** The first step. Returns true when the host is online at once, false when it must start in the usual way. */
    boolean begin(long nowNanos) {
        if (note == null) {
            return false;
        }
        arming.goOn(nowNanos, note);
        publisher.goOn(note);
        // A stale read may show an older manifest together with the section that named it.
        view.incarnation[view.self] = note.incarnation;
        view.regionSequence[view.self] = note.said.regionSequence;
        statefile.startWriting();
        quorum.goOn(nowNanos, note.said, note.lockGrants);
        quorum.onOwnStall(nowNanos + Math.max(timings.heartbeatIntervalNanos(), 2 * timings.statefileIntervalNanos()));
        long lastSignNanos = note.deadlineNanos - note.livedBy.watchdogTimeoutNanos();
        if (nowNanos - lastSignNanos > timings.heartbeatTimeoutNanos() / 2) {
            evidence.onStall(nowNanos);
        }
        return true;
    }
}
