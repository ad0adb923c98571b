package dev.liveset.agent.step;

import dev.liveset.PoolConfig;
import dev.liveset.agent.changes.PoolChanges;
import dev.liveset.agent.checks.HealthCheck;
import dev.liveset.agent.checks.Invariants;
import dev.liveset.agent.checks.MachineIdentityCheck;
import dev.liveset.agent.fate.FateWatch;
import dev.liveset.agent.fate.FenceProof;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.agent.watchdog.Lease;
import dev.liveset.agent.watchdog.OutageForecast;
import dev.liveset.agent.watchdog.OutageReporter;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.VmRecovery;
import java.util.ArrayList;
import java.util.List;

/** Creates and holds the parts of one agent. A class that needs only a few parts takes those directly. */
final class AgentParts {
    final AgentConfig config;
    final VmRecovery recovery;
    final List<Effect> effects = new ArrayList<>();
    final SelfFencing selfFencing;
    final RendezvousQuorum quorum;
    final LinkEvidence linkEvidence;
    final StatefileLoop statefile;
    final HeartbeatSchedule beats;
    final Arming arming;
    final FenceProof proof;
    final FateWatch fates;
    final Invariants invariants;
    final RecoveryLink link;
    final RegionFailures regions;
    final MachineIdentityCheck machineCheck;
    final StatefileIntake intake;
    final EvictionNotice eviction;
    final HealthCheck health;
    final Publisher publisher;
    final PowerFencing power;
    final SectionRepair sectionRepair;
    final ForcedLeave orders;
    final FenceVerdicts verdicts;
    final OutageReporter outages;
    final Lease lease;
    final OutageForecast forecast;
    final Reporter reporter;
    final PacketIntake packets;
    final StartConfirmations confirmations;
    final PoolChanges changes;

    AgentParts(AgentConfig config, VmRecovery recovery, QuorumRules rules, FencingPolicy policy) {
        this.config = config;
        this.recovery = recovery;
        PoolConfig pool = config.pool();
        selfFencing = new SelfFencing(config, policy, recovery, effects);
        quorum = new RendezvousQuorum(pool, config.self(), config.asksForMaster(), rules, selfFencing::judge);
        linkEvidence = new LinkEvidence(pool);
        statefile = new StatefileLoop(pool, config.self(), config.incarnation());
        beats = new HeartbeatSchedule(pool, pool.countedHosts(), config.self());
        arming = new Arming(pool.timings());
        invariants = new Invariants(config, recovery instanceof TableRecovery);
        link = new RecoveryLink(config, statefile, invariants, effects, recovery instanceof LivesetOnlyRecovery);
        regions = new RegionFailures(pool.timings(), link.view);
        proof = new FenceProof(config, recovery, arming, link);
        fates = new FateWatch(config, quorum, recovery, arming, proof, link);
        machineCheck = new MachineIdentityCheck(pool);
        intake = new StatefileIntake(config, quorum, link.view, machineCheck, proof, fates);
        eviction = new EvictionNotice(config, quorum, rules);
        health = new HealthCheck(config, effects);
        publisher = new Publisher(config, quorum, recovery, intake, health, arming, beats, proof, fates);
        power = new PowerFencing(config, quorum, effects);
        sectionRepair = new SectionRepair(config, quorum, statefile, effects);
        orders = new ForcedLeave(link);
        verdicts = new FenceVerdicts(pool, config.self(), quorum, power);
        selfFencing.speakBy(verdicts, publisher);
        outages = new OutageReporter(config, quorum);
        lease = new Lease(config, arming, quorum, outages);
        forecast = new OutageForecast(config, quorum, arming, lease);
        reporter = new Reporter(config, quorum, beats, health, intake);
        packets = new PacketIntake(config, quorum, fates, lease, reporter, eviction, verdicts, link.view, machineCheck);
        confirmations = new StartConfirmations(this);
        changes = new PoolChanges(config, arming, host -> recovery.stopProof(host, link.view, link), effects);
    }
}
