package dev.liveset.sim.world;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.internal.Edition;
import java.util.Arrays;

/** Records the configurations that the members give their agents, so that the checkers can follow the pool. */
public final class RunningConfigs {
    private final SimPool pool;
    private final PoolConfig first;
    private final PoolConfig[] running = new PoolConfig[HostSet.MAX_HOSTS];
    /** The newest edition with which an agent has started. */
    private PoolConfig newest;

    /** The hosts that the newest edition adds, until an agent of any other host has started with it. */
    private long newcomers;

    private PoolConfig lastGiven;

    /** @param later the hosts that are not in the pool yet, which are the last ones in the list */
    RunningConfigs(SimPool pool, long later) {
        this.pool = pool;
        PoolConfig all = pool.config();
        first = later == 0 ? all : all.withHosts(all.hosts().subList(0, all.hostCount() - HostSet.size(later)));
        newest = first;
        Arrays.fill(running, first);
    }

    /** @param isAgreed whether the agent takes over from one that has ended for this configuration */
    void onStart(SimHost host, PoolConfig config, boolean isAgreed) {
        // A misconfigured host does not change the pool.
        PoolConfig given = config.edition().number() == 0 ? first : config;
        running[host.index()] = given;
        lastGiven = given;
        // Late writes can erase an edition while its hosts are down. The pool then uses lower numbers again.
        if (given != first && (isAgreed || given.edition().number() >= number())) {
            if (newest.slotsWithOtherIds(given) != HostSet.EMPTY) {
                pool.tally().count("slots that passed to another host");
            }
            newcomers = isAgreed ? HostSet.EMPTY : newcomersAfter(host, given);
            newest = given;
            pool.diskView().follow(statefile().disk());
        }
        if (changes()) {
            pool.diskView().expectHostsOf(pool.statefileSwap().wasRestored() ? given : newest);
        }
    }

    private long newcomersAfter(SimHost host, PoolConfig given) {
        long added = given.countedHosts() & ~newest.countedHosts();
        long unconfirmed = newcomers | added;
        return HostSet.contains(unconfirmed, host.index()) ? unconfirmed : HostSet.EMPTY;
    }

    private boolean changes() {
        return newest != first;
    }

    /** The disk of the newest edition. */
    StatefilePlace statefile() {
        return newest.edition().statefile();
    }

    /** The configuration for which the statefile is formatted. */
    PoolConfig first() {
        return first;
    }

    /** Returns a configuration with every host that will ever be in the pool, for reading the whole disk. */
    PoolConfig whole() {
        return first.hostCount() == pool.config().hostCount()
                ? pool.config()
                : pool.config().withEdition(new Edition(1, 0, 0, null));
    }

    /** The hosts that the pool has now, as a host set. */
    public long hosts() {
        return inForce().countedHosts();
    }

    /**
     * The hosts of the newest edition. A machine that cannot read the statefile may believe in an older list. A new host
     * may start with an edition that the pool then drops, because no member can switch to it.
     */
    public long admittedHosts() {
        if (newcomers == HostSet.EMPTY) {
            return newest.countedHosts();
        }
        PoolConfig recorded = pool.diskView().newestEdition(first, pool.keys().current());
        boolean isDropped = recorded.edition().number() < number();
        return isDropped ? newest.countedHosts() & ~newcomers : newest.countedHosts();
    }

    /** How many hosts the pool has now. */
    public int hostCount() {
        return HostSet.size(hosts());
    }

    /** The number of the newest edition with which an agent has started. */
    public long number() {
        return newest.edition().number();
    }

    /** Returns the pool's current policy. */
    public PoolConfig.Policy policy() {
        return inForce().policy();
    }

    /**
     * Returns the newest configuration of any online host, or else the one that a starting host has last found. That is
     * not the newest one after a restore, or if no host could switch and the change was dropped.
     */
    private PoolConfig inForce() {
        PoolConfig found = null;
        for (SimHost host : pool.hosts()) {
            PoolConfig config = running[host.index()];
            if (changes()
                    && host.isOnline()
                    && (found == null
                            || config.edition().number() > found.edition().number())) {
                found = config;
            }
        }
        return found != null ? found : changes() && lastGiven != null ? lastGiven : newest;
    }

    /**
     * Follows the disk that the last agent was given. A pool whose hosts are all down may revert a move that had
     * started.
     */
    void followLastStart() {
        if (changes() && lastGiven != null) {
            pool.diskView().follow(lastGiven.edition().statefile().disk());
        }
    }

    /** Makes the disk view expect the hosts that are online. Late writes may have undone the newest edition. */
    public void followOnlineHosts() {
        if (changes()) {
            pool.diskView().expectHostsOf(inForce());
        }
    }

    /**
     * Returns whether the pool still has its first policy. The allowed losses for each fault are known only for that
     * one.
     */
    public boolean keepsFirstPolicy() {
        return !newest.edition().diskOnly() && newest.policy() == first.policy();
    }
}
