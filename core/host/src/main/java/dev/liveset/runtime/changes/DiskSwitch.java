package dev.liveset.runtime.changes;

import dev.liveset.HostSet;
import dev.liveset.IoReason;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.StatefilePlace;
import dev.liveset.agent.ChangeInput;
import dev.liveset.codec.DiskMessage;
import dev.liveset.codec.DiskMessage.Kind;
import dev.liveset.codec.StatefileCopy;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.StatefileStore;
import dev.liveset.quorum.EditionVote;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.state.HostFiles;
import dev.liveset.runtime.state.NewDiskFile;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.state.SavedRegions;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A member's role in replacing a lost statefile (EDITIONS.md, <i>Replacing a lost statefile</i>). It checks the new
 * disk, abandons the old one, copies its own data, votes on the new disk, and switches once that disk is active. The
 * agent sees only a disk that has come back. It runs on the statefile thread before each read.
 */
final class DiskSwitch {
    private enum Stage {
        IDLE,
        CHECKING,
        READY,
        /** This host uses neither disk. The state ends when the proposal is decided, cancelled or abandoned. */
        LEFT,
        SWITCHED
    }

    /** Stands in for the statefile while this host uses neither disk. */
    private record NoDisk(String next) implements StatefileVdi {
        @Override
        public long sizeBytes() throws IOException {
            throw gone();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            throw gone();
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            throw gone();
        }

        private IOException gone() {
            return new IOException("this host has given it up, and waits for all hosts to move to " + next);
        }

        @Override
        public void close() {}
    }

    private final PoolConfig running;
    private final int self;
    private final StatefileStore store;
    private final StatefileCopy copy;
    private final HostDisks disks;
    private final HostFiles files;
    private final DryRun dryRun;
    /** Whether this host holds a newer configuration than its agent runs. */
    private final BooleanSupplier isAhead;

    private final Consumer<ChangeInput> agent;
    private final DiskMessages messages;
    private final ResumeNotes resumeNotes;
    private final BoundedLog log;
    private final LongSupplier clock;

    private Stage stage = Stage.IDLE;
    private DiskMessage offer;
    private PoolConfig next;
    private StatefileVdi disk;
    private StatefileCopy.Transfer transfer;
    private boolean mayBeNoted;
    private boolean noted;
    private boolean voted;
    /** When this host stops waiting for the proposer, and abandons the new disk. */
    private long waitsUntilNanos;

    private boolean lastReadWorked = true;
    private boolean readWorked = true;
    private String trouble;

    DiskSwitch(
            PoolConfig running,
            int self,
            StatefileStore store,
            HostDisks disks,
            HostFiles files,
            DryRun dryRun,
            BooleanSupplier isAhead,
            Consumer<ChangeInput> agent,
            DiskMessages messages,
            ChangeContext context) {
        this.running = running;
        this.self = self;
        this.store = store;
        this.disks = disks;
        this.files = files;
        this.dryRun = dryRun;
        this.isAhead = isAhead;
        this.agent = agent;
        this.messages = messages;
        resumeNotes = context.notes();
        log = context.log();
        clock = context::nowNanos;
        copy = store.keepCopy();
        PoolWord vote = NewDiskFile.VOTE.read(files, running);
        if (vote != null && vote.running() == running.edition().number()) {
            awaitDecision(vote);
        } else if (vote != null
                && vote.next().edition().statefile().equals(running.edition().statefile())) {
            settle(vote.held(), vote.next());
        }
    }

    /** Continues where an earlier agent stopped, after it had voted or was about to. */
    private void awaitDecision(PoolWord vote) {
        next = vote.next();
        StatefilePlace place = next.edition().statefile();
        int proposer = (int) (vote.proposal() & (HostSet.MAX_HOSTS - 1));
        offer = new DiskMessage(
                Kind.ASK, proposer, self, vote.proposal(), next.edition().number(), 0, place.maxVms(), place.disk());
        store.use(new NoDisk(place.disk()));
        stage = Stage.LEFT;
        mayBeNoted = true;
        voted = true;
        // A running proposer is about to decide. Any other may never come back.
        boolean mayBeDecided = resumeNotes.resumed() && proposer != self;
        waitsUntilNanos = clock.getAsLong() + (mayBeDecided ? running.timings().bootJoinTimeoutNanos() : 0);
    }

