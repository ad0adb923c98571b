package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Arrays;

/**
 * Judges a member whose region writes keep failing while its section works (PROTOCOL.md §4, <i>Grace period</i>). It can neither promise nor assign. A master gives up the lock. A host is reset only if that helps: the master
 * is waiting for it, and can write its own manifest meanwhile.
 */
final class RegionFailures {
    enum Decision {
        WAIT,
        YIELD_MASTER,
        FENCE
    }

    private static final int BLOCKER_MASK = 0x7F;
    private static final int NOT_STATED = 0;
    private static final int NO_BLOCKER = 1;
    private static final int FIRST_HOST = 2;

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

    /** The other members whose sections say that their manifests keep failing. */
    private long failing;

    /** The blocker that the master's section names. */
    private int blocker = NO_BLOCKER;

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

    /** Returns the bits for this host's section, given the members that it is waiting for as master. */
    int sign(long awaited) {
        int region = RegionKind.MANIFEST.ordinal();
        int own = lastNanos[region] - firstNanos[region] >= edgeNanos() ? NetworkSigns.MANIFEST_FAILS : 0;
        // If most members fail, the storage is at fault, and resets would stop more VMs than they could bring back.
        long blockers = 2 * HostSet.size(failing) <= HostSet.size(view.liveset) ? failing & awaited : HostSet.EMPTY;
        int named = blockers == HostSet.EMPTY ? NO_BLOCKER : FIRST_HOST + HostSet.lowest(blockers);
        return own | named << NetworkSigns.BLOCKER_SHIFT;
    }

    void onRead(StatefileSnapshot snapshot) {
        failing = HostSet.EMPTY;
        blocker = NO_BLOCKER;
        for (long rest = HostSet.without(view.liveset, view.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (snapshot.status[host].usable()) {
                int signs = snapshot.section[host].networkSigns;
                failing = (signs & NetworkSigns.MANIFEST_FAILS) == 0 ? failing : HostSet.with(failing, host);
                blocker = host == view.lockHolder ? signs >>> NetworkSigns.BLOCKER_SHIFT & BLOCKER_MASK : blocker;
            }
        }
    }

    long failing() {
        return failing;
    }

    /** Returns whether this host must write its manifest now, as the reference for a member that cannot. */
    boolean mustWrite(long nowNanos) {
        boolean isDue =
                failing != HostSet.EMPTY && view.lockHolder == view.self && nowNanos - shownNanos >= edgeNanos();
        shownNanos = isDue ? nowNanos : shownNanos;
        return isDue;
    }

    Decision onWritten(long nowNanos, RegionKind kind, boolean ok) {
        int region = kind.ordinal();
        boolean isFirst = nowNanos - lastNanos[region] > timings.storageGraceNanos();
        firstNanos[region] = isFirst ? nowNanos : firstNanos[region];
        // A host that is leaving stays a member, and perhaps the master, until its manifest says that it is not armed.
        boolean isMember = view.online || view.leaves && !view.suspends;
        lastNanos[region] = ok || !isMember ? Sightings.NEVER : nowNanos;
        long peers = HostSet.without(view.liveset, view.self);
        if (lastNanos[region] == Sightings.NEVER || peers == HostSet.EMPTY) {
            return Decision.WAIT;
        }
        long failingNanos = nowNanos - firstNanos[region];
        if (kind == RegionKind.MANIFEST
                && failsAlone(nowNanos, failingNanos, peers)
                && (blocker == NOT_STATED || blocker == FIRST_HOST + view.self)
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
