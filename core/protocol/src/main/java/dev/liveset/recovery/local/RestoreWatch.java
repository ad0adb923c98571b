package dev.liveset.recovery.local;

import dev.liveset.HostSet;
import dev.liveset.recovery.HighWaterMark;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolNews;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.regions.OwnTable;
import dev.liveset.recovery.regions.RegionCache;
import dev.liveset.recovery.support.WakeTime;

/**
 * Detects a statefile restored from a snapshot, by comparing it with this host's {@link HighWaterMark}. Live hosts
 * rewrite their regions. Anything that a host outside the liveset wrote after the snapshot is lost, so its manifest
 * counts as unknown. This host records that in its own manifest, because the master may never have seen the lost one.
 */
public final class RestoreWatch {
    private static final long READ_AGAIN_NANOS = 2_000_000_000L;

    private static final String RESTORED = "The statefile holds older content than this host has seen on it: it was"
            + " restored from a snapshot, or has lost writes. The pool continues from the newest pool table that its"
            + " master remembers. Check with 'liveset status' that the latest commands still hold.";
    private static final String EMPTY = "The statefile has no trace of this host, although the host has used it: it was"
            + " formatted again, or restored from a very early snapshot. Check with 'liveset status' that the pool"
            + " knows its VMs.";

    private final RecoverySettings settings;
    private final HighWaterMark mark;
    private final RegionCache regionCache;
    private final OwnManifest own;
    private final WakeTime wake;
    /** When each host's section was found to be outdated, or when the master last changed. */
    private final long[] doubtedNanos = new long[HostSet.MAX_HOSTS];

    /** Whether the statefile had an older manifest of this host than the mark when this agent started. */
    private boolean wasRolledBack;

    private boolean begun;
    private long doubted;
    private long unread;
    private int lockHolder = -1;
    private long notedSequence;
    private String news;

    public RestoreWatch(RecoverySettings settings, RegionCache regionCache, OwnManifest own, WakeTime wake) {
        this.settings = settings;
        this.mark = settings.highWater();
        this.regionCache = regionCache;
        this.own = own;
        this.wake = wake;
    }

    /** Returns the previous agent's last manifest: the one on the statefile, unless this host remembers a newer one. */
    public Manifest former(Manifest found) {
        Manifest kept = mark.manifest();
        if (!isOlderThanMark(new KnownManifest(found))) {
            return found;
        }
        if (found.incarnation() == 0 && !showsEarlierUse()) {
            mark.clear(); // An operator who formats the statefile wants an empty pool.
            news = EMPTY;
            return found;
        }
        news = RESTORED;
        wasRolledBack = true;
        boolean isFormer = settings.goesOn()
                ? kept.incarnation() == settings.incarnation()
                : kept.incarnation() < settings.incarnation();
        return isFormer ? kept : found;
    }

    boolean wasRolledBack() {
        return wasRolledBack;
    }

    /** Whether this host remembers a newer manifest of its own. */
    public boolean isOlderThanMark(KnownManifest found) {
        Manifest kept = mark.manifest();
        return kept != null && found.isBefore(kept.incarnation(), kept.sequence());
    }

    /** A disk that was formatted again shows only incarnations that have started since. */
    private boolean showsEarlierUse() {
        for (int host = 0; host < settings.hostCount(); host++) {
            long shown = regionCache.firstIncarnation(host);
            if (shown != 0 && shown <= mark.incarnation(host)) {
                return true;
            }
        }
        return false;
    }

    /** Writes the table that this host last followed to its master region, if it is newer than all stored tables. */
    public void recoverTable(long newestSequence, OwnTable region) {
        if (mark.table().sequence() > newestSequence) {
            rewrite(mark.table(), region);
            news = RESTORED;
        } else if (hasLostOwnTable(region)) {
            news = RESTORED; // A later master may have continued without it.
            if (region.durable().epoch() == mark.table().epoch()) {
                rewrite(mark.table(), region); // Members that have promised this epoch would follow the old table.
            }
        }
    }

    private boolean hasLostOwnTable(OwnTable region) {
        PoolTable stored = region.durable();
        // A master promises its own epoch only after it has written a table of that epoch.
        return stored != null
                && (isOwn(mark.table().epoch())
                                && stored.sequence() < mark.table().sequence()
                        || isOwn(own.promisedEpoch()) && stored.epoch() < own.promisedEpoch());
    }

    private boolean isOwn(long epoch) {
        return Permit.epochMaster(epoch) == settings.self();
    }

