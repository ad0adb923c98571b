package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import java.util.Arrays;

/** Remembers the view of the previous pass, to detect changes without allocating. */
final class ViewMemory {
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

    boolean isChanged(RecoveryView view) {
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
            return true;
        }
        if (view.revision != 0 && view.revision == comparedRevision) {
            return false;
        }
        boolean isChanged = isOther(leftNanos, view.leftNanos, view.hostCount)
                || isOther(incarnation, view.incarnation, view.hostCount)
                || isOther(resetIncarnation, view.resetIncarnation, view.hostCount)
                || isOther(regionSequence, view.regionSequence, view.hostCount);
        comparedRevision = isChanged ? 0 : view.revision;
        return isChanged;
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
