package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hosts that run a release from which a running pool cannot upgrade (FORMATS.md, <i>Releases in one pool</i>).
 * A section that stands still is stored data, and refuses nothing.
 */
@NullMarked
public final class ReleaseCheck {
    /** The first release that may run beside this one. */
    public static final String OLDEST = "0.8.0";

    private final PoolConfig pool;
    private final int self;
    private final long[] marks = new long[HostSet.MAX_HOSTS];
    private long firstReadNanos;
    /** The hosts whose sections have been read. */
    private long seen;
    /** The hosts whose sections have changed since. */
    private long moved;
    /** The hosts whose last section is of an older release. */
    private long older;
    /** The hosts whose last section is of a release that knows no labels. */
    private long withoutLabels;
    /** Those of them that cannot read this pool's statefile or table. */
    private long unable;

    private boolean hasNewLayout;
    /** The hosts whose last section shows them in a liveset. */
    private long members;
    /** The hosts that a running liveset, or this host's last one, does not have. */
    private long outside;

    /** @param self this host's index, or -1 to check the process that runs here too */
    public ReleaseCheck(PoolConfig pool, int self) {
        this.pool = pool;
        this.self = self;
    }

    public void onRead(long nowNanos, StatefileSnapshot snapshot) {
        firstReadNanos = seen == HostSet.EMPTY ? nowNanos : firstReadNanos;
        outside = HostSet.EMPTY;
        hasNewLayout = snapshot.maxVms > 0 && !snapshot.isCompact;
        for (long rest = pool.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (snapshot.status[host] == SectionStatus.VALID) {
                take(host, snapshot.section[host]);
            }
        }
    }

    private void take(int host, HostSection section) {
        long mark = section.incarnation * 31 + section.longSequence;
        moved = HostSet.contains(seen, host) && mark != marks[host] ? HostSet.with(moved, host) : moved;
        seen = HostSet.with(seen, host);
        marks[host] = mark;
        boolean isEnding = section.livesAtMostMillis > 0;
        boolean isMember = HostSet.contains(section.currentLiveset, host) && !section.excluded && !isEnding;
        if (isMember && (host == self || HostSet.contains(moved, host))) {
            outside |= ~section.currentLiveset;
        }
        if (host != self) {
            members = isMember ? HostSet.with(members, host) : HostSet.without(members, host);
            older = isOlder(section) && !isEnding ? HostSet.with(older, host) : HostSet.without(older, host);
            boolean lacksLabels = section.trailer && !HostSection.knowsLabels(section.incarnation, section.release);
            withoutLabels = lacksLabels ? HostSet.with(withoutLabels, host) : HostSet.without(withoutLabels, host);
        }
    }

    /**
     * Called on a member after each read. A host that cannot read the table would never promise, so no VM could start
     * while it is in the liveset.
     */
    void onTable(PoolTable table) {
        boolean hasUnable = withoutLabels != HostSet.EMPTY && (hasNewLayout || hasLists(table));
        unable = hasUnable ? withoutLabels : HostSet.EMPTY;
    }

    private static boolean hasLists(PoolTable table) {
        for (int host = 0; host < table.hostAttributes().size(); host++) {
            if (table.hostAttributes(host).hasLists()) {
                return true;
            }
        }
        for (int place = 0; place < table.vms().size(); place++) {
            if (table.vms().get(place).attributes().hasLists()) {
                return true;
            }
        }
        return false;
    }

    /** Releases before {@link #OLDEST} write no number, and xhad writes no trailer. */
    private static boolean isOlder(HostSection section) {
        return section.trailer && section.release == 0;
    }

    /** Returns the other hosts whose last section is of a release that is too old for this pool, running or not. */
    long older() {
        return older | (unable & withoutLabels);
    }

    /**
     * Returns why this release may not start, or null. An older host that is only starting does not count beside a
     * liveset, which keeps it out.
     */
    public @Nullable String refusal(long nowNanos) {
        long inLiveset = isSilenceProven(nowNanos) ? members & moved : members;
        long found = older & moved & (inLiveset == HostSet.EMPTY ? ~0L : inLiveset);
        if (found == HostSet.EMPTY) {
            return null;
        }
        return "Host " + pool.host(HostSet.lowest(found)).name() + " runs a release before " + OLDEST
                + ". Upgrade every host to " + OLDEST + " first.";
    }

    /** Whether it is still unknown if a liveset with an older host is running. */
    public boolean isUnsure(long nowNanos) {
        return (older & members & ~outside) != HostSet.EMPTY && !isSilenceProven(nowNanos);
    }

    private boolean isSilenceProven(long nowNanos) {
        return nowNanos - firstReadNanos > pool.timings().statefileTimeoutNanos();
    }
}
