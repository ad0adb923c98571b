package dev.liveset.agent;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.quorum.NetworkSigns;
import dev.liveset.quorum.Sightings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.RegionKind;
import dev.liveset.statefile.StatefileSnapshot;
import java.util.Arrays;

/**
 * Judges a member whose region writes keep failing while its section works (PROTOCOL.md §4, <i>Grace period</i>). It
 * can neither promise nor assign, and so blocks every restart. A master gives up the lock. A host is reset only if the
 * master can write its own manifest meanwhile, so that full storage does not reset one host after another.
 */
final class RegionFailures {
    enum Decision {
        WAIT,
        YIELD_MASTER,
        FENCE
    }

    private final Timings timings;
    private final RecoveryView view;

    /** By kind of region: the first and the last of the writes that have failed in a row. */
    private final long[] firstNanos = new long[RegionKind.values().length];

    private final long[] lastNanos = new long[RegionKind.values().length];

    /** The peers' region sequence numbers from when the manifest began to fail. */
    private final long[] sequences;

    /** When a peer was first seen to have written a region since. */
    private long referenceNanos = Long.MAX_VALUE;

    /** When this host, as master, last wrote its manifest for a peer. */
    private long shownNanos = Sightings.NEVER;

    RegionFailures(Timings timings, RecoveryView view) {
        this.timings = timings;
        this.view = view;
        sequences = new long[view.hostCount];
        forget();
    }

    /** Called when the section fails too. The grace period covers that. */
    void forget() {
        Arrays.fill(lastNanos, Sightings.NEVER);
    }

    /** Returns the bit for this host's section. */
    int sign() {
        int region = RegionKind.MANIFEST.ordinal();
        return lastNanos[region] - firstNanos[region] >= edgeNanos() ? NetworkSigns.MANIFEST_FAILS : 0;
    }

    /** Returns whether this host must write its manifest now, as the reference for a member that cannot. */
    boolean mustWrite(long nowNanos, StatefileSnapshot snapshot) {
        boolean isDue = view.lockHolder == view.self && nowNanos - shownNanos >= edgeNanos();
        for (long rest = isDue ? HostSet.without(view.liveset, view.self) : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (snapshot.status[host].usable()
                    && (snapshot.section[host].networkSigns & NetworkSigns.MANIFEST_FAILS) != 0) {
                shownNanos = nowNanos;
                return true;
            }
        }
        return false;
    }

    Decision onWritten(long nowNanos, RegionKind kind, boolean ok) {
        int region = kind.ordinal();
        boolean isFirst = nowNanos - lastNanos[region] > timings.storageGraceNanos();
        firstNanos[region] = isFirst ? nowNanos : firstNanos[region];
        lastNanos[region] = ok || !view.online ? Sightings.NEVER : nowNanos;
        long peers = HostSet.without(view.liveset, view.self);
        if (lastNanos[region] == Sightings.NEVER || peers == HostSet.EMPTY) {
            return Decision.WAIT;
        }
        long failingNanos = nowNanos - firstNanos[region];
        if (kind == RegionKind.MANIFEST
                && failsAlone(nowNanos, failingNanos, peers)
                && failingNanos >= timings.storageGraceNanos()) {
            return Decision.FENCE;
        }
        return view.lockHolder == view.self && failingNanos >= timings.statefileTimeoutNanos()
                ? Decision.YIELD_MASTER
                : Decision.WAIT;
    }

    /** A fault that all hosts share does not begin and end for all at once, so writes near its edges do not count. */
    private long edgeNanos() {
        return timings.statefileTimeoutNanos() / 2;
    }

    private boolean failsAlone(long nowNanos, long failingNanos, long peers) {
        if (failingNanos < edgeNanos()) {
            System.arraycopy(view.regionSequence, 0, sequences, 0, sequences.length);
            referenceNanos = Long.MAX_VALUE;
        }
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            referenceNanos =
                    view.regionSequence[host] > sequences[host] ? Math.min(referenceNanos, nowNanos) : referenceNanos;
        }
        return referenceNanos <= nowNanos - edgeNanos();
    }
}
