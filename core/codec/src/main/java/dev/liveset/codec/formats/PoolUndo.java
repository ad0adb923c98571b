package dev.liveset.codec.formats;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.internal.Edition;
import dev.liveset.internal.PoolAddresses;
import dev.liveset.internal.PoolSteps;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Undoes the last configuration change of a pool whose hosts are all stopped; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>. This class writes the previous configuration to the
 * statefile's header under a new version number, and each host finds it there at its next start. Nothing else in the
 * statefile changes, and the statefile stays on its current disk.
 */
public final class PoolUndo {
    private PoolUndo() {}

    /**
     * Undoes the last change and returns the pool's new configuration. This method first watches the disk for running
     * hosts, as {@link StatefileWriters} does.
     *
     * @param vdi the pool's current statefile, as found by {@link PoolEditions#follow}
     * @param given the configuration that the hosts were originally given
     * @throws LivesetException if a host is writing to the disk or there is nothing to undo; nothing has been changed
     */
    public static PoolConfig takeBack(StatefileVdi vdi, PoolConfig given, PoolKeys keys) throws IOException {
        PoolConfig planned = plan(vdi, given, keys);
        StatefileWriters.requireNone(vdi, Duration.ofNanos(planned.timings().statefileTimeoutNanos()));
        return write(vdi, given, keys);
    }

    static PoolConfig write(StatefileVdi vdi, PoolConfig given, PoolKeys keys) throws IOException {
        PoolConfig restored = plan(vdi, given, keys);
        StatefileMove.writeForwardingAddress(vdi, restored, keys);
        // If the first call succeeded, the second only verifies it.
        if (!StatefileMove.writeForwardingAddress(vdi, restored, keys)) {
            throw new IOException("the disk does not show what was written to it");
        }
        return restored;
    }

    /** Returns the configuration that {@link #takeBack} would restore, without changing the disk. */
    public static PoolConfig plan(StatefileVdi vdi, PoolConfig given, PoolKeys keys) throws IOException {
        StatefileFormat.inspect(vdi, given, keys);
        PoolEditions found = PoolEditions.read(vdi, given, keys);
        PoolConfig last = found.newest(HostSet.EMPTY);
        long number = last.edition().number();
        if (number == 0) {
            throw invalid("The pool still has its original configuration; there is no change to undo.");
        }
        PoolConfig before = null;
        long holders = HostSet.EMPTY;
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            ConfigRecord word = found.word(host);
            if (word != null && word.held().edition().number() == number) {
                holders = HostSet.with(holders, host);
                before = word.before() == null ? before : word.before();
            }
        }
        if (holders == HostSet.EMPTY) {
            throw invalid(
                    "The last change has already been undone, or the statefile has moved to another disk; start the hosts.");
        }
        Edition atRest = new Edition(0, 0, 0, null, false, last.edition().statefile(), null);
        PoolConfig restored = (before == null ? reconstruct(last, given) : before).withEdition(atRest);
        check(last, restored, holders, before == null);
        return restored.withEdition(atRest.following(last, found.highestNumber() + 1));
    }

    private static void check(PoolConfig last, PoolConfig restored, long holders, boolean isReconstructed) {
        if (PoolSteps.between(last, restored).isEmpty()) {
            throw invalid(
                    isReconstructed
                            ? "The disk does not record the configuration before the last change, and the pool file has only the current one; write the addresses, timings and policy that you want to restore into that file."
                            : "The pool's last configuration change moved the statefile to another disk. That cannot be undone while the pool is stopped, because the old disk is out of date; start the hosts, and then move the statefile back.");
        }
        long reused = last.slotsWithOtherIds(restored) & restored.countedHosts();
        if (reused != HostSet.EMPTY) {
            throw invalid(
                    "The statefile data of the removed host "
                            + restored.host(HostSet.lowest(reused)).name()
                            + " was erased for another host, so the change cannot be undone; start the pool, and add the host again.");
        }
        long dropped = holders & last.countedHosts() & ~restored.countedHosts();
        if (dropped != HostSet.EMPTY) {
            String name = last.host(HostSet.lowest(dropped)).name();
            throw invalid(
                    "Host " + name
                            + " has run since it was added, and may have VMs, so adding it cannot be undone; start the pool, and then remove the host.");
        }
        if (isReconstructed && PoolAddresses.problem(restored) != null) {
            throw invalid(PoolAddresses.problem(restored) + " Correct that in the pool file.");
        }
    }

    /**
     * Older releases record only a hash of the previous configuration. The hash is enough to recognize an added host,
     * or the step at which a change stopped. Anything else reverts to the configuration that the hosts were given.
     */
    private static PoolConfig reconstruct(PoolConfig last, PoolConfig given) {
        Edition edition = last.edition();
        if (last.hostCount() > 1) {
            PoolConfig fewer = last.withHosts(last.hosts().subList(0, last.hostCount() - 1));
            if (isFormer(fewer, edition)) {
                return fewer;
            }
        }
        if (PoolAddresses.problem(last) != null) {
            return withoutWrongAddresses(withGivenHosts(last, given));
        }
        if (edition.others() != null && isFormer(last.withTimings(edition.others()), edition)) {
            return last.withTimings(edition.others());
        }
        for (PoolConfig.Policy policy : PoolConfig.Policy.values()) {
            if (edition.isUnderWay() && isFormer(last.withPolicy(policy), edition)) {
                return last.withPolicy(policy);
            }
        }
        return withGivenHosts(last, given).withTimings(given.timings()).withPolicy(given.policy());
    }

    private static boolean isFormer(PoolConfig candidate, Edition edition) {
        return ConfigDigest.whole(candidate.withEdition(new Edition(edition.after(), 0, 0, null))) == edition.former();
    }

    /** Keeps the additions and removals of hosts that were made since. */
    private static PoolConfig withGivenHosts(PoolConfig last, PoolConfig given) {
        return last.withHosts(last.hosts().stream()
                .map(host -> given.hosts().stream()
                        .filter(written -> written.id().equals(host.id()) && !host.isVacant())
                        .findFirst()
                        .orElse(host))
                .toList());
    }

    /** A host that is not in the pool file has no earlier address to return to, so its slot becomes vacant. */
    private static PoolConfig withoutWrongAddresses(PoolConfig pool) {
        for (int place = pool.hostCount() - 1; place >= 0 && PoolAddresses.problem(pool) != null; place--) {
            List<HostConfig> hosts = new ArrayList<>(pool.hosts());
            hosts.set(place, hosts.get(place).vacated());
            if (PoolAddresses.problem(pool.withHosts(hosts)) == null) {
                return pool.withHosts(hosts);
            }
        }
        return pool;
    }
}
