package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.Phase;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.PublishedState;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;

/**
 * Checks whether a pool has settled, given the hosts that it has at that moment. Every host that should be running must
 * be online in one liveset with one master, and the master must accept commands. A host is not expected if faults have
 * destroyed every slot of its manifest and pool table, because it can join only once another host is master.
 */
public final class Convergence {
    private final SimPool pool;

    public Convergence(SimPool pool) {
        this.pool = pool;
    }

    /** Describes what has not settled yet. The result is empty if everything has. */
    public String missing() {
        String missing = missingApartFromCommands();
        return !missing.isEmpty() || pool.operator().isDone()
                ? missing
                : "the operator still waits for " + pool.operator().waitsFor();
    }

    /** Like {@link #missing}, for a pool whose master cannot accept commands. */
    public String missingApartFromCommands() {
        if (pool.changes().isShuttingDown()) {
            return "a machine is still shutting down";
        }
        long able = able();
        for (SimHost host : pool.hosts()) {
            boolean isDraining = pool.changes().table().intent().isDraining(host.index());
            if (isDraining && host.isOnline() && host.hypervisor().running().isEmpty()) {
                return host.name() + " has no VMs and does not leave";
            }
            if (HostSet.contains(able, host.index()) && !atRest(host, able)) {
                return host.name() + " is not at rest in the liveset "
                        + HostSet.format(able, pool.hosts().size());
            }
        }
        pool.configs().followOnlineHosts();
        int master = pool.diskView().lockHolder(able);
        if (master < 0) {
            return master == -1 ? "there is no master" : "several hosts hold the master lock";
        }
        return "";
    }

    /** Returns whether every expected host is online, and none is in fault handling or under rule 2. */
    public boolean allAtRest() {
        long able = able();
        return pool.hosts().stream().allMatch(host -> !HostSet.contains(able, host.index()) || atRest(host, able));
    }

    /** Whether no host of the pool is switched off or has left. */
    public boolean isComplete() {
        return meantToRun() == pool.configs().hosts();
    }

    /** Returns whether the hosts that should be running are enough to form a liveset, according to the manual. */
    public boolean hasEnoughHosts() {
        int left = HostSet.size(able());
        if (left == 0 || isComplete()) {
            return left > 0;
        }
        boolean isOnline = pool.hosts().stream().anyMatch(SimHost::isOnline);
        // The first start of a pool needs all of its hosts.
        return isOnline
                || pool.diskView().poolState() != PoolState.INIT
                        && pool.hosts().stream().noneMatch(this::isAwaited);
    }

    /** Whether the pool has asked for a running machine whose agent the operator stopped without a goodbye. */
    private boolean isAwaited(SimHost host) {
        return host.isUp()
                && !host.isMeantToRun()
                && !host.lastEnd().equals("LEFT")
                && pool.reports().hasAskedToConfirm(host.index())
                && (lacksMajority() || isKeptOutBy(host.index()));
    }

    /** Whether a restore has left the pool without any host that is out of maintenance. */
    public boolean isRestoredToMaintenance() {
        return pool.statefileSwap().wasRestored()
                && pool.hosts().stream()
                        .filter(host -> HostSet.contains(pool.configs().hosts(), host.index()))
                        .allMatch(host -> host.waitsInMaintenance()
                                && (pool.changes().isInMaintenance(host) || hasForgottenHostOn(host)));
    }

    /** Only its state directory can tell a host that the maintenance on a restored statefile has ended. */
    private boolean hasForgottenHostOn(SimHost host) {
        return host.wasReinstalled() && pool.diskView().newestTable().intent().isInMaintenance(host.index());
    }

    /** Whether the statefile was damaged before any host used it. It holds nothing, and must be formatted again. */
    public boolean isUnformatted() {
        if (pool.changes().table().epoch() > 0 || pool.hosts().stream().anyMatch(SimHost::isOnline)) {
            return false;
        }
        StatefileSnapshot disk = pool.diskView().read();
        return !disk.globalStatus.usable()
                && pool.hosts().stream()
                        .map(SimHost::index)
                        .noneMatch(host -> HostSet.contains(pool.configs().hosts(), host)
                                && disk.status[host] == SectionStatus.VALID);
    }

    /** Returns whether the pool needs a majority, but at most half of its hosts should be running. */
    public boolean lacksMajority() {
        return pool.configs().policy() == PoolConfig.Policy.MAJORITY
                && 2 * HostSet.size(able()) <= pool.configs().hostCount();
    }

    /**
     * Returns whether this host has excluded all hosts that should be running. They then cannot prove that it is not
     * surviving under rule 2.
     */
    public boolean isKeptOutBy(int host) {
        return HostSet.isSubset(able(), pool.diskView().keptOutBy(host));
    }

    private long meantToRun() {
        long hosts = 0;
        for (SimHost host : pool.hosts()) {
            boolean isOut = !host.isOnline() && pool.changes().isInMaintenance(host);
            hosts |= host.isMeantToRun() && !isOut ? HostSet.of(host.index()) : 0;
        }
        return hosts & pool.configs().hosts();
    }

    private long able() {
        long able = meantToRun();
        for (SimHost host : pool.hosts()) {
            boolean unable = !host.isOnline()
                    && (pool.bitRot().hasSpoilt(host.index())
                            || pool.statefileSwap().wasRestored())
                    && pool.diskView().hasLostManifestAndTable(host.index());
            able = pool.tally().exempts(Exemption.HOST_WITHOUT_MANIFEST_AND_TABLE, unable)
                    ? HostSet.without(able, host.index())
                    : able;
        }
        return able;
    }

    private boolean atRest(SimHost host, long liveset) {
        PublishedState published = host.published();
        return host.isOnline()
                && published.liveset == liveset
                && published.phase == Phase.STARTED.ordinal()
                && !published.sr2
                && (host.watchdog().armed() || host.disarmState().rests());
    }
}
