package dev.liveset.runtime.disk;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.MirroredVdi;
import dev.liveset.codec.StatefileStore;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.StatefileSnapshot;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Passes the marks and echoes of a store's latest read to the {@link DiskAgreement}. At the <i>turn</i> of a move, some
 * hosts read the old disk and others the new one. A new mark then counts only if both disks show it, because an echo
 * through one disk would let its writer accept a copy of the other.
 */
final class DiskMarks {
    private final PoolConfig pool;
    private final StatefileStore store;
    private final IntUnaryOperator marks = this::mark;
    private final IntUnaryOperator echoes;
    private final IntPredicate isAsking;
    private final int[] marksOnMirror;
    private final long[] editionsOnMirror;

    /** The hosts whose marks must be on the mirror too. */
    private long compared;

    DiskMarks(PoolConfig pool, StatefileStore store) {
        this.pool = pool;
        this.store = store;
        echoes = store::diskEcho;
        isAsking = host -> DiskAgreement.asksForEchoes(store.diskEcho(host));
        marksOnMirror = new int[pool.hostCount()];
        editionsOnMirror = new long[pool.hostCount()];
    }

    /**
     * @param found the store's latest read
     * @param disk the disk of that read
     * @param peers the hosts that must agree
     */
    void show(DiskAgreement agreement, StatefileSnapshot found, StatefileVdi disk, long peers) {
        long vouching = peers;
        compared = HostSet.EMPTY;
        if (disk instanceof MirroredVdi both) {
            long asking = among(peers, isAsking);
            if (asking != HostSet.EMPTY) {
                long turning = among(peers, this::holdsTheTurn);
                compared = asking & readMirror(both, peers, turning);
                // A host that has switched has opened the old disk again, and nobody has checked that handle.
                vouching &= ~among(turning, this::isAhead);
            }
        }
        agreement.onRead(found, marks, echoes, peers, vouching);
    }

    private int mark(int host) {
        int mark = store.diskMark(host);
        return HostSet.contains(compared, host) && marksOnMirror[host] != mark ? 0 : mark;
    }

    /** Whether the host knows that the pool has decided to read this host's mirror. */
    private boolean holdsTheTurn(int host) {
        PoolWord word = store.word(host);
        return word == null
                ? isAhead(host)
                : word.held().edition().statefile().equals(pool.edition().mirror());
    }

    private boolean isAhead(int host) {
        return store.runningEdition(host) > pool.edition().number();
    }

    private boolean isBehind(int host) {
        return store.runningEdition(host) < pool.edition().number();
    }

    /**
     * Returns the hosts whose marks belong on both disks, which is none unless the move is at its turn. A host that is
     * behind shows the turn if it has written to the mirror in its edition. Otherwise it has yet to open the mirror.
     */
    private long readMirror(MirroredVdi both, long peers, long turning) {
        long behind = among(peers, this::isBehind);
        if ((turning | behind) == HostSet.EMPTY) {
            return HostSet.EMPTY;
        }
        try {
            both.readMirror(marksOnMirror, editionsOnMirror);
        } catch (IOException e) {
            Arrays.fill(marksOnMirror, 0); // No new mark counts. The next write reports the error.
            return peers;
        }
        if (turning != HostSet.EMPTY) {
            return peers;
        }
        long missing = among(behind, host -> editionsOnMirror[host] < Math.max(1, store.runningEdition(host)));
        return missing == behind ? HostSet.EMPTY : peers & ~missing;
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
