package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.LivesetException.Code;
import dev.liveset.agent.fate.FateConfirmations;
import dev.liveset.agent.step.ForcedLeave.Order;
import dev.liveset.answers.Refusal;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmRecovery;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles commands from the operator and the embedder. A command that takes effect immediately is also answered
 * immediately.
 */
final class CommandIntake implements Command.Taker {
    private static final String VMS_RUN_HERE = "Protected VMs run on this host; move or shut them down first.";
    private static final String VMS_RUN =
            "Protected VMs run on this host; move or shut them down first. Forcing the host to leave resets the machine.";

    private final AgentParts parts;
    private final Lifecycle lifecycle;
    private final OnlineDuties duties;
    private final PendingGlobalWrites global;
    private final RendezvousQuorum quorum;
    private final VmRecovery recovery;
    private final RecoveryLink link;
    private final List<Event.CommandGiven> deferred = new ArrayList<>();
    /** When the current command arrived. */
    private long nowNanos;

    private long id;
    /** The deadline of the current command, or null. */
    private Long untilNanos;
    /** When this host competes for the master lock again, or null. */
    private Long yieldsUntilNanos;

    CommandIntake(AgentParts parts, Lifecycle lifecycle, OnlineDuties duties, PendingGlobalWrites global) {
        this.parts = parts;
        this.lifecycle = lifecycle;
        this.duties = duties;
        this.global = global;
        quorum = parts.quorum;
        recovery = parts.recovery;
        link = parts.link;
    }

    void take(long now, Event.CommandGiven given) {
        nowNanos = now;
        id = given.commandId();
        untilNanos = given.untilNanos();
        given.command().giveTo(this);
    }

    void suspend(long now, Event.SuspensionWanted wanted) {
        nowNanos = now;
        id = wanted.commandId();
        untilNanos = wanted.untilNanos();
        suspend();
    }

    /** Takes the deferred confirmations once it is known whether this host starts or stays in maintenance. */
    void takeDeferred(long now) {
        while (!deferred.isEmpty() && !recovery.isReadingTables()) {
            take(now, deferred.remove(0));
        }
    }

    @Override
    public void take(Command.ForPool forPool) {
        if (forPool.command() instanceof PoolCommand.ConfirmHostDead
                && recovery.isReadingTables()
                && deferred.size() < HostSet.MAX_HOSTS) {
            deferred.add(new Event.CommandGiven(id, forPool));
            return;
        }
        CommandResult atStart = parts.confirmations.take(nowNanos, forPool.command());
        if (atStart != null) {
            link.answer(id, atStart);
            return;
        }
        if (forPool.command() instanceof PoolCommand.ConfirmHostDead word && takesForFates(word)) {
            return;
        }
        PoolCommand order = asKnownHere(forPool.command());
        if (quorum.online() && quorum.master() != parts.config.self()) {
            link.passOn(id, order, notMaster());
        } else {
            recovery.onCommand(id, order, link.view, link);
        }
    }

    /**
     * Records a confirmation that the pool table does not cover, and returns whether that settles the command. An
     * application's own recovery gets the command too, and answers it.
     */
    private boolean takesForFates(PoolCommand.ConfirmHostDead word) {
        FateConfirmations fates = parts.fates.confirmations;
        boolean isSettled =
                parts.proof.isNeeded() ? recovery instanceof LivesetOnlyRecovery : fates.isAboutEarlierMachine(word);
        if (isSettled || parts.proof.isNeeded()) {
            fates.take(nowNanos, isSettled ? id : Effect.AnswerCommand.OWN_COMMAND, word);
        }
        return isSettled;
    }

