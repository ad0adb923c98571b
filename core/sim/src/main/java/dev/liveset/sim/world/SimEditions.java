package dev.liveset.sim.world;

import dev.liveset.Edition;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.PoolSteps;
import dev.liveset.StatefilePlace;
import dev.liveset.Timings;
import dev.liveset.codec.PoolEditions;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.NewDiskNote;
import dev.liveset.runtime.Successor;
import dev.liveset.sim.parts.SimRandom;
import dev.liveset.sim.parts.SimVdi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the configurations of a pool that changes while it runs (EDITIONS.md), and plays the operator who changes it.
 * The operator asks one host after another for the next step, until every host runs the wanted configuration.
 */
public final class SimEditions {
    private static final long ASK_AGAIN_NANOS = 1_000_000_000L;
    private static final long PATIENCE_NANOS = 4_000_000_000L;
    /** How long the operator waits for a host to leave before giving up its removal. */
    private static final long REMOVAL_NANOS = 30_000_000_000L;
    /** The time from an agent's end to the start of the next one in the same process. */
    private static final long SWITCH_NANOS = 100_000_000L;

    private final SimPool pool;
    private final PoolConfig first;
    private final PoolConfig[] running = new PoolConfig[HostSet.MAX_HOSTS];
    private final PoolConfig[] next = new PoolConfig[HostSet.MAX_HOSTS];
    /** The host that the operator wants in each slot, unless it is to be vacant. */
    private final List<HostConfig> owners;
    /** Until when each host starts with the configuration that it last ran. */
    private final long[] keepsNanos = new long[HostSet.MAX_HOSTS];

    /** Caches which configurations are the wanted one, because the checkers ask all the time. */
    private final IdentityHashMap<PoolConfig, Boolean> isWanted = new IdentityHashMap<>();

    private final SimRandom ids;
    private PoolConfig wanted;
    private long removed;
    private long removalNanos;
    private PoolKeys formattedWith;
    private boolean asks;
    private boolean hasLostDisk;
    /** Whether a request to replace a lost statefile waits for its answer. */
    private boolean replaces;

    /** The configuration with which the last lost statefile was replaced; null if none was. */
    private PoolConfig replaced;
    /** The disk that it replaced; null if there is none. */
    private ReplacedDisk replacedDisk;
    /** The configuration in the hosts' files. */
    private PoolConfig inFiles;

    private int asked;

    /** The newest edition with which an agent has started. */
    private PoolConfig newest;

    private PoolConfig lastGiven;

