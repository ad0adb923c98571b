package dev.liveset.agent.step;

import dev.liveset.LivesetException.Code;
import dev.liveset.agent.forwarding.CommandForwarding;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;

/** Routes each event to the part of the agent that handles it. */
final class EventIntake implements Event.Taker {
    private final AgentParts parts;
    private final Lifecycle lifecycle;
    private final Startup startup;
    private final StatusWatch status;
    private final RendezvousQuorum quorum;
    private final VmRecovery recovery;
    private final StatefileLoop statefile;
    private final PendingGlobalWrites global;
    private final RegionFailures regions;
    private final CommandIntake commands;
    private final CommandForwarding forwarding;
    private long nowNanos;
    private RuleBranch reason;

    EventIntake(AgentParts parts, Lifecycle lifecycle, Startup startup, OnlineDuties duties, StatusWatch status) {
        this.parts = parts;
        this.lifecycle = lifecycle;
        this.startup = startup;
        this.status = status;
        quorum = parts.quorum;
        recovery = parts.recovery;
        statefile = parts.statefile;
        global = new PendingGlobalWrites(statefile);
        regions = parts.regions;
        commands = new CommandIntake(parts, lifecycle, duties, global);
        forwarding = new CommandForwarding(
                parts.config, commands::take, status::reported, parts.packets::isLossy, parts.effects);
    }

    /** Returns the rule branch that the event took, or null if it decided nothing. */
    RuleBranch take(long now, Event event) {
        nowNanos = now;
        reason = null;
        parts.changes.onStep(now);
        commands.onStep(now);
        forwarding.begin(now);
        if (event instanceof Event.PacketReceived packet) {
            take(packet); // Nine out of ten events are packets or ticks, and dispatching over many types is slow.
        } else if (!(event instanceof Event.Tick)) {
            event.giveTo(this);
        }
        return reason;
    }

    @Override
    public void take(Event.Forwarded forwarded) {
        forwarding.take(forwarded.packet());
    }

    @Override
    public void take(Event.Probed probed) {
        recovery.onProbed(probed.callId(), probed.result());
    }

    @Override
    public void take(Event.LossHandled handled) {
        parts.fates.onHandled(handled.fenced());
    }

    @Override
    public void take(Event.SuspensionWanted wanted) {
        commands.suspend(nowNanos, wanted);
    }

    @Override
    public void take(ChangeInput change) {
        if (change instanceof ChangeInput.YieldMaster request) {
            commands.yieldMaster(nowNanos, request);
        } else {
            parts.changes.take(change);
        }
    }

    /** A tick only advances the time. */
    @Override
    public void take(Event.Tick tick) {}

    @Override
    public void take(Event.PacketReceived packet) {
        if (lifecycle.is(AgentState.READING) || lifecycle.is(AgentState.TAKING_OVER)) {
            return;
        }
        int host = packet.message().hostIndex;
        long beforeNanos = quorum.heardNanos(host);
        lifecycle.obey(nowNanos, parts.packets.take(nowNanos, packet.message()));
        if (!packet.message().handedOver) {
            parts.outages.onHeard(nowNanos, host, beforeNanos);
        }
        statefile.onPeerCycle(nowNanos, packet.message().sinceStatefileMillis[host]);
        startup.compareConfig(packet.message());
    }