    /** Checks a new master's table. The statefile may have been restored after this agent had read the tables. */
    void compare(PoolTable ofMaster, OwnTable region) {
        boolean isOwnNewer = region.durable() != null && region.durable().sequence() > ofMaster.sequence();
        if (isOwnNewer) {
            rewrite(ofMaster, region); // The pool has continued without that table. No later master may go back to it.
        }
        // A master that had copied the remembered table, or a newer one, would have added its leap to that number.
        boolean isMissed = mark.table().epoch() > 0
                && mark.table().epoch() != ofMaster.epoch()
                && mark.table().sequence() + OwnTable.TENURE_LEAP >= ofMaster.sequence();
        if (isOwnNewer || isMissed || mark.table().sequence() > ofMaster.sequence()) {
            news = RESTORED;
            claimGoneVms();
        }
    }

    /** Writes a table to this host's master region, where the next master finds it. */
    static void rewrite(PoolTable remembered, OwnTable region) {
        region.keep(remembered);
        region.writeAgain();
    }

    /** Runs one pass. Called only after the previous manifest has been dealt with. */
    public void advance(RecoveryView view, OwnTable region, RecoveryActions actions) {
        for (int host = 0; host < view.hostCount; host++) {
            if (host != settings.self()) {
                if (!begun) {
                    regionCache.remember(host, mark.incarnation(host), mark.sequence(host));
                }
                regionCache.noteNewest(host, mark);
            }
        }
        begun = true;
        if (notedSequence != own.durableSequence()) {
            notedSequence = own.durableSequence();
            mark.note(own.durable().manifest());
        }
        // A starting host checks too, because a host that starts on another machine relies on the result (E8).
        long absent = view.countedHosts() & ~(view.online ? view.liveset : view.writing);
        if (view.statefileUsable && own.noteRolledBack(findRolledBack(absent, view, actions))) {
            news = RESTORED;
            if (!view.holdsLock() && isFollowedTableLost(absent, region)) {
                rewrite(mark.table(), region);
            } else if (region.durable() != null && region.durable().epoch() > 0) {
                region.writeAgain(); // A new master trusts this host's table once it has read the new manifest.
            }
        }
    }

    /** Whether the writer of the table that this host has followed is gone, and its regions were rolled back. */
    private boolean isFollowedTableLost(long absent, OwnTable region) {
        int writer = Permit.epochMaster(mark.table().epoch());
        return HostSet.contains(absent, writer)
                && regionCache.isRolledBack(writer)
                && region.durable() != null
                && region.durable().sequence() < mark.table().sequence();
    }

    /** After a restore, the master may be using a table in which the VMs that left the pool from here still run here. */
    public void reclaimGoneVms() {
        if (wasRolledBack) {
            claimGoneVms();
        }
    }

    private void claimGoneVms() {
        for (VmRecord record : mark.table().vms()) {
            Permit permit = record.assignment();
            if (record.gone() && permit != null && permit.host() == settings.self() && own.claim(record.vm()) == null) {
                own.add(LocalClaim.migrated(own, record.vm(), permit, true));
            }
        }
    }

    /** Also called while the start is pending, because a start that fails may already have discarded the mark. */
    public void report(RecoveryActions actions) {
        if (news != null) {
            actions.tell(new PoolNews.StatefileRestored(news));
            news = null;
        }
    }

    /** Whether this host's manifest lists every rollback that it can know of. The host makes no promise until then. */
    boolean isSettled() {
        return unread == 0;
    }

    /** An outdated section is only a hint, because its host may have died before writing the next one. */
    private long findRolledBack(long absent, RecoveryView view, RecoveryActions actions) {
        long before = view.lockHolder == lockHolder ? doubted : 0;
        lockHolder = view.lockHolder;
        doubted = 0;
        unread = 0;
        long rolledBack = 0;
        for (long rest = HostSet.without(absent, settings.self()); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!regionCache.isSectionBehind(host, view)) {
                continue;
            }
            doubted = HostSet.with(doubted, host);
            if (!HostSet.contains(before, host)) {
                doubtedNanos[host] = view.nowNanos;
            }
            if (!regionCache.isManifestAnswered(host, doubtedNanos[host])) {
                unread = HostSet.with(unread, host);
                regionCache.wantManifest(host, view, actions);
            } else if (regionCache.isRolledBack(host)) {
                // Read again, because the cause may only be a stale cache.
                if (!regionCache.isManifestAnswered(host, view.nowNanos - READ_AGAIN_NANOS)) {
                    regionCache.wantManifest(host, view, actions);
                }
                wake.at(view.nowNanos + READ_AGAIN_NANOS);
            }
            rolledBack |= regionCache.isRolledBack(host) ? HostSet.of(host) : 0;
        }
        return rolledBack;
    }
}
