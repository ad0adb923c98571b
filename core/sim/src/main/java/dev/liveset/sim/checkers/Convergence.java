package dev.liveset.sim.checkers;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.sim.world.PublishedState;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;

/**
 * Checks whether a pool has settled, given the hosts that it has at that moment. Every host that should be running must
 * be online in one liveset with one master, and the master must accept commands.
 */
public final class Convergence {
    public static final String SEVERAL_MASTERS = "several hosts hold the master lock";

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
        long expected = meantToRun();
        for (SimHost host : pool.hosts()) {
            boolean isDraining = pool.changes().table().intent().isDraining(host.index());
            if (isDraining && host.isOnline() && host.hypervisor().running().isEmpty()) {
                return host.name() + " has no VMs and does not leave";
            }
            if (HostSet.contains(expected, host.index()) && !atRest(host, expected)) {
                return host.name() + " is not at rest in the liveset "
                        + HostSet.format(expected, pool.hosts().size());
            }
        }
        pool.configs().followOnlineHosts();
        int master = pool.diskView().lockHolder(expected);
        if (master < 0) {
            return master == -1 ? "there is no master" : SEVERAL_MASTERS;
        }
        return "";
    }

    /** Like {@link #missing}, but the master must also say so to its application. */
    public String missingForApplications() {
        String missing = missing();
        if (!missing.isEmpty()) {
            return missing;
        }
        SimHost master = pool.host(pool.diskView().lockHolder(meantToRun()));
        // A host that an operator has disarmed never says yes again once it has missed its deadline.
        return MastersInTurn.ask(master) > 0 || VmsRun.isToldToDisarm(master)
                ? ""
                : master.name() + " holds the master lock, but does not say that it is master";
    }

    public boolean hasSeveralMasters() {
        return pool.diskView().lockHolder(meantToRun()) < -1;
    }

    /** Returns whether every expected host is online, and none is in fault handling or under rule 2. */
    public boolean allAtRest() {
        long expected = meantToRun();
        return pool.hosts().stream()
                .allMatch(host -> !HostSet.contains(expected, host.index()) || atRest(host, expected));
    }

    /** Whether no host of the pool is switched off or has left. */
    public boolean isComplete() {
        return meantToRun() == pool.configs().hosts();
    }

    /** Returns whether the hosts that should be running are enough to form a liveset, according to the manual. */
    public boolean hasEnoughHosts() {
        int left = HostSet.size(meantToRun());
        if (left == 0 || isComplete()) {
            return left > 0;
        }
        boolean isOnline = pool.hosts().stream().anyMatch(SimHost::isOnline);
        boolean isAnyAdmitted = (meantToRun() & pool.configs().admittedHosts()) != HostSet.EMPTY
                || pool.statefileSwap().wasRestored();
        // The first start of a pool needs all of its hosts.
        return isOnline
                || isAnyAdmitted
                        && pool.diskView().poolState() != PoolState.INIT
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

    /** Only its state directory can tell a host that the maintenance on a restored statefile has ended. */
    public boolean isInMaintenance(SimHost host) {
        return pool.changes().isInMaintenance(host)
                || pool.statefileSwap().wasRestored()
                        && host.wasReinstalled()
                        && pool.diskView().newestTable().intent().isInMaintenance(host.index());
    }

    /** Returns whether the pool needs a majority, but at most half of its hosts should be running. */
    public boolean lacksMajority() {
        return pool.configs().policy() == PoolConfig.Policy.MAJORITY
                && 2 * HostSet.size(meantToRun()) <= pool.configs().hostCount();
    }

    /**
     * Returns whether this host has excluded all hosts that should be running. They then cannot prove that it is not
     * surviving under rule 2.
     */
    public boolean isKeptOutBy(int host) {
        return HostSet.isSubset(meantToRun(), pool.diskView().keptOutBy(host));
    }

    private long meantToRun() {
        long hosts = 0;
        for (SimHost host : pool.hosts()) {
            boolean isOut = !host.isOnline() && isInMaintenance(host);
            hosts |= host.isMeantToRun() && !isOut ? HostSet.of(host.index()) : 0;
        }
        return hosts & pool.configs().hosts();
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
