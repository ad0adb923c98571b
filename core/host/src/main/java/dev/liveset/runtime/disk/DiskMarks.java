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
import java.util.function.IntUnaryOperator;

/**
 * Passes the marks and echoes of a store's latest read to the {@link DiskAgreement}. In the middle of a move, some hosts
 * read the old disk and others the new one. A mark is then taken from the disk that its writer reads, because the echo of
 * a mark on the other disk would let the writer accept a copy.
 */
final class DiskMarks {
    private final PoolConfig pool;
    private final StatefileStore store;
    private final IntUnaryOperator marks = this::mark;
    private final IntUnaryOperator echoes;
    private final int[] marksOnMirror;
    private final long[] editionsOnMirror;

    /** The hosts whose marks are taken from the mirror. */
    private long fromMirror;

    DiskMarks(PoolConfig pool, StatefileStore store) {
        this.pool = pool;
        this.store = store;
        echoes = store::diskEcho;
        marksOnMirror = new int[pool.hostCount()];
        editionsOnMirror = new long[pool.hostCount()];
    }

    /**
     * @param found the store's latest read
     * @param disk the disk of that read
     * @param peers the hosts that must agree
     */
    void show(DiskAgreement agreement, StatefileSnapshot found, StatefileVdi disk, long peers) {
        long alike = peers;
        fromMirror = HostSet.EMPTY;
        if (disk instanceof MirroredVdi both) {
            long asking = HostSet.EMPTY;
            for (long rest = peers; rest != 0; rest &= rest - 1) {
                int host = HostSet.lowest(rest);
                if (mayReadMirror(host)) {
                    alike = HostSet.without(alike, host);
                    asking = DiskAgreement.asksForEchoes(store.diskEcho(host)) ? HostSet.with(asking, host) : asking;
                }
            }
            fromMirror = asking == HostSet.EMPTY ? HostSet.EMPTY : readersOfMirror(both, asking);
        }
        agreement.onRead(found, marks, echoes, peers, alike);
    }

    private int mark(int host) {
        return HostSet.contains(fromMirror, host) ? marksOnMirror[host] : store.diskMark(host);
    }

    /** A host that is ahead names its disk. One that is behind names only the edition that it is about to run. */
    private boolean mayReadMirror(int host) {
        if (store.runningEdition(host) <= pool.edition().number()) {
            return isBehind(host);
        }
        PoolWord word = store.word(host);
        return word == null
                || word.held().edition().statefile().equals(pool.edition().mirror());
    }

    private boolean isBehind(int host) {
        return store.runningEdition(host) < pool.edition().number();
    }

    /** A host that is behind reads the mirror if it has written there in its edition. Otherwise it has yet to open it. */
    private long readersOfMirror(MirroredVdi both, long hosts) {
        try {
            both.readMirror(marksOnMirror, editionsOnMirror);
        } catch (IOException e) {
            Arrays.fill(marksOnMirror, 0); // These hosts get no echo. The next write reports the error.
            return hosts;
        }
        long readers = hosts;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long edition = store.runningEdition(host);
            if (isBehind(host) && (edition == 0 || editionsOnMirror[host] < edition)) {
                readers = HostSet.without(readers, host);
            }
        }
        return readers;
    }
}
