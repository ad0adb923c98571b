package dev.liveset.recovery.assembly;

import dev.liveset.HostSet;
import dev.liveset.recovery.table.RecoveryView;
import java.util.Arrays;

/** Remembers the view of the previous pass, to detect changes without allocating. */
final class ViewMemory {
    enum Change {
        NONE,
        /** Other hosts have written their manifests, and neither they nor this host are master. */
        PEERS_WROTE,
        OTHER
    }

    private boolean online;
    private boolean statefileUsable;
    private int watchdogTimeoutMillis;
    private boolean leaves;
    private boolean suspends;
    private long liveset;
    private long withoutStatefile;
    private long silentHosts;
    private long rolledBack;
    private int lockHolder = -1;
    private long comparedRevision;
    private final long[] leftNanos = new long[HostSet.MAX_HOSTS];
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    private final long[] resetIncarnation = new long[HostSet.MAX_HOSTS];
    private final long[] regionSequence = new long[HostSet.MAX_HOSTS];

    Change compare(RecoveryView view, int self) {
        if (online != view.online
                || statefileUsable != view.statefileUsable
                || watchdogTimeoutMillis != view.watchdogTimeoutMillis
                || leaves != view.leaves
                || suspends != view.suspends
                || liveset != view.liveset
                || withoutStatefile != view.withoutStatefile
                || silentHosts != view.silentHosts
                || rolledBack != view.rolledBack
                || lockHolder != view.lockHolder) {
            return Change.OTHER;
        }
        if (view.revision != 0 && view.revision == comparedRevision) {
            return Change.NONE;
        }
        comparedRevision = 0;
        if (isOther(leftNanos, view.leftNanos, view.hostCount)
                || isOther(incarnation, view.incarnation, view.hostCount)
                || isOther(resetIncarnation, view.resetIncarnation, view.hostCount)) {
            return Change.OTHER;
        }
        if (isOther(regionSequence, view.regionSequence, view.hostCount)) {
            boolean isFollower = lockHolder >= 0 && lockHolder != self;
            return isFollower && !hasWritten(self, view) && !hasWritten(lockHolder, view)
                    ? Change.PEERS_WROTE
                    : Change.OTHER;
        }
        comparedRevision = view.revision;
        return Change.NONE;
    }

    private boolean hasWritten(int host, RecoveryView view) {
        return regionSequence[host] != view.regionSequence[host];
    }

    private static boolean isOther(long[] kept, long[] seen, int hostCount) {
        return !Arrays.equals(kept, 0, hostCount, seen, 0, hostCount);
    }

    void keep(RecoveryView view) {
        online = view.online;
        statefileUsable = view.statefileUsable;
        watchdogTimeoutMillis = view.watchdogTimeoutMillis;
        leaves = view.leaves;
        suspends = view.suspends;
        liveset = view.liveset;
        withoutStatefile = view.withoutStatefile;
        silentHosts = view.silentHosts;
        rolledBack = view.rolledBack;
        lockHolder = view.lockHolder;
        System.arraycopy(view.leftNanos, 0, leftNanos, 0, view.hostCount);
        System.arraycopy(view.incarnation, 0, incarnation, 0, view.hostCount);
        System.arraycopy(view.resetIncarnation, 0, resetIncarnation, 0, view.hostCount);
        System.arraycopy(view.regionSequence, 0, regionSequence, 0, view.hostCount);
    }
}