    StatefileCopy copy() {
        return copy;
    }

    /**
     * Returns the liveset once it has agreed that this host continues without the statefile, otherwise an empty set.
     */
    long membersWithoutDisk() {
        return lastReadWorked || hasSwitched() || isAhead.getAsBoolean()
                ? HostSet.EMPTY
                : resumeNotes.livesetWithoutDisk(self, running);
    }

    boolean hasSwitched() {
        return stage == Stage.SWITCHED;
    }

    void beforeRead() {
        lastReadWorked = readWorked;
        readWorked = false;
    }

    void onRead() {
        readWorked = true;
    }

    /** Handles a message from a proposer. */
    void take(DiskMessage message) {
        boolean isOurs = offer != null && message.from() == offer.from() && message.proposal() == offer.proposal();
        if (stage == Stage.SWITCHED) {
            return;
        }
        if (message.kind() == Kind.CANCEL && isOurs) {
            cancel();
        } else if (message.kind() == Kind.LEAVE && isOurs && stage == Stage.READY) {
            leave();
        } else if (message.kind() == Kind.ASK && isOurs && stage == Stage.READY) {
            messages.send(message.reply(Kind.READY, ""));
        } else if (message.kind() == Kind.ASK && !isOurs && stage != Stage.LEFT) {
            begin(message);
        } else if (message.kind() == Kind.ASK && !isOurs && message.from() != offer.from()) {
            messages.send(message.reply(
                    Kind.REFUSED,
                    "It is already moving to " + offer.text() + ", as host " + proposer() + " has asked."));
        }
    }

    private void begin(DiskMessage asked) {
        forget();
        offer = asked;
        stage = Stage.CHECKING;
        try {
            StatefileMove.requireRoom(copy.maxVms(), asked.maxVms());
            PoolConfig moved = running.withStatefile(new StatefilePlace(asked.text(), asked.maxVms()));
            next = moved.withEdition(moved.edition().following(running, asked.edition()));
        } catch (LivesetException | IllegalArgumentException e) {
            refuse(e.getMessage());
        }
    }

    /** Does any work that is due. May block for as long as the new disk does. */
    void advance() {
        try {
            if (stage == Stage.CHECKING) {
                check();
            } else if (stage == Stage.LEFT) {
                messages.send(offer.reply(Kind.READY, "")); // The reply repeats any lost cancellation.
                move();
            }
        } catch (IOException | LivesetException e) {
            String reason = "The move to " + offer.text() + " fails: "
                    + (e instanceof IOException io ? IoReason.of(io) + "." : e.getMessage());
            if (stage == Stage.CHECKING) {
                refuse(reason);
            } else {
                // The proposer cancels unless it has decided. Until then, this host keeps trying.
                messages.send(offer.reply(Kind.REFUSED, reason));
                warn(reason);
            }
        }
    }

    private void check() throws IOException {
        String refusal = dryRun.refusal(next);
        if (refusal != null && !refusal.equals(EditionVote.NOT_YET)) {
            refuse(refusal);
        } else if (refusal == null && membersWithoutDisk() == offer.members()) {
            if (!copy.hasOwnPart() && resumeNotes.resumed()) {
                copy.resumeFrom(
                        files.read(SavedRegions.MANIFEST), files.read(SavedRegions.TABLE), resumeNotes.formerRegion());
            }
            if (!hasCopy()) {
                refuse(
                        offer.from() == self
                                ? "Its agent has never read the whole statefile; give the command on a host whose agent has"
                                        + " run for longer."
                                : "Its agent has never read its own part of the statefile.");
                return;
            }
            disk = disks.openReplacement(next.edition().statefile());
            if (disks.maxVms(disk) != offer.maxVms() || copy.stateOf(disk) != PoolState.INIT) {
                refuse("The disk " + offer.text() + " is not freshly formatted for this pool and " + offer.maxVms()
                        + " VMs.");
                return;
            }
            stage = Stage.READY;
            messages.send(offer.reply(Kind.READY, ""));
        }
    }

