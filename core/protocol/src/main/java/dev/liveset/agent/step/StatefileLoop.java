package dev.liveset.agent.step;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.List;

/**
 * Decides when the statefile is read and written (PROTOCOL.md §1). A cycle writes this host's section and then reads
 * all sections, so the read confirms the write. Nothing is written while reads fail. The first successful read is
 * followed by a write and another read.
 *
 * <p>{@link StatefileRequests} that cannot run beside the cycles run between them, at least one between each pair. On a
 * disk that exceeds the I/O bound, the cycles would take most of its time, so such requests may put the next cycle off
 * until T2/2 after the last, and after two late cycles they skip a turn. Any request that hangs stops the cycles, and
 * the statefile no longer feeds the watchdog.
 */
final class StatefileLoop {
    private enum Stage {
        IDLE,
        WRITE_DUE,
        READ_DUE,
        /** The disk has not answered yet. */
        BUSY
    }

    /** The number of cycles per t2 during an election. */
    private static final int RUSH = 6;

    /** The interval of xhad's cycles in hurry mode, regardless of T2. */
    private static final long XHAD_HASTE_NANOS = 500_000_000L;

    /** If cycles in hurry mode are this close together, an extra one is not worth its I/O. */
    private static final long SOON_NANOS = 200_000_000L;

    /** The start of each slot, and the rest of the newer one. */
    private static final int IOS_OF_A_LARGE_READ = 3;

    /** A write reads the region, and then writes each slot. */
    private static final int SLOTS = 2;

    private static final int MOST_LATE_CYCLES = 2;

    /** A new master needs about this many I/Os until the lost master's VMs run. */
    private static final int IOS_OF_A_FAILOVER = 60;

    private final long intervalNanos;
    private final long ioBoundNanos;
    /** How far apart requests may push two cycles; 0 beside xhad. */
    private final long longestGapNanos;

    private final long acceleratedNanos;
    private final boolean addsCycles;
    private final long seed;
    private final StatefileRequests requests;
    private final Effect.WriteSection write = new Effect.WriteSection();
    private boolean writing;
    private Stage stage = Stage.IDLE;
    private boolean readable;
    private boolean wroteInCycle;
    private boolean failed;
    /** Whether a request has been issued since the last cycle started. */
    private boolean served;

    private boolean isAwaited;
    private long cycleNanos;
    private long cycle;
    private long usualNanos;
    private long rushUntilNanos = Long.MIN_VALUE;
    private long reads;
    private int iosOfARead = 1;

    /** When the I/O of the stage {@code BUSY} was issued. */
    private long busyNanos;
    /** How long the last section write took, if that was beyond the I/O bound; otherwise 0. */
    private long slowIoNanos;
    /** How many cycles in a row have come late after a request. */
    private int lateCycles;
    /** Until when a peer's storage counts as slow too. */
    private long sharedUntilNanos = Long.MIN_VALUE;

    StatefileLoop(PoolConfig pool, int self, long incarnation) {
        intervalNanos = pool.paceNanos(Timings::statefileIntervalNanos);
        ioBoundNanos = pool.timings().ioBoundNanos();
        longestGapNanos =
                pool.mode() == PoolConfig.Mode.STRICT ? pool.paceNanos(Timings::statefileTimeoutNanos) / 2 : 0;
        acceleratedNanos = accelerated(pool);
        addsCycles = acceleratedNanos > SOON_NANOS && pool.mode() == PoolConfig.Mode.STRICT;
        requests = new StatefileRequests(self);
        this.seed = incarnation * 0x9E3779B97F4A7C15L + self;
        this.cycleNanos = Long.MIN_VALUE / 4;
    }

    /**
     * Returns the interval of cycles in hurry mode. In an interop pool it is no longer than xhad's. A round takes as
     * long as its slowest host, and xhad measures its wait before a removal from the verdict, not from the end of the
     * round.
     */
    private static long accelerated(PoolConfig pool) {
        long ours = pool.paceNanos(Timings::acceleratedIntervalNanos);
        return pool.mode() == PoolConfig.Mode.INTEROP ? Math.min(ours, XHAD_HASTE_NANOS) : ours;
    }

    /** Whether every cycle writes this host's section. */
    boolean writes() {
        return writing;
    }

    void startWriting() {
        writing = true;
    }

    /**
     * Queues a request. Callers keep the queue short: at most two requests for each region, and one for the global
     * section.
     */
    void request(Effect effect) {
        requests.add(effect);
    }

    /** Returns the number of reads that have ended. */
    long reads() {
        return reads;
    }

    void onRead(StatefileSnapshot snapshot) {
        onRead(true);
        requests.allowReaders(snapshot.regionReaders);
        iosOfARead = snapshot.hasLargeRegions ? IOS_OF_A_LARGE_READ : 1;
    }

    void onRead(boolean ok) {
        reads++;
        requests.allowReaders(0);
        failed = !ok;
        readable = ok;
        stage = ok && writing && !wroteInCycle ? Stage.WRITE_DUE : Stage.IDLE;
    }

    void onWritten(boolean ok) {
        failed |= !ok;
        wroteInCycle = true;
        stage = Stage.READ_DUE;
    }

