package dev.liveset.runtime.disk;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.runtime.support.HostPorts;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.StatefileSnapshot;
import dev.liveset.words.IoReason;
import dev.liveset.words.Words;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Does the I/O for the {@link DiskAgreement}, and keeps the agent off a disk until the members have agreed on it. To the
 * agent, the statefile then simply comes back. It runs on the statefile thread.
 */
public final class DiskTrial {
    private final PoolConfig pool;
    private final int self;
    private final PoolKeys keys;
    private final DiskAgreement agreement;
    private final LongSupplier clock;
    private final StatefileStore store;
    private final DiskMarks marks;
    private final Supplier<PoolStatus> status;
    private final HostDisks disks;

    /** When the trial began, or its disk last failed. */
    private volatile long beganNanos;
    /** When another host last completed a cycle, by its heartbeats. */
    private volatile long peerCycleNanos;
    /** The unheard members for which a trial is put off. */
    private volatile long missedForTrial;
    /** The members that were confirmed off since the agent last read the statefile, and have not been heard since. */
    private volatile long confirmedOff;
    /** The members that were confirmed off before this host chose its mark. */
    private volatile long confirmedBeforeMark;

    /** The newest incarnation that was heard of each host. */
    private final long[] incarnations = new long[HostSet.MAX_HOSTS];

    /**
     * @param store the agent's store
     * @param status returns null while the host has no status
     */
    public DiskTrial(HostPorts ports, HostDisks disks, StatefileStore store, Supplier<PoolStatus> status) {
        this.disks = disks;
        this.store = store;
        this.status = status;
        pool = ports.pool();
        self = pool.indexOf(ports.self());
        keys = ports.keys();
        clock = ports.clock();
        peerCycleNanos = clock.getAsLong();
        agreement = disks.agreement();
        marks = new DiskMarks(pool, store);
    }

    /** Called before the first I/O of an agent that resumes an incarnation. */
    public void resume(boolean hadStatefile) {
        HostDisks.Standing inherited = disks.inherited();
        if (inherited.state() == DiskAgreement.State.AGREED) {
            agreement.onInherited(inherited.mark());
            settle();
        } else {
            begin(hadStatefile ? inherited.state() : DiskAgreement.State.ON_TRIAL);
        }
    }

    private void begin(DiskAgreement.State state) {
        beganNanos = clock.getAsLong();
        agreement.onOpened(beganNanos, state);
        settle();
    }

    /** Called on the agent's thread, with every event. */
    public void note(long nowNanos, Event event) {
        if (event instanceof Event.PacketReceived packet) {
            HeartbeatMessage beat = packet.message();
            confirmedOff = HostSet.without(confirmedOff, beat.hostIndex);
            incarnations[beat.hostIndex] = Math.max(incarnations[beat.hostIndex], beat.incarnation);
            int ageMillis = beat.sinceStatefileMillis[beat.hostIndex];
            if (ageMillis >= 0) {
                long cycleNanos = nowNanos - ageMillis * 1_000_000L;
                if (cycleNanos - peerCycleNanos > 0) {
                    peerCycleNanos = cycleNanos;
                }
                agreement.onPeerCycle(beat.hostIndex, cycleNanos);
            }
        } else if (event instanceof Event.StatefileRead) {
            confirmedOff = HostSet.EMPTY;
        }
    }

    /**
     * Takes a confirmation that a silent member is off, if the trial is waiting for that member. No master could record
     * it without the statefile. Returns false for any other command. Called on the agent's thread.
     */
    public boolean takes(Command command) {
        if (command instanceof Command.ForPool forPool
                && forPool.command() instanceof PoolCommand.ConfirmHostDead confirmation
                && isAwaitedInVain(confirmation.host())
                && (confirmation.incarnation() == PoolCommand.ConfirmHostDead.NOT_SAID
                        || confirmation.incarnation() >= incarnations[confirmation.host()])) {
            confirmedOff = HostSet.with(confirmedOff, confirmation.host());
            return true;
        }
        return false;
    }

    private boolean isAwaitedInVain(int host) {
        PoolStatus now = status.get();
        return host >= 0
                && host < pool.hostCount()
                && now != null
                && HostSet.contains(now.liveset(), self)
                && HostSet.contains(awaited() & unheard() | confirmedOff, host);
    }

    /** Called before the read of each cycle, which fails while the trial lasts. */
    void beforeRead() {
        long confirmed = confirmedOff;
        if (!HostSet.isSubset(confirmed, confirmedBeforeMark) && agreement.state() == DiskAgreement.State.ON_TRIAL) {
            // A peer may have echoed the old mark, and then followed the dead host to another disk.
            begin(DiskAgreement.State.ON_TRIAL);
        }
        confirmedBeforeMark = confirmed;
        long waitsFor = HostSet.EMPTY;
        List<ReopeningVdi> handles = disks.handles();
        for (int i = 0; i < handles.size(); i++) {
            ReopeningVdi handle = handles.get(i);
            if (keepsWaitingFor(handle)) {
                waitsFor = unheard();
                continue;
            }
            if (handle.hasNext() && !disks.gate().close()) {
                continue;
            }
            synchronized (disks) { // The next agent must not get the new handle without its trial.
                if (handle.reopen() || handle.failsToOpen() && agreement.state() == DiskAgreement.State.PRESUMED) {
                    begin(DiskAgreement.State.ON_TRIAL);
                }
            }
        }
        missedForTrial = waitsFor;
        if (agreement.state() == DiskAgreement.State.ON_TRIAL
                && !handles.isEmpty()
                && disks.gate().close()) {
            refuse(null);
            try {
                exchangeMarks(disks.statefile());
                settle();
            } catch (IOException e) {
                beganNanos = clock.getAsLong();
                refuse(IoReason.of(e));
            }
        }
    }

