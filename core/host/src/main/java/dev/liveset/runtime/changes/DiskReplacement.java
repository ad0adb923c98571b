package dev.liveset.runtime.changes;

import dev.liveset.PoolConfig;
import dev.liveset.codec.DiskMessage;
import dev.liveset.codec.DiskMessage.Kind;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.state.HostFiles;
import dev.liveset.runtime.state.NewDiskFile;
import dev.liveset.statefile.PoolWord;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Replaces a lost statefile while the pool is running (EDITIONS.md, <i>Replacing a lost statefile</i>). It drives this
 * host's {@link DiskSwitch} and {@link DiskProposal}, and afterwards watches for the return of the lost disk.
 */
final class DiskReplacement {
    /**
     * How often an agent checks for the lost disk even if no host is out. A member that is reinstalled forgets the
     * replacement, but a disk that is gone for good should not be polled forever.
     */
    private static final int FIRST_LOOKS = 512;

    private final PoolConfig running;
    private final int self;
    private final DiskSwitch member;
    private final DiskMessages messages;
    private final HostDisks disks;
    private final ChangeContext context;
    private final Consumer<Runnable> embedder;
    /** The last replacement before this agent started; null if there was none. */
    private final PoolWord note;

    private final Consumer<DiskMessage> handler = this::take;
    /** Null until the first proposal. */
    private DiskProposal proposal;

    private long lastId;

    /** False while a check for the lost disk is running, and permanently once that disk has a forwarding pointer. */
    private final AtomicBoolean mayLook = new AtomicBoolean(true);

    private long lookNanos;
    private long looks;

    DiskReplacement(
            PoolConfig running,
            int self,
            DiskSwitch member,
            DiskMessages messages,
            HostDisks disks,
            HostFiles files,
            ChangeContext context,
            Consumer<Runnable> embedder) {
        this.running = running;
        this.self = self;
        this.member = member;
        this.messages = messages;
        this.disks = disks;
        this.context = context;
        this.embedder = embedder;
        note = NewDiskFile.DECISION.read(files, running);
        lookNanos = context.nowNanos();
    }

    void ask(DiskProposal.Request request, long edition) {
        lastId = Math.max(lastId + 1, context.wallClock().getAsLong());
        // Negative, so that it never equals the id of an EditionVote proposal.
        long id = Long.MIN_VALUE | lastId << 6 | self;
        proposal = new DiskProposal(running, self, request, id, edition, member, messages);
    }

    void beforeRead() {
        member.beforeRead();
        messages.drain(handler);
        member.advance();
        if (proposal != null) {
            proposal.advance(context.nowNanos());
        }
    }

    private void take(DiskMessage message) {
        if (message.kind() != Kind.READY && message.kind() != Kind.REFUSED) {
            member.take(message);
        } else if ((proposal == null || !proposal.take(message))
                && message.kind() == Kind.READY
                && !member.hasVotedFor(message.proposal())) {
            // The proposer keeps its vote for as long as the proposal may be decided.
            messages.send(message.reply(Kind.CANCEL, ""));
        }
    }

    /** Called after each successful read of the statefile. */
    void onRead(long liveset) {
        member.onRead();
        if (proposal != null) {
            proposal.onRead();
        }
        boolean isAnyHostOut = (running.countedHosts() & ~liveset) != 0;
        boolean isNeeded = note != null && note.before() != null && (isAnyHostOut || looks < FIRST_LOOKS);
        if (isNeeded && context.nowNanos() - lookNanos >= 0 && mayLook.compareAndSet(true, false)) {
            // Check several times per Tboot, which is how long a host that starts on the lost disk waits.
            lookNanos = context.nowNanos() + running.timings().bootJoinTimeoutNanos() / 8;
            looks++;
            embedder.accept(() -> mayLook.set(!disks.signpostLost(note.before(), note.held())));
        }
    }
}