    void onWriteTook(long nanos) {
        slowIoNanos = nanos > ioBoundNanos ? nanos : 0;
    }

    /** Takes the age of a peer's last cycle from its heartbeat. */
    void onPeerCycle(long nowNanos, int ageMillis) {
        if (ageMillis * 1_000_000L > 2 * (intervalNanos + ioBoundNanos)) {
            sharedUntilNanos = nowNanos + 2 * longestGapNanos;
        }
    }

    long slowIoNanos() {
        return slowIoNanos;
    }

    /** Whether a write that nothing waits for would delay the failover of a lost master. */
    boolean isNeededForFailover(long nowNanos) {
        return slowIoNanos > 0 && nowNanos - IOS_OF_A_FAILOVER * slowIoNanos < rushUntilNanos;
    }

    /** Takes the end of a region's access. Returns false if that ran between two cycles. */
    boolean onDoneBesideCycles(int host) {
        return requests.onRegionDone(host);
    }

    void onRequestDone() {
        stage = Stage.IDLE;
    }

    /** Returns the section write that is due, which the caller must fill in and issue, or null if none is due. */
    Effect.WriteSection takeWrite() {
        if (stage != Stage.WRITE_DUE) {
            return null;
        }
        stage = Stage.BUSY;
        return write;
    }

    /** Speeds up the cycles. An election takes up to four cycles, and the lost master's VMs are waiting for it. */
    void rush(long nowNanos) {
        rushUntilNanos = nowNanos + 2 * intervalNanos;
    }

    /** Makes the next cycle due now if a removal waits only for its read. */
    void hastenRemoval(long nowNanos, QuorumView quorum) {
        isAwaited |= addsCycles && quorum.endsSilence(cycleNanos, nowNanos);
    }

    void beginWhenDue(long nowNanos, boolean accelerate) {
        busyNanos = stage == Stage.BUSY ? busyNanos : nowNanos;
        boolean hangs = requests.longestNanos(nowNanos) > longestGapNanos + (iosOfARead + SLOTS) * slowIoNanos;
        boolean idle =
                stage == Stage.IDLE && !hangs && (requests.peek() == null || yieldsToCycle(nowNanos, accelerate));
        boolean rushes = nowNanos < rushUntilNanos && requests.peek() == null;
        if (idle && (isAwaited || nowNanos - cycleNanos >= (rushes ? intervalNanos / RUSH : interval(accelerate)))) {
            isAwaited = false;
            boolean isLate =
                    served && slowIoNanos > 0 && longestGapNanos > 0 && nowNanos - cycleNanos > longestGapNanos;
            lateCycles = isLate ? lateCycles + 1 : 0;
            cycleNanos = nowNanos;
            cycle++;
            usualNanos = drawInterval();
            served = false;
            wroteInCycle = false;
            stage = writing && readable ? Stage.WRITE_DUE : Stage.READ_DUE;
        }
    }

    /**
     * A host whose requests made all its cycles late would use up its grace period, although its disk is no slower than
     * its peers'. One that is slow alone should use it up, but large regions make a host late on a disk that its peers
     * find quick.
     */
    private boolean yieldsToCycle(long nowNanos, boolean accelerate) {
        return served
                ? accelerate || !fitsRequest(nowNanos)
                : lateCycles >= MOST_LATE_CYCLES && (nowNanos < sharedUntilNanos || iosOfARead > 1);
    }

    /** Whether the next request may put off a cycle that is due. */
    private boolean fitsRequest(long nowNanos) {
        int ios = iosOfARead + (requests.peek() instanceof Effect.ReadRegion ? 0 : SLOTS);
        return slowIoNanos > 0 && !failed && !isAwaited && nowNanos + ios * slowIoNanos - cycleNanos < longestGapNanos;
    }

    /** Whether {@link #advance} would issue the read of a cycle. */
    boolean isReadDue() {
        return stage == Stage.READ_DUE;
    }

    /** Issues nothing to a disk that may hang, because it is opened again only when all calls have ended. */
    void advanceBesideCycles(long nowNanos, List<Effect> effects) {
        if (nowNanos - busyNanos <= intervalNanos + 2 * slowIoNanos) {
            requests.issueBesideCycles(nowNanos, effects);
        }
    }

    /** Issues the next request if one is due and none is in progress. */
    void advance(List<Effect> effects) {
        if (stage == Stage.READ_DUE) {
            stage = Stage.BUSY;
            effects.add(Effect.ReadStatefile.INSTANCE);
        } else if (stage == Stage.IDLE && requests.peek() != null) {
            stage = Stage.BUSY;
            served = true;
            effects.add(requests.take());
        }
    }

    /**
     * Returns t2 plus or minus an eighth, so that hosts do not write in lockstep. The interval is shorter in hurry
     * mode, after a failure, and before this host starts writing.
     */
    private long interval(boolean accelerate) {
        return accelerate || failed || !writing ? acceleratedNanos : usualNanos;
    }

    private long drawInterval() {
        long hash = (seed + cycle) * 0xBF58476D1CE4E5B9L;
        long eighth = intervalNanos / 8;
        return intervalNanos - eighth + (hash >>> 33) % (2 * eighth + 1);
    }
}
