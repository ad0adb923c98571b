package dev.liveset.agent.step;

import dev.liveset.agent.watchdog.Arming;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.VmRecovery;
import java.util.List;

/**
 * The state machine of one host; see <a href="{@docRoot}/manual/ARCHITECTURE.html">ARCHITECTURE</a>. Each step takes
 * one event and returns the effects to perform, in order. The agent uses no clock, thread, lock, log, randomness or
 * I/O, so the same inputs always give the same effects. The time passed to it must never decrease.
 *
 * <p>A new agent reads the statefile, takes over what the host's previous incarnation left, and arms the watchdog. Only
 * then does it announce itself and join the liveset. It ends when it fences itself, fails to start or leaves cleanly,
 * and later steps return no effects.
 */
public final class HostAgent {
    private final AgentParts parts;
    private final QuorumRules rules;
    private final RendezvousQuorum quorum;
    private final VmRecovery recovery;
    private final Arming arming;
    private final StallWatch stalls;
    private final Lifecycle lifecycle;
    private final Startup startup;
    private final OnlineDuties duties;
    private final EventIntake events;
    private final HeartbeatOutput output;
    private final StatusWatch status;
    private final MasterLease masterLease;

    /**
     * Creates an agent.
     *
     * @param config the agent's configuration
     * @param recovery the component that manages the VMs
     */
    public HostAgent(AgentConfig config, VmRecovery recovery) {
        this(config, recovery, QuorumRules.OURS);
    }

    /** Creates an agent for a simulation that uses {@code rules} to count which branches are taken. */
    public HostAgent(AgentConfig config, VmRecovery recovery, QuorumRules rules) {
        this(config, recovery, rules, FencingPolicy.of(config.pool().policy()));
    }

    /** Creates an agent that asks {@code policy}, in place of the pool's policy, whether it survives a failure. */
    public HostAgent(AgentConfig config, VmRecovery recovery, QuorumRules rules, FencingPolicy policy) {
        this.recovery = recovery;
        this.rules = rules;
        parts = new AgentParts(config, recovery, rules, policy);
        quorum = parts.quorum;
        arming = parts.arming;
        stalls = new StallWatch(config.pool().timings(), quorum, parts.linkEvidence, parts.lease, parts.outages);
        lifecycle = new Lifecycle(parts);
        startup = new Startup(parts, lifecycle);
        duties = new OnlineDuties(parts, lifecycle);
        status = new StatusWatch(parts, lifecycle);
        events = new EventIntake(parts, lifecycle, startup, duties, status);
        output = new HeartbeatOutput(parts);
        masterLease = new MasterLease(parts, lifecycle);
    }

    /**
     * Processes one event. The returned list and its elements belong to the agent and are valid only until the next
     * step.
     */
    public List<Effect> step(long nowNanos, Event event) {
        parts.effects.clear();
        decide(nowNanos, event);
        masterLease.publish(nowNanos);
        return parts.effects;
    }

    private void decide(long nowNanos, Event event) {
        if (ended()) {
            return;
        }
        if (startup.begins(nowNanos)) {
            parts.lease.begin(nowNanos);
            stalls.begin(nowNanos);
            startup.resume(nowNanos);
        }
        if (arming.deadMan().overdue(nowNanos)) {
            if (event instanceof Event.WatchdogDisarmed disarmed) {
                // The watchdog was stopped before the pause, so no other host relies on a reset.
                arming.onDisarmed(disarmed.ok());
            }
            lifecycle.standStill(nowNanos, stalls.lastStepNanos());
            return;
        }
        stalls.onStep(nowNanos);
        rules.hit(events.take(nowNanos, event));
        output.refuseJoins(event);
        if (!ended()) {
            quorum.weigh(parts.linkEvidence.weight(nowNanos, parts.packets.isLossyWithAll(nowNanos)));
            quorum.onNetworkSigns(parts.linkEvidence.signs(nowNanos) | parts.packets.signs(nowNanos));
            quorum.advance(nowNanos);
            rules.hit(proceed(nowNanos));
        }
        if (!ended()) {
            publish(nowNanos);
        }
        parts.invariants.onStep(nowNanos, event, parts.effects);
        if (parts.invariants.broken() != null && !ended()) {
            lifecycle.fail(nowNanos, parts.invariants.broken());
        }
        events.forwardCommands();
    }