    /**
     * Binds a confirmation that a host is off to that host's currently known incarnation. The command may have to wait
     * for a master, and the host may restart in the meantime. A confirmation about this host itself can only refer to
     * its previous machine (E8), so a starting host binds it to a number below its own incarnation.
     */
    private PoolCommand asKnownHere(PoolCommand command) {
        if (!(command instanceof PoolCommand.ConfirmHostDead word)
                || word.incarnation() != PoolCommand.ConfirmHostDead.NOT_SAID
                || word.host() < 0
                || word.host() >= parts.config.pool().hostCount()) {
            return command;
        }
        boolean isAboutSelf = word.host() == parts.config.self() && !quorum.online();
        return new PoolCommand.ConfirmHostDead(
                word.host(), isAboutSelf ? parts.config.incarnation() - 1 : link.view.incarnation[word.host()]);
    }

    @Override
    public void take(Command.SetPoolState set) {
        global.want(set.state(), id, parts.effects);
    }

    @Override
    public void take(Command.RequestMaster request) {
        yieldsUntilNanos = null;
        quorum.wantMaster(request.wanted());
        link.answer(id, CommandResult.OK);
    }

    void yieldMaster(long now, ChangeInput.YieldMaster request) {
        take(now, new Event.CommandGiven(request.commandId(), new Command.RequestMaster(false)));
        yieldsUntilNanos = now + request.forNanos();
    }

    private void suspend() {
        if (recovery.mustStayArmed() && parts.arming.armed()) {
            String name = parts.config.pool().host(parts.config.self()).name();
            link.answer(id, CommandResult.refused(Refusal.WRITE_MAY_LAND.of(name)));
        } else if (!lifecycle.is(AgentState.DEPARTING) && (!quorum.online() || link.view.statefileUsable)) {
            lifecycle.answerAtTheEnd(id);
            lifecycle.suspendBy(untilNanos);
        } else {
            link.answer(id, CommandResult.refused(Refusal.POOL_BUSY.of()));
        }
    }

    /** Call this in every step. */
    void onStep(long now) {
        if (yieldsUntilNanos != null && now - yieldsUntilNanos >= 0) {
            yieldsUntilNanos = null;
            quorum.wantMaster(true);
        }
    }

    @Override
    public void take(Command.SetWeight set) {
        parts.linkEvidence.add(set.extra());
        link.answer(id, CommandResult.OK);
    }

    @Override
    public void take(Command.Disarm disarm) {
        parts.arming.doWithout(id);
    }

    /** A running host is never excluded, so setting the flag makes the host leave. An xhad exits in this case too. */
    @Override
    public void take(Command.SetExcluded set) {
        if (set.excluded() && !mayLeave()) {
            link.answer(id, CommandResult.refused(VMS_RUN_HERE));
            return;
        }
        parts.publisher.setExcluded(set.excluded());
        if (set.excluded()) {
            leave(Order.EXCLUDED.code, Order.EXCLUDED.whenLeft);
        } else {
            link.answer(id, CommandResult.OK);
        }
    }

    @Override
    public void take(Command.Leave leave) {
        boolean armed = parts.arming.armed();
        if (mayLeave()) {
            lifecycle.answerAtTheEnd(id);
            lifecycle.leaveBy(untilNanos);
        } else if (leave.withVms()) {
            lifecycle.answerAtTheEnd(id);
            duties.evacuate();
        } else if (leave.force() && armed) {
            lifecycle.fence(nowNanos, VerdictCode.OPERATOR, null);
        } else {
            link.answer(id, CommandResult.refused(armed ? VMS_RUN : VMS_RUN_HERE));
        }
    }

    private boolean mayLeave() {
        return !recovery.hostsPoolVms();
    }

    private void leave(Code code, String sentence) {
        lifecycle.answerAtTheEnd(id);
        lifecycle.leave(code, sentence);
    }

    private CommandResult notMaster() {
        int master = quorum.master();
        String sentence = master < 0
                ? "No host is master at the moment; ask again in a few seconds."
                : "Ask the master, " + parts.config.pool().host(master).name() + ".";
        return new CommandResult(CommandResult.Status.NOT_MASTER, sentence);
    }
}