    /**
     * @param later the hosts that are not in the pool yet, which are the last ones in the list
     */
    SimEditions(SimPool pool, long later, SimRandom ids) {
        this.ids = ids;
        this.pool = pool;
        PoolConfig all = pool.config();
        List<HostConfig> hosts = new ArrayList<>(all.hosts().subList(0, all.hostCount() - HostSet.size(later)));
        first = later == 0 ? all : all.withHosts(hosts);
        owners = new ArrayList<>(all.hosts());
        wanted = first;
        newest = first;
        inFiles = first;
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

    private boolean changes() {
        return wanted != first;
    }

    /** Returns the configuration for an agent that starts on this host now. */
    PoolConfig of(SimHost host) {
        int index = host.index();
        if (pool.queue().now() < keepsNanos[index] && running[index] != null) {
            return running[index];
        }
        PoolConfig given = next[index] == null ? newest(host) : successor(host, next[index]);
        // Late writes can erase an edition while its hosts are down. The pool then uses lower numbers again.
        boolean isAgreed = given == next[index];
        next[index] = null;
        running[index] = given;
        lastGiven = given;
        if (replacedDisk != null) {
            replacedDisk.onStart(host, given);
        }
        if (changes()
                && (isAgreed || given.edition().number() >= newest.edition().number())) {
            if (newest.slotsWithOtherIds(given) != HostSet.EMPTY) {
                pool.tally().count("slots that passed to another host");
            }
            newest = given;
            pool.diskView().follow(given.edition().statefile().disk());
        }
        if (changes()) {
            pool.diskView().expectHostsOf(pool.statefileSwap().wasRestored() ? given : newest);
        }
        return given;
    }

    /** Returns the id that the machine has in this configuration. It stands for every host that has had its slot. */
    HostId idOf(SimHost host, PoolConfig config) {
        int index = host.index();
        return changes() && index < config.hostCount()
                ? config.idOf(index)
                : owners.get(index).id();
    }

    /** Makes the host ignore newer configurations for this long. */
    public void keepConfig(int host, long nanos) {
        keepsNanos[host] = pool.queue().now() + nanos;
    }

    private PoolConfig successor(SimHost host, PoolConfig agreed) {
        return Successor.build(agreed, running[host.index()], config -> {
            if (config == agreed) {
                host.givenConfig().buildNext();
            }
            return config;
        });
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

    private PoolConfig newest(SimHost host) {
        if (!changes()) {
            return first == pool.config() ? host.givenConfig().config() : first;
        }
        return hasLostDisk
                ? NewDiskNote.follow(inFiles, host.files(), this::newestOn)
                : PoolEditions.follow(first, this::newestOn);
    }

    private PoolConfig newestOn(String name) {
        if (pool.disk().isLost(name)) {
            return null;
        }
        long living = 0;
        PoolConfig written = first;
        for (SimHost other : pool.hosts()) {
            Edition edition = other.config().edition();
            boolean isThere = edition.statefile().disk().equals(name)
                    || edition.mirror() != null && edition.mirror().disk().equals(name);
            // A starting host has not written yet, or has written a section that does not count.
            boolean writes = HostSet.contains(other.published().liveset, other.index());
            if (isThere && writes) {
                living = HostSet.with(living, other.index());
                written = edition.number() > written.edition().number() ? other.config() : written;
            }
        }
        PoolEditions editions = read(name);
        PoolConfig found = editions.newest(living);
        // If the sections differ, a Member reads them again after the running hosts have replaced any late write.
        boolean isLate = !editions.areSame()
                && written.edition().number() > found.edition().number();
        return editions.unlessMoved(
                isLate ? written : found,
                other -> pool.disk().isLost(other) ? null : read(other).newest(0));
    }

    private PoolEditions read(String name) {
        SimVdi vdi = new SimVdi(pool.disk());
        vdi.begin(-1);
        try {
            return PoolEditions.read(vdi.open(name), first, PoolKeys.none());
        } catch (IOException e) {
            throw new IllegalStateException("a simulated disk that works cannot fail", e);
        }
    }

    /** Restarts the host with this configuration, after its agent has ended for the change. */
    void goOn(SimHost host, PoolConfig with) {
        pool.tally().count("agents that took on a change of the pool");
        next[host.index()] = with;
        pool.queue().after(0, () -> host.restartAgent(SWITCH_NANOS));
    }

    /** The next configuration is only in the memory of the host's process. */
    void hostDies(SimHost host) {
        next[host.index()] = null;
    }

    void onReinstall(SimHost host) {
        if (replacedDisk != null) {
            replacedDisk.onReinstall(host);
        }
    }

    /** Requests that this host be added to the pool. */
    public void add(int host) {
        List<HostConfig> hosts = new ArrayList<>(wanted.hosts());
        if (host < hosts.size()) {
            hosts.set(host, owners.get(host));
        } else {
            hosts.add(owners.get(hosts.size()));
        }
        want(wanted.withSlots(hosts));
    }

    /** Requests that a host with a new random id be added in this slot, unless the slot is wanted for its host. */
    public void admit(int host) {
        if (!HostSet.contains(wanted.countedHosts(), host)) {
            HostId id = HostId.parse(new UUID(ids.next(), ids.next()).toString());
            owners.set(host, new HostConfig(id, owners.get(host).name(), List.of()));
            add(host);
        }
    }

    /** Requests that this host be removed permanently. */
    public void remove(int host) {
        if (HostSet.contains(wanted.countedHosts(), host) && HostSet.size(wanted.countedHosts()) > 1) {
            removed = HostSet.with(removed, host);
            removalNanos = pool.queue().now();
            want(wanted.withoutHost(wanted.idOf(host)));
        }
    }

    /** The hosts whose removal the operator has ever asked for. */
    public long removed() {
        return removed;
    }

    /** Requests these timings. */
    public void take(Timings timings) {
        want(wanted.withTimings(timings));
    }

    /** Requests the other policy. */
    public void switchPolicy() {
        want(wanted.withPolicy(GivenConfig.other(wanted.policy())));
    }

    /** The storage takes a snapshot of the disk that the pool reads. */
    public void snapshotStatefile() {
        pool.statefileSwap().snapshot(newest.edition().statefile(), pool.config());
        pool.departures().snapshotTaken();
    }

    /** Restores the disk from its snapshot, unless the pool has since moved to another disk. */
    public void restoreStatefile() {
        if (pool.statefileSwap().restore(newest.edition().statefile())) {
            pool.departures().snapshotRestored();
        }
    }

    /** Fails the pool's disk for this duration, during which the operator replaces it. */
    public void loseStatefile(long nanos) {
        String name = newest.edition().statefile().disk();
        hasLostDisk = true;
        pool.disk().lose(name, 1);
        pool.queue().after(nanos, () -> pool.disk().lose(name, -1));
        want(wanted.withStatefile(StatefilePlace.GIVEN)); // Any disk will do.
    }

    private void replace(SimHost host, PoolConfig now) {
        if (replaces || !(host.process() instanceof AgentProcess agent)) {
            return;
        }
        replaces = true;
        StatefilePlace place =
                format(Math.max(SimPool.MAX_VMS, now.edition().statefile().maxVms()));
        CompletableFuture<CommandResult> answer = agent.replaceStatefile(now.withStatefile(place), PATIENCE_NANOS);
        var unused = answer.thenAccept(result -> {
            pool.log().add(host.index(), () -> result.status() + ": replace the statefile " + result.sentence());
            pool.tally().count("replacements of the statefile " + result.status());
            if (result.status() == CommandResult.Status.DONE) {
                pool.diskView().follow(place.disk());
                replaced = now.withStatefile(place);
                replacedDisk = new ReplacedDisk(pool, now.edition().statefile().disk());
            }
        });
        awaitReplacement(host, agent, answer);
    }

    /** Records the replacement of a lost statefile in the hosts' files. Hosts that were out of the pool need this. */
    public void nameNewDiskInFiles() {
        inFiles = replaced == null ? inFiles : replaced;
    }

    /** A process that dies gives no answer. */
    private void awaitReplacement(SimHost host, AgentProcess agent, CompletableFuture<CommandResult> answer) {
        pool.queue().after(ASK_AGAIN_NANOS, () -> {
            replaces = !answer.isDone() && host.process() == agent;
            if (replaces) {
                awaitReplacement(host, agent, answer);
            }
        });
    }

    /** Requests a move of the statefile to a new disk with room for this many more VMs. */
    public void moveStatefile(int moreVms) {
        int room = Math.max(
                newest.edition().statefile().maxVms(),
                wanted.edition().statefile().maxVms());
        want(wanted.withStatefile(format(Math.max(SimPool.MAX_VMS, room) + moreVms)));
    }

    /** Formats a new disk with room for this many VMs. */
    public StatefilePlace format(int room) {
        String name = Long.toString(pool.disk().grow(StatefileFormat.sizeBytes(pool.config(), room)));
        SimVdi vdi = new SimVdi(pool.disk());
        formattedWith = pool.keys().current();
        try {
            StatefileFormat.format(vdi.open(name), pool.config(), room, formattedWith);
        } catch (IOException e) {
            throw new IllegalStateException("a simulated disk that works cannot fail", e);
        }
        vdi.collected().forEach(write -> write.land(pool.disk()));
        return new StatefilePlace(name, room);
    }

    /** Ensures that the pool ends up with every host. */
    public void complete() {
        if (changes()) {
            want(wanted.withSlots(owners));
        }
    }

    private void want(PoolConfig config) {
        wanted = config;
        isWanted.clear();
        if (!asks) {
            asks = true;
            ask();
        }
    }

    /** Keeps running even when everything is done, because an earlier request may still take effect. */
    private void ask() {
        if (replacedDisk != null) {
            replacedDisk.onTimePassed(ASK_AGAIN_NANOS);
        }
        SimHost host = pool.host(asked++ % pool.hosts().size());
        PoolConfig now = running[host.index()];
        if (host.isOnline() && pool.disk().isLost(now.edition().statefile().disk())) {
            replace(host, now);
        } else if (host.isOnline() && !isWanted(now)) {
            dropRefusedWishes(now);
            PoolSteps.between(now, nextGoal(now)).stream()
                    .findFirst()
                    .ifPresent(step -> host.process().change(step, patienceNanos(now)));
        }
        pool.queue().after(ASK_AGAIN_NANOS, this::ask);
    }

    /** A host must be removed before its slot can pass to another. */
    private PoolConfig nextGoal(PoolConfig now) {
        long replacedHosts = now.countedHosts() & now.slotsWithOtherIds(wanted);
        return replacedHosts == HostSet.EMPTY ? wanted : now.withoutHost(now.idOf(HostSet.lowest(replacedHosts)));
    }

    /** Agreement takes several statefile cycles, which last seconds with slow timings. */
    private static long patienceNanos(PoolConfig now) {
        return Math.max(PATIENCE_NANOS, 8 * now.timings().statefileIntervalNanos());
    }

    /**
     * Handles requests that the pool rightly refuses. If a host to be removed stays online, the operator keeps it. If
     * the new disk was formatted with a key that has since been dropped, or for fewer VMs than the pool now has room
     * for, the operator formats it again, as {@code ha disk} does each time.
     */
    private void dropRefusedWishes(PoolConfig now) {
        long leaving = now.countedHosts() & (~wanted.countedHosts() | now.slotsWithOtherIds(wanted));
        for (long rest = leaving; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (pool.host(host).isOnline()
                    && pool.queue().now() - removalNanos > REMOVAL_NANOS
                    && host < wanted.hostCount()) {
                owners.set(host, now.host(host));
                add(host);
            }
        }
        boolean isMoveDue = now.edition().mirror() == null
                && !wanted.edition().statefile().equals(StatefilePlace.GIVEN)
                && !now.edition().statefile().equals(wanted.edition().statefile());
        boolean isTooSmall = wanted.edition().statefile().maxVms()
                < now.edition().statefile().maxVms();
        if (isMoveDue && (isTooSmall || formattedWith != pool.keys().current())) {
            moveStatefile(0);
        }
    }

    /** Returns whether at least one host is running, and all running hosts have the wanted configuration. */
    public boolean isDone() {
        boolean any = false;
        for (SimHost host : pool.hosts()) {
            if (host.isOnline() && !isWanted(running[host.index()])) {
                return false;
            }
            any |= host.isOnline();
        }
        return any || !changes();
    }

    /**
     * Returns whether the pool still has its first policy. The allowed losses for each fault are known only for that
     * one.
     */
    public boolean keepsFirstPolicy() {
        return !newest.edition().diskOnly() && newest.policy() == first.policy();
    }

    private boolean isWanted(PoolConfig config) {
        return isWanted.computeIfAbsent(
                config, unused -> PoolSteps.between(config, wanted).isEmpty());
    }
}