    /** A call that hangs may still return, whereas a trial needs every peer, or one that has the statefile. */
    private boolean keepsWaitingFor(ReopeningVdi handle) {
        return handle.hangsBesideAnother()
                && agreement.state() != DiskAgreement.State.ON_TRIAL
                && unheard() != HostSet.EMPTY
                && havePeersLostIt();
    }

    private long unheard() {
        PoolStatus now = status.get();
        return now == null ? HostSet.EMPTY : HostSet.without(peers() & ~now.hbdomain(), self);
    }

    /** Reads through a store of its own, so that nothing on a copy reaches the agent. */
    private void exchangeMarks(StatefileVdi disk) throws IOException {
        try (StatefileStore reader = new StatefileStore(new PoolCodec(pool, self, keys), 0, disk)) {
            StatefileSnapshot found = new StatefileSnapshot(pool.hostCount());
            reader.ignoreStrangers();
            reader.read(found, 0);
            if (found.globalStatus == SectionStatus.WRONG_GENERATION) {
                throw new IOException("the disk holds the statefile of another pool");
            }
            new DiskMarks(pool, reader).show(agreement, found, disk, peers());
            boolean isShown = found.status[self] == SectionStatus.VALID
                    && reader.diskMark(self) == agreement.mark()
                    && reader.diskEcho(self) == agreement.echo();
            if (!isShown && agreement.state() == DiskAgreement.State.ON_TRIAL) {
                store.rewriteSection(disk, agreement.mark(), agreement.echo());
            }
        }
    }

    /** Called with each read that the agent is about to get. */
    void afterRead(StatefileSnapshot snapshot) {
        marks.show(agreement, snapshot, disks.statefile(), peers());
        settle();
        List<ReopeningVdi> handles = disks.handles();
        snapshot.hasHangingWrite = false;
        for (int i = 0; i < handles.size(); i++) {
            snapshot.hasHangingWrite |= handles.get(i).hasHangingWrite();
        }
    }

    private void settle() {
        store.markSections(agreement.mark(), agreement.echo());
        refuse(agreement.state() == DiskAgreement.State.ON_TRIAL ? whyNotYet() : null);
    }

    private void refuse(String reason) {
        List<ReopeningVdi> handles = disks.handles();
        for (int i = 0; i < handles.size(); i++) {
            handles.get(i).refuse(reason);
        }
    }

    /** A starting host may join any host that it hears. Before the first status, any host may be a member. */
    private long peers() {
        PoolStatus now = status.get();
        if (now == null) {
            return pool.countedHosts();
        }
        long hosts = now.proposed() | (HostSet.contains(now.liveset(), self) ? now.liveset() : now.hbdomain());
        return hosts & ~(confirmedBeforeMark & confirmedOff);
    }

    private long awaited() {
        return agreement.state() == DiskAgreement.State.ON_TRIAL ? agreement.awaited(peers()) : missedForTrial;
    }

    private String whyNotYet() {
        return suspicion()
                .orElse(
                        "this host has reopened the disk, and the other hosts have yet to confirm that they use the same disk");
    }

    /** Returns why the trial takes so long, and what to do. Any thread may call this. */
    public Optional<String> doubt() {
        return suspicion().map(why -> "This host does not use the statefile: " + why + ".");
    }

    private Optional<String> suspicion() {
        long awaited = awaited();
        if (awaited == HostSet.EMPTY
                || clock.getAsLong() - beganNanos < pool.timings().statefileTimeoutNanos() / 2) {
            return Optional.empty();
        }

        return Optional.of(
                "the disk that this host has reopened may be a copy of the shared one, because a test write to it got no answer from "
                        + Words.few(pool.names(awaited)) + ". " + advice(awaited));
    }

    private String advice(long awaited) {
        long unheard = awaited & unheard();
        if (unheard != HostSet.EMPTY) {
            return "Start " + Words.few(pool.names(unheard))
                    + ", or else confirm on each surviving host that the power is off";
        }
        return havePeersLostIt()
                ? "Mount the same storage again on " + Words.few(pool.names(awaited))
                        + ", and reboot no host until then"
                : "Give every host the same disk";
    }

    private boolean havePeersLostIt() {
        return clock.getAsLong() - peerCycleNanos > pool.timings().statefileTimeoutNanos();
    }
}
