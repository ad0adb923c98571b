package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.answers.Refusal;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.PoolCommand;
import java.util.List;

/**
 * Handles an administrator's confirmation that another host is off, given while this host is starting and no liveset
 * exists. The start then proceeds without that host, and the new master receives the confirmation too.
 */
final class StartConfirmations {
    private final AgentParts parts;
    private final PoolConfig pool;
    private final RendezvousQuorum quorum;
    private boolean isPending;

    StartConfirmations(AgentParts parts) {
        this.parts = parts;
        pool = parts.config.pool();
        quorum = parts.quorum;
    }

    /** Returns a message that explains why the start cannot proceed without these hosts, and what to do. */
    static String blocked(PoolConfig pool, long hosts) {
        List<String> names = pool.names(hosts);

        return "This host cannot form the pool, because " + String.join(", ", names)
                + " may still run without the statefile. Start a missing host and end any maintenance there, or make sure that "
                + (names.size() == 1 ? "it has" : "they have")
                + " no power and confirm that here while this host starts.";
    }

    /** Returns the answer, or null if the command is not a confirmation that applies to the start. */
    CommandResult take(long nowNanos, PoolCommand command) {
        if (!quorum.starting()
                || quorum.currentLiveset() != 0 // When joining a running pool, its master handles the command.
                || !(command instanceof PoolCommand.ConfirmHostDead word)
                || word.host() == parts.config.self()) {
            return null;
        }
        int host = word.host();
        if (host < 0 || host >= pool.hostCount() || !HostSet.contains(pool.countedHosts(), host)) {
            return CommandResult.refused(Refusal.NO_HOST.of(host));
        }
        String whyNot = parts.recovery.whyNotReady();
        if (!whyNot.isEmpty()) {
            return CommandResult.refused("This host cannot start, so give the confirmation on another host. " + whyNot);
        }
        long members = HostSet.without(quorum.running(), host);
        if (members != 0) {
            // If this start failed, their master would never hear of the confirmation.
            return CommandResult.refused("The pool is running, and this host has not joined it yet. Confirm it on "
                    + pool.host(HostSet.lowest(members)).name() + ".");
        }
        String name = pool.host(host).name();
        if (word.incarnation() != PoolCommand.ConfirmHostDead.NOT_SAID
                && word.incarnation() < quorum.incarnation(host)) {
            return CommandResult.refused(
                    "Host " + name + " has started again since this confirmation was given; check it again.");
        }
        if (parts.machineCheck.hasStranger(nowNanos, host) || !quorum.confirmOff(nowNanos, host)) {
            return CommandResult.refused(
                    "Host " + name
                            + " was running a moment ago, so it is not off, and its VMs may run. Power it off, wait until it is silent, and confirm again.");
        }
        isPending = true;
        return CommandResult.OK;
    }

    /** Forwards the confirmations that are still valid to the master, once there is one. */
    void passOn() {
        if (!isPending || quorum.master() < 0 || !parts.link.view.statefileUsable) {
            return;
        }
        isPending = false;
        for (long rest = quorum.confirmedOff(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            PoolCommand word = new PoolCommand.ConfirmHostDead(host, parts.link.view.incarnation[host]);
            parts.fates.confirmations.confirm(host, Long.MAX_VALUE);
            parts.recovery.onCommand(Effect.AnswerCommand.OWN_COMMAND, word, parts.link.view, parts.link);
        }
    }
}
