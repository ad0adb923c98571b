package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.fencing.rules.DeadManSwitch;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.SurvivalJudge;
import dev.liveset.quorum.membership.SurvivalView;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.statefile.sections.HostSection;
import java.util.List;

/**
 * Decides whether this host fences itself. The fencing policy makes the decision and {@link FenceVerdicts} explains it.
 * The fence replaces all other effects of the step.
 */
final class SelfFencing {
    private final AgentConfig config;
    private final Timings timings;
    private final FencingPolicy policy;
    private final VmRecovery recovery;
    private final List<Effect> effects;
    private FenceVerdicts verdicts;
    private Publisher publisher;

    SelfFencing(AgentConfig config, FencingPolicy policy, VmRecovery recovery, List<Effect> effects) {
        this.config = config;
        this.timings = config.pool().timings();
        this.policy = policy;
        this.recovery = recovery;
        this.effects = effects;
    }

    /**
     * Sets the two parts that describe a fence. They cannot be constructor arguments: both need the quorum, which needs
     * {@link #judge}.
     */
    void speakBy(FenceVerdicts words, Publisher ownState) {
        verdicts = words;
        publisher = ownState;
    }

    /** Applies the policy on behalf of the quorum. */
    SurvivalJudge.Decision judge(SurvivalView view, boolean rule1, boolean rule2) {
        return switch (policy.decide(view.facts(rule1, rule2))) {
            case SURVIVE_BY_RULE1 -> SurvivalJudge.Decision.RULE1;
            case SURVIVE_BY_RULE2 -> SurvivalJudge.Decision.RULE2;
            case SURVIVE_BY_MAJORITY -> SurvivalJudge.Decision.MAJORITY;
            case FENCE_SELF -> SurvivalJudge.Decision.FENCE;
        };
    }

    /** Fences this host, and drops the earlier effects of this step. */
    void fence(long nowNanos, VerdictCode code, Evidence first) {
        fence(nowNanos, code, first, false);
    }

    private void fence(long nowNanos, VerdictCode code, Evidence first, boolean overdue) {
        Verdict verdict = verdicts.selfFencing(code, nowNanos, first);
        effects.clear();
        if (config.pool().mode() == PoolConfig.Mode.INTEROP) {
            // Interop pools have no region for last words (E10), and xhad ignores a farewell.
            effects.add(new Effect.SelfFence(verdict, null, null, overdue));
        } else {
            effects.add(new Effect.SelfFence(verdict, lastWords(verdict), farewell(nowNanos, code), overdue));
        }
    }

    private LastWords lastWords(Verdict verdict) {
        return new LastWords(
                config.self(),
                config.incarnation(),
                recovery.durableRegionSequence() + 1,
                verdict.code().name(),
                verdict.words());
    }

    private Farewell farewell(long nowNanos, VerdictCode code) {
        HeartbeatMessage beat = new HeartbeatMessage();
        publisher.fillLast(beat, nowNanos);
        beat.errString = code.name();
        HostSection section = publisher.wouldEraseHistory() ? null : new HostSection();
        if (section != null) {
            publisher.fillLast(section, nowNanos);
        }
        return new Farewell(HostSet.without(config.pool().countedHosts(), config.self()), beat, section);
    }

    /** Fences this host because the quorum has decided so. */
    void fenceByQuorum(long nowNanos, RendezvousQuorum quorum) {
        SurvivalView view = quorum.survivalView();
        VerdictCode code = quorum.fence() == RendezvousQuorum.Fence.STUCK
                ? VerdictCode.FAULT_HANDLING_STUCK
                : verdicts.checked(policy.reason(view.facts(false, false)), nowNanos);
        fence(nowNanos, code, verdicts.judgement(view));
    }

    /** Fences this host because the watchdog's deadline has passed. Its VMs may already be running elsewhere. */
    void standStill(long nowNanos, long lastStepNanos, DeadManSwitch deadMan) {
        long gap = nowNanos - lastStepNanos;
        if (gap > timings.pauseBudgetNanos()) {
            String fact = "stood still for " + gap / 1_000_000 + " ms, beyond its watchdog's deadline";
            fence(nowNanos, VerdictCode.TIME_JUMPED, new Evidence("this host", fact), true);
        } else {
            fence(nowNanos, verdicts.starved(nowNanos), deadMan.evidence(nowNanos), true);
        }
    }
}