    /** Returns the hosts whose data this host copies. The proposer also copies all hosts outside the liveset. */
    private long hostsToCopy() {
        return HostSet.with(offer.from() == self ? running.allHosts() & ~offer.members() : HostSet.EMPTY, self);
    }

    private boolean hasCopy() {
        return copy.hasOwnPart() && (offer.from() != self || copy.hasPartsOf(hostsToCopy()));
    }

    private void leave() {
        if (membersWithoutDisk() != offer.members() || !hasCopy()) {
            refuse("It has reached the statefile again, or the liveset has changed.");
            return;
        }
        store.use(new NoDisk(offer.text()));
        stage = Stage.LEFT;
        PoolWord ballot = new PoolWord(running.edition().number(), next, null, offer.proposal());
        transfer = copy.transfer(hostsToCopy(), offer.maxVms(), ballot);
    }

    /**
     * The order matters: the vote asserts that the copy is complete and that this host will never use the old disk
     * again.
     */
    private void move() throws IOException {
        if (voted) {
            findOutcome();
        } else if (transfer.writeRegions(disk)) {
            if (!noted) {
                mayBeNoted = true;
                PoolWord vote = new PoolWord(running.edition().number(), running, next, offer.proposal());
                NewDiskFile.VOTE.write(files, vote);
                noted = true;
            }
            voted = transfer.writeSection(disk);
            waitsUntilNanos = clock.getAsLong() + running.timings().bootJoinTimeoutNanos();
        }
    }

    private void findOutcome() throws IOException {
        disk = disk == null ? disks.openReplacement(next.edition().statefile()) : disk;
        if (!disks.isDecided(next)) {
            if (clock.getAsLong() - waitsUntilNanos >= 0 && copy.abandon(disk, running)) {
                warn("The move to " + offer.text() + " was interrupted, so this host returns to the old statefile.");
                cancel();
            }
        } else if (transfer != null || resumeNotes.resumed()) {
            // A host that is in no liveset must start again instead, because there may be later editions.
            settle(running, next);
            stage = Stage.SWITCHED;
            store.use(disk);
            disks.useReplacement();
            agent.accept(new ChangeInput.DiskReplaced(next));
            log.info("The statefile is on " + offer.text() + " now.");
        }
    }

    /** Replaces the record of this host's vote with that of the decision. */
    private void settle(PoolConfig lost, PoolConfig moved) {
        try {
            NewDiskFile.DECISION.write(files, new PoolWord(lost.edition().number(), moved, null, 0, null, lost));
            NewDiskFile.VOTE.write(files, null);
        } catch (IOException e) {
            // Waiting would get this host reset, and the record of its vote also leads to the new disk.
        }
    }

    /** Returns the members whose votes for the proposal are on the new disk. Called by the proposer. */
    long votes(long proposal) throws IOException {
        return hasVotedFor(proposal) ? copy.votesOn(disk, proposal) : HostSet.EMPTY;
    }

    /** Returns whether this host has voted for the proposal, and has not taken its vote back. */
    boolean hasVotedFor(long proposal) {
        return voted && offer.proposal() == proposal;
    }

    /** Activates the new disk. Called by the proposer when all members have voted. */
    void activate() throws IOException {
        boolean unused = transfer.activate(disk);
    }

    private void cancel() {
        try {
            if (mayBeNoted) {
                noted = false;
                NewDiskFile.VOTE.write(files, null);
            }
        } catch (IOException e) {
            warn("The move to " + offer.text() + " cannot be cancelled yet: " + IoReason.of(e) + ".");
            return;
        }
        if (stage == Stage.LEFT) {
            store.use(disks.statefile());
        }
        forget();
    }

    private void refuse(String reason) {
        warn("This host does not agree to the new statefile: " + reason);
        messages.send(offer.reply(Kind.REFUSED, reason));
        forget();
    }

    private void warn(String sentence) {
        if (!sentence.equals(trouble)) {
            trouble = sentence;
            log.warn(sentence);
        }
    }

    private void forget() {
        disks.dropReplacement();
        stage = Stage.IDLE;
        offer = null;
        disk = null;
        transfer = null;
        mayBeNoted = false;
        noted = false;
        voted = false;
    }

    private String proposer() {
        return running.host(offer.from()).name();
    }
}
