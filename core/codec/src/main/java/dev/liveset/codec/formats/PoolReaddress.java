package dev.liveset.codec.formats;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Gives a stopped pool new heartbeat addresses, with one write to the statefile's header. The new edition differs in
 * nothing else. EDITIONS, "New addresses for a stopped pool", explains why that is safe.
 */
public final class PoolReaddress {
    private final StatefileVdi disk;
    private final PoolConfig given;
    private final PoolKeys keys;
    private final PoolEditions before;
    private final PoolConfig current;
    private final PoolConfig next;

    /**
     * Plans the change, and writes nothing.
     *
     * @param given the configuration that the hosts were originally given
     * @param addresses by the hosts' names; the port 0 stands for the one that the host has
     */
    public PoolReaddress(
            StatefileVdi disk, PoolConfig given, PoolKeys keys, Map<String, List<InetSocketAddress>> addresses)
            throws IOException {
        this.disk = disk;
        this.given = given;
        this.keys = keys;
        if (given.mode() != PoolConfig.Mode.STRICT) {
            throw invalid("A pool that includes XenServer's daemon has its addresses only in its files; edit those.");
        }
        // The file of a host that was added later lists more hosts than the disk was formatted for.
        boolean hasSections = disk.sizeBytes() >= Geometry.AREA;
        PoolConfig newest = hasSections ? PoolEditions.read(disk, given, keys).newest(HostSet.EMPTY) : given;
        StatefileFormat.inspect(disk, newest, keys);
        if (StatefileDump.needsOtherKeys(disk, keys)) {
            throw invalid("The statefile is signed with another key; give the key that the hosts use.");
        }
        before = PoolEditions.read(disk, given, keys);
        current = before.newest(HostSet.EMPTY);
        PoolConfig moved = withAddresses(current, addresses);
        // The first edition is in each host's own file, so the other hosts may still have other addresses.
        boolean isStored = current.edition().number() > 0 && moved.hosts().equals(current.hosts());
        next = isStored ? current : moved.withEdition(current.edition().following(current, before.highestNumber() + 1));
        ConfigRecordCodec.requireRoom(next, next);
    }

    public PoolConfig current() {
        return current;
    }

    public PoolConfig next() {
        return next;
    }

    private static PoolConfig withAddresses(PoolConfig pool, Map<String, List<InetSocketAddress>> addresses) {
        List<String> names = pool.hosts().stream()
                .filter(host -> !host.isVacant())
                .map(HostConfig::name)
                .toList();
        for (String name : addresses.keySet()) {
            if (!names.contains(name)) {
                throw invalid("The pool has no host '" + name + "'; its hosts are " + String.join(", ", names) + ".");
            }
        }
        List<HostConfig> hosts = new ArrayList<>();
        for (HostConfig host : pool.hosts()) {
            List<InetSocketAddress> wanted = addresses.get(host.name());
            hosts.add(wanted == null ? host : new HostConfig(host.id(), host.name(), withPorts(wanted, host)));
        }
        return pool.withSlots(hosts);
    }

    private static List<InetSocketAddress> withPorts(List<InetSocketAddress> wanted, HostConfig host) {
        if (wanted.isEmpty() || wanted.stream().anyMatch(InetSocketAddress::isUnresolved)) {
            throw invalid("Give host " + host.name() + " an IP address on each network.");
        }
        List<InetSocketAddress> former = host.addresses();
        List<InetSocketAddress> complete = new ArrayList<>();
        for (InetSocketAddress address : wanted) {
            int port = address.getPort();
            if (port == 0 && !former.isEmpty()) {
                port = former.get(Math.min(complete.size(), former.size() - 1)).getPort();
            }
            complete.add(new InetSocketAddress(address.getAddress(), port));
        }
        return complete;
    }

    /** Watches the statefile for as long as an armed host could live without a write, and throws if a host writes. */
    public void requireNoWriters() throws IOException {
        requireNoWriters(TimeUnit.MILLISECONDS::sleep);
    }

    void requireNoWriters(StatefileWriters.Pause pause) throws IOException {
        StatefileWriters.requireNone(disk, Duration.ofNanos(current.timings().statefileTimeoutNanos()), pause);
    }

    /** Stores the new edition, unless the statefile has changed since the plan. */
    public void write() throws IOException {
        PoolEditions now = PoolEditions.read(disk, given, keys);
        if (now.movedSince(before) != HostSet.EMPTY || !isSame(now.newest(HostSet.EMPTY), current)) {
            throw invalid("A host has started meanwhile, or another command has changed the pool. Nothing was changed;"
                    + " stop all hosts, and try again.");
        } else if (isSame(next, current)) {
            return;
        }
        boolean unused = StatefileMove.writeForwardingAddress(disk, next, keys);
        PoolConfig stored = PoolEditions.forwardingAddress(disk, given, keys);
        if (stored == null || !isSame(stored, next)) {
            throw new IOException("the disk does not show what was written to it");
        }
        requireNoLateStart(PoolEditions.read(disk, given, keys));
    }

    /** A host reads the header until it has joined. One that has missed the new edition has therefore written before. */
    private void requireNoLateStart(PoolEditions after) {
        for (long rest = after.movedSince(before); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            ConfigRecord word = after.word(host);
            if (word == null || word.running() < next.edition().number()) {
                String name = host < next.hostCount() ? next.host(host).name() : "number " + (host + 1);
                throw invalid("The new addresses are stored, but host " + name + " has started with the old ones"
                        + " meanwhile. Stop it now, and start it again; until then, no other host can join.");
            }
        }
    }

    private static boolean isSame(PoolConfig one, PoolConfig other) {
        return one.edition().number() == other.edition().number() && one.hosts().equals(other.hosts());
    }
}