    /** Returns a newly allocated snapshot of what the host knows. */
    public PoolStatus status() {
        return status.picture();
    }

    /** Returns the machine id of the host's newest incarnation, or 0 if it is unknown. */
    public int machineId(int host) {
        return quorum.machineId(host);
    }

    /** Returns whether the agent has ended, by fencing itself or by stopping. */
    public boolean ended() {
        return lifecycle.is(AgentState.ENDED);
    }

    /** Returns whether the agent has caught itself violating one of its invariants. */
    public boolean hasBrokenInvariant() {
        return parts.invariants.broken() != null;
    }

    private RuleBranch proceed(long nowNanos) {
        if (quorum.fence() != RendezvousQuorum.Fence.NONE) {
            return lifecycle.lose(nowNanos);
        }
        startup.giveUpInTime(nowNanos);
        parts.fates.advance(nowNanos, recovery.table(), lifecycle.is(AgentState.DEPARTING));
        if (!lifecycle.is(AgentState.READING) && !lifecycle.hasFailed() && !startup.waits(nowNanos)) {
            boolean runs = lifecycle.is(AgentState.RUNNING);
            int trusted = runs && quorum.online() ? arming.trustedTimeoutMillis() : 0;
            parts.link.refresh(
                    nowNanos, quorum, runs, startup.isReadable(), trusted, lifecycle.is(AgentState.DEPARTING));
            parts.link.view.silentHosts = parts.fates.fenced(parts.link.view.silentHosts);
            parts.link.view.withoutStatefile |= parts.regions.failing() & parts.link.view.liveset;
            recovery.advance(parts.link.view, parts.link);
            quorum.onAwaited(recovery.awaitedHosts());
        }
        parts.proof.wantDisarmed(parts.proof.isNeeded()
                && (arming.isUnwanted() || lifecycle.is(AgentState.DEPARTING))
                && recovery.durablyDisarmed());
        if (quorum.online()) {
            // An application's own recovery first gets its chance to use the regions itself.
            boolean mayWrite = recovery instanceof LivesetOnlyRecovery || parts.link.view.statefileUsable;
            parts.proof.manifest.advance(parts.proof.armedMillis(), mayWrite && quorum.statefileAccess());
        }
        return switch (lifecycle.state()) {
            case RUNNING -> run(nowNanos);
            case DEPARTING -> lifecycle.depart(nowNanos);
            default -> {
                events.takeDeferred(nowNanos);
                startup.advance(nowNanos);
                yield null;
            }
        };
    }

    private RuleBranch run(long nowNanos) {
        // An agent that has resumed without a watchdog learns from its manifest whether HA is off.
        boolean staysUnarmed = arming.rests() && (parts.changes.delaysArming() || !recovery.readyToJoin());
        arming.rest(recovery.watchdogsRest() || staysUnarmed);
        if (!arming.isSteady()) {
            arming.onReady(recovery.mayLiveOn());
            arming.armAgain(nowNanos, parts.effects);
            arming.advance(recovery.durablyDisarmed() && parts.proof.mayDisarm(), parts.effects);
            if (arming.doesWithout()) {
                quorum.onDisarmed();
            }
        }
        return quorum.online() ? duties.advance(nowNanos) : null;
    }

    private void publish(long nowNanos) {
        output.advance(nowNanos, lifecycle.showsItself());
        if (!parts.lease.feed(nowNanos, parts.publisher.saidRule2(), parts.effects)
                && !startup.givesUpUnfed(nowNanos)) {
            lifecycle.fence(
                    nowNanos, parts.verdicts.starved(nowNanos), arming.deadMan().evidence(nowNanos));
            return;
        }
        parts.verdicts.reportFarewells(parts.effects);
        if (quorum.sr2()) {
            parts.forecast.update(nowNanos); // The report of the outage quotes it.
        }
        parts.outages.tell(nowNanos, parts.effects);
        status.tell(nowNanos);
    }
}