    @Override
    public void take(Event.StatefileRead read) {
        StatefileSnapshot snapshot = read.snapshot();
        parts.changes.onRead(snapshot);
        statefile.onRead(snapshot);
        startup.onRead(true);
        Code fatal = StatefileIntake.fatal(snapshot);
        if (fatal != null && parts.arming.armed() && quorum.online()) {
            Evidence replaced = new Evidence("the global section", "is " + snapshot.globalStatus);
            lifecycle.fence(nowNanos, VerdictCode.STATEFILE_REPLACED, replaced);
            return;
        }
        if (fatal != null) {
            lifecycle.giveUp(fatal, snapshot.globalStatus.sentence());
            return;
        }
        boolean showsOwnWrite = parts.lease.read(nowNanos, snapshot);
        reason = showsOwnWrite ? null : RuleBranch.READ_LACKS_OWN_WRITE;
        parts.intake.take(nowNanos, snapshot, showsOwnWrite, parts.effects);
        if (startup.failsBy(nowNanos, snapshot)) {
            return;
        }
        parts.forecast.onRead(snapshot);
        regions.onRead(snapshot);
        if (regions.mustWrite(nowNanos)) {
            recovery.rewriteManifest();
        }
        parts.machineCheck.tell(parts.effects);
        if (!quorum.online()) {
            parts.packets.statefileCheck().onRead(nowNanos, snapshot);
        }
        if (parts.lease.isExcludedByAnother(snapshot)) {
            reason = RuleBranch.EXCLUDED_BY_ANOTHER;
            parts.orders.onExcludedByAnother();
        }
        lifecycle.obey(nowNanos, parts.eviction.bySection(nowNanos, snapshot));
        if (!lifecycle.is(AgentState.ENDED)) {
            takeGlobal(snapshot);
        }
    }

    private void takeGlobal(StatefileSnapshot snapshot) {
        if (snapshot.globalStatus == SectionStatus.VALID) {
            int self = parts.config.self();
            boolean namesItself = quorum.master() == self && !statefile.isNeededForFailover(nowNanos);
            global.onRead(snapshot.global, quorum.online(), self, namesItself, parts.effects);
            if (lifecycle.is(AgentState.READING)) {
                reason = startup.firstRead(nowNanos, snapshot);
            }
        } else if (snapshot.globalStatus != SectionStatus.UNREADABLE) {
            reason = RuleBranch.GLOBAL_SECTION_DAMAGED;
            // The room for VMs is known only from an extension area with this pool's generation and key.
            if (lifecycle.is(AgentState.READING) && snapshot.maxVms != 0) {
                global.onDamagedAtStart();
            } else {
                global.onDamaged(quorum.online(), quorum.master());
            }
        }
    }

    @Override
    public void take(Event.StatefileReadFailed failed) {
        parts.changes.onReadFailed();
        startup.onRead(false);
        statefile.onRead(false);
        parts.lease.onFailure();
        regions.forget();
        quorum.onStatefileFailed();
    }

    @Override
    public void take(Event.SectionWritten written) {
        statefile.onWritten(written.ok);
        statefile.onWriteTook(nowNanos - written.beganNanos);
        parts.proof.manifest.onSectionWritten(written.ok);
        if (written.ok) {
            parts.lease.written(written.beganNanos);
            lifecycle.onSectionWritten(parts.publisher.saidExcluded());
        } else {
            parts.lease.onFailure();
            regions.forget();
            quorum.onWriteFailed();
        }
    }

    private void onRegionDone(int host) {
        if (!statefile.onDoneBesideCycles(host)) {
            onRequestDone();
        }
    }

    private void onRequestDone() {
        statefile.onRequestDone();
        if (statefile.slowIoNanos() > 0) {
            parts.outages.onCycleDeferred(nowNanos);
        }
    }

    @Override
    public void take(Event.GlobalWritten written) {
        onRequestDone();
        global.onWritten();
    }

    @Override
    public void take(Event.RegionRead read) {
        onRegionDone(read.host());
        if (read.kind() == RegionKind.MANIFEST) {
            if (!parts.fates.onManifest(nowNanos, read)) {
                recovery.onManifest(read.host(), read.beganNanos(), read.status(), read.manifest());
            }
        } else if (read.kind() == RegionKind.MASTER) {
            recovery.onTable(read.host(), read.beganNanos(), read.status(), read.table());
        }
    }

