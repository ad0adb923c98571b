package dev.liveset.runtime.changes;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.DiskMessage;
import dev.liveset.codec.DiskMessage.Kind;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Coordinates one attempt to replace a lost statefile, as a two-phase commit among the {@link DiskSwitch}es of all
 * members (EDITIONS.md, <i>Replacing a lost statefile</i>). It runs on the statefile thread before each read.
 */
final class DiskProposal {
    /**
     * The embedder's request.
     *
     * @param neverReturns whether an administrator guarantees that no host will reach the old disk again
     * @param untilNanos when to give up
     */
    record Request(StatefilePlace place, boolean neverReturns, long untilNanos, Consumer<CommandResult> answer) {}

    private enum Stage {
        WAITING,
        ASKING,
        VOTING,
        /** All members have voted. From here on the proposal is cancelled only if the new disk was abandoned. */
        DECIDED,
        CANCELLED
    }

    private final PoolConfig running;
    private final int self;
    private final Request request;
    private final long id;
    private final long edition;
    private final DiskSwitch own;
    private final DiskMessages messages;

    private Stage stage = Stage.WAITING;
    private long members;
    /** The members that have answered in the current stage. */
    private long answered;

    private boolean told;

    /**
     * @param id a number that is unique to this attempt
     */
    DiskProposal(
            PoolConfig running,
            int self,
            Request request,
            long id,
            long edition,
            DiskSwitch own,
            DiskMessages messages) {
        this.running = running;
        this.self = self;
        this.request = request;
        this.id = id;
        this.edition = edition;
        this.own = own;
        this.messages = messages;
    }

    /** Handles a member's answer. Returns false if it is not for a proposal that can still be decided. */
    boolean take(DiskMessage answer) {
        if (answer.proposal() != id || stage == Stage.CANCELLED) {
            return false;
        }
        if (answer.kind() == Kind.REFUSED) {
            cancel("Host " + running.host(answer.from()).name() + " refuses the new disk, so the pool was not moved. "
                    + answer.text());
        } else if (stage == Stage.ASKING) {
            answered = HostSet.with(answered, answer.from());
        }
        return true;
    }

    /** Called after each successful read of the statefile. */
    void onRead() {
        cancel("The statefile is available again, so it need not be replaced. To move it, run the" + " command again.");
    }

    void advance(long nowNanos) {
        if (stage == Stage.WAITING && own.membersWithoutDisk() != HostSet.EMPTY) {
            begin(own.membersWithoutDisk());
        }
        if (stage == Stage.ASKING && HostSet.isSubset(members, answered)) {
            stage = Stage.VOTING;
            answered = HostSet.EMPTY;
        }
        try {
            if (stage == Stage.VOTING) {
                long votes = own.votes(id);
                answered |= votes;
                stage = HostSet.isSubset(members, votes) ? Stage.DECIDED : stage;
            }
            if (stage == Stage.DECIDED && !own.hasVotedFor(id)) {
                stage = Stage.VOTING;
                cancel("The new disk could not be activated in time, so the pool was not moved.");
            } else if (own.hasSwitched() && stage == Stage.DECIDED) {
                tell(CommandResult.OK);
            } else if (stage == Stage.DECIDED) {
                own.activate();
            }
        } catch (IOException e) {
            // Retried in the next cycle. This host's own DiskSwitch reports a failure of the new disk.
        }
        if (nowNanos - request.untilNanos() > 0) {
            giveUp();
        }
        if (stage == Stage.ASKING || stage == Stage.VOTING) {
            send(stage == Stage.ASKING ? Kind.ASK : Kind.LEAVE, members & ~answered);
        }
    }

    private void begin(long liveset) {
        members = liveset;
        stage = Stage.ASKING;
        long mayForm = running.countedHosts() & ~members & ~own.copy().keptOutBy(members);
        // Without a copy, this host knows nothing about the hosts outside the liveset, and its DiskSwitch refuses for
        // that reason.
        if (mayForm != HostSet.EMPTY && own.copy().hasPartsOf(HostSet.EMPTY) && !request.neverReturns()) {
            cancel(hosts(mayForm)
                    + " is down without having left the pool. If it started while it reached the old disk but"
                    + " no other host, it would run the VMs a second time. Make sure that no host can reach the old disk"
                    + " again, and say so: "
                    + ShellWords.command("ha", "disk", request.place().disk(), "old=gone"));
        }
    }

    private void giveUp() {
        switch (stage) {
            case WAITING ->
                cancel("The pool did not settle without its statefile in time, so it was not moved; try again.");
            case ASKING, VOTING ->
                cancel(hosts(members & ~answered)
                        + " did not agree in time, so the pool was not moved. Every host must have lost the"
                        + " statefile, and run a release that can replace it.");
            case DECIDED ->
                tell(new CommandResult(
                        CommandResult.Status.UNKNOWN,
                        "All hosts have left the old disk, but "
                                + request.place().disk() + " fails now; they keep trying it."));
            case CANCELLED -> {}
        }
    }

    private void cancel(String reason) {
        if (stage != Stage.DECIDED && stage != Stage.CANCELLED) {
            stage = Stage.CANCELLED;
            send(Kind.CANCEL, members);
            tell(CommandResult.refused(reason));
        }
    }

    private void send(Kind kind, long hosts) {
        StatefilePlace place = request.place();
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            messages.send(new DiskMessage(
                    kind, self, HostSet.lowest(rest), id, edition, members, place.maxVms(), place.disk()));
        }
    }

    private void tell(CommandResult result) {
        if (!told) {
            told = true;
            request.answer().accept(result);
        }
    }

    private String hosts(long set) {
        return "Host " + String.join(", host ", running.names(set));
    }
}
