package dev.liveset.runtime.disk;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.MirroredVdi;
import dev.liveset.codec.StatefileStore;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.StatefileSnapshot;
import dev.liveset.statefile.StatefileVdi;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Passes the marks and echoes of a store's latest read to the {@link DiskAgreement}. The <i>turn</i> of a move lasts from
 * the proposal to read the other disk until the last member has switched to it. The members check the mirror before they
 * agree to that, and the check says nothing about a handle that is opened later. During the turn, a new mark therefore
 * counts only if both disks show it.
 */
final class DiskMarks {
    private final PoolConfig pool;
    private final StatefileStore store;
    private final IntUnaryOperator marks = this::mark;
    private final IntUnaryOperator echoes;
    private final IntPredicate isAsking;
    private final int[] marksOnMirror;
    private final long[] incarnationsOnMirror;

    /** The hosts whose marks do not count, because the mirror does not show them. */
    private long notOnBoth;

    DiskMarks(PoolConfig pool, StatefileStore store) {
        this.pool = pool;
        this.store = store;
        echoes = store::diskEcho;
        isAsking = host -> DiskAgreement.asksForEchoes(store.diskEcho(host));
        marksOnMirror = new int[pool.hostCount()];
        incarnationsOnMirror = new long[pool.hostCount()];
    }

    /**
     * @param found the store's latest read
     * @param disk the disk of that read
     * @param peers the hosts that must agree
     */
    void show(DiskAgreement agreement, StatefileSnapshot found, StatefileVdi disk, long peers) {
        long vouching = peers;
        notOnBoth = HostSet.EMPTY;
        if (disk instanceof MirroredVdi both) {
            long asking = among(peers, isAsking);
            if (asking != HostSet.EMPTY) {
                long turning = among(peers, this::isTurning);
                notOnBoth = asking & missingOnMirror(both, peers, turning != HostSet.EMPTY);
                // A host that has switched has opened the old disk again, and nobody has checked that handle.
                vouching &= ~among(turning, this::isAhead);
            }
        }
        agreement.onRead(found, marks, echoes, peers, vouching);
    }

    private int mark(int host) {
        return HostSet.contains(notOnBoth, host) ? 0 : store.diskMark(host);
    }

    /** Whether the host has proposed, promised or decided that the pool will read this host's mirror. */
    private boolean isTurning(int host) {
        PoolWord word = store.word(host);
        return word == null ? isAhead(host) : readsTheMirror(word.held()) || readsTheMirror(word.next());
    }

    private boolean readsTheMirror(PoolConfig other) {
        return other != null
                && other.edition().statefile().equals(pool.edition().mirror());
    }

    private boolean isAhead(int host) {
        return store.runningEdition(host) > pool.edition().number();
    }

    private boolean isBehind(int host) {
        return store.runningEdition(host) < pool.edition().number();
    }

    /**
     * Returns the hosts whose marks the mirror should show but does not, which is none outside the turn. Once this host
     * has switched, a peer that is behind shows the turn if it has ever written to the mirror. Otherwise the move has just
     * begun. What it wrote there proves nothing more, because that may be a late write.
     */
    private long missingOnMirror(MirroredVdi both, long peers, boolean isTurnAhead) {
        long behind = among(peers, this::isBehind);
        if (!isTurnAhead && behind == HostSet.EMPTY) {
            return HostSet.EMPTY;
        }
        long unreadable = both.readMirror(marksOnMirror, incarnationsOnMirror);
        long missing = unreadable | among(peers, host -> marksOnMirror[host] != store.diskMark(host));
        if (isTurnAhead) {
            return missing;
        }
        long withoutMirror = among(behind & ~unreadable, host -> incarnationsOnMirror[host] == 0);
        return withoutMirror == behind ? HostSet.EMPTY : missing & ~withoutMirror;
    }

    private static long among(long hosts, IntPredicate condition) {
        long found = HostSet.EMPTY;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            found = condition.test(host) ? HostSet.with(found, host) : found;
        }
        return found;
    }
}