    @Override
    public void take(Event.RegionWritten written) {
        onRegionDone(parts.config.self());
        if (written.kind() == RegionKind.MANIFEST) {
            if (!parts.proof.manifest.onWritten(written.ok())) {
                parts.invariants.onManifestWritten(written.sequence(), written.ok());
                recovery.onManifestWritten(written.sequence(), written.ok());
            }
        } else {
            recovery.onTableWritten(written.sequence(), written.ok());
        }
        RegionFailures.Decision decision = regions.onWritten(nowNanos, written.kind(), written.ok());
        if (decision == RegionFailures.Decision.FENCE && parts.arming.armed()) {
            Evidence why = new Evidence(
                    "this host",
                    "cannot write its list of VMs to the statefile, and the pool is waiting for that list");
            lifecycle.fence(nowNanos, VerdictCode.STATEFILE_LOST, why);
        } else if (decision != RegionFailures.Decision.WAIT && quorum.master() == parts.config.self()) {
            parts.link.warn(
                    "This host gives up being the master, because it cannot write its VM records to the statefile. Check the storage for errors and free space.");
            long forNanos = parts.config.pool().timings().storageGraceNanos();
            commands.yieldMaster(nowNanos, new ChangeInput.YieldMaster(Effect.AnswerCommand.OWN_COMMAND, forNanos));
        }
    }

    @Override
    public void take(Event.SectionOverwritten done) {
        parts.sectionRepair.onOverwritten(nowNanos, done);
    }

    @Override
    public void take(Event.WatchdogArmed armed) {
        parts.arming.onArmed(nowNanos, armed);
    }

    @Override
    public void take(Event.WatchdogDisarmed disarmed) {
        parts.arming.onDisarmed(disarmed.ok());
        if (!disarmed.ok()) {
            lifecycle.onUnstoppable();
        }
    }

    @Override
    public void take(Event.LinkChanged changed) {
        parts.linkEvidence.onLink(nowNanos, changed.up());
    }

    @Override
    public void take(Event.WitnessChanged changed) {
        parts.linkEvidence.onWitness(nowNanos, changed.reached());
    }

    @Override
    public void take(Event.VmsListed listed) {
        if (listed.failure() != null) {
            recovery.onListingFailed(listed.failure());
        } else if (listed.sights() == null) {
            recovery.onVmsListed(listed.running());
        } else {
            recovery.onVmsSeen(listed.sights());
        }
    }

    @Override
    public void take(Event.VmStarted started) {
        if (started.locked()) {
            recovery.onVmLocked(started.vm(), started.callId(), started.why());
        } else {
            recovery.onVmStarted(started.vm(), started.callId(), started.outcome(), started.why());
        }
    }

    @Override
    public void take(Event.VmStopped stopped) {
        if (stopped.busy()) {
            recovery.onVmBusy(stopped.vm(), stopped.callId());
        }
        recovery.onVmStopped(stopped.vm(), stopped.callId(), stopped.outcome(), stopped.why());
    }

    @Override
    public void take(Event.HealthChecked checked) {
        reason = parts.health.onChecked(nowNanos, checked);
    }

    @Override
    public void take(Event.ManagementRestarted restarted) {
        reason = parts.health.onRestarted(nowNanos, restarted);
    }

    @Override
    public void take(Event.PowerReported reported) {
        reason = parts.power.onReported(nowNanos, reported);
    }

    @Override
    public void take(Event.ReportWanted wanted) {
        LivesetReport report = parts.reporter.report(nowNanos, status.picture(), parts.packets.refused());
        parts.effects.add(new Effect.Report(wanted.reportId(), report));
    }

    @Override
    public void take(Event.CommandGiven given) {
        forwarding.take(given);
    }

    /** Completes the step's effects with the packets of forwarded commands. */
    void forwardCommands() {
        forwarding.finish(lifecycle.is(AgentState.ENDED));
    }

    /** Takes the commands that had to wait for a later stage of the start. */
    void takeDeferred(long now) {
        commands.takeDeferred(now);
    }
}
