package dev.liveset.sim.world;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;

/**
 * A lost statefile that has been replaced. If it returns, a reinstalled host cannot tell that it is outdated until a
 * member has written a forwarding address to it (EDITIONS.md, <i>Limits</i>).
 */
final class ReplacedDisk {
    private final SimPool pool;
    private final String name;
    private long reinstalled;
    /** For how long a member has been online since the disk returned. */
    private long watchedNanos;

    ReplacedDisk(SimPool pool, String name) {
        this.pool = pool;
        this.name = name;
    }

    void onReinstall(SimHost host) {
        reinstalled = HostSet.with(reinstalled, host.index());
    }

    void onTimePassed(long nanos) {
        watchedNanos += !pool.disk().isLost(name) && isAnyOnline() ? nanos : 0;
    }

    /** Drops the run's guarantees if a host starts on this disk, and no member has had the chance to warn it. */
    void onStart(SimHost host, PoolConfig given) {
        // Members look for the disk eight times per join timeout.
        if (HostSet.contains(reinstalled, host.index())
                && given.edition().statefile().disk().equals(name)
                && !pool.disk().isLost(name)
                && !isAnyOnline()
                && watchedNanos < given.timings().bootJoinTimeoutNanos() / 4) {
            pool.tally().note(Exemption.REINSTALLED_ON_A_REPLACED_STATEFILE);
            pool.claims().claimNothing("a reinstalled host starts alone on a statefile that was replaced");
        }
    }

    private boolean isAnyOnline() {
        return pool.hosts().stream().anyMatch(SimHost::isOnline);
    }
}
