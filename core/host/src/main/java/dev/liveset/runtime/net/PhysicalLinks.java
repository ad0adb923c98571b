package dev.liveset.runtime.net;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the physical links beneath a network interface in {@code /sys/class/net}. A bridge has a carrier as long as any
 * port has one, and that port may belong to a VM, so the bridge's carrier proves nothing. There may also be a bond or
 * VLAN between the bridge and the physical link.
 */
public final class PhysicalLinks {
    private static final int NO_ARP = 0x80;

    private final Path interfaces;

    PhysicalLinks() {
        this(Path.of("/sys/class/net"));
    }

    public PhysicalLinks(Path interfaces) {
        this.interfaces = interfaces;
    }

    /**
     * Returns whether any physical link beneath this interface is plugged in. Returns true for an interface with none
     * beneath it, because its own carrier is then reliable.
     */
    boolean plugged(String name) {
        Set<String> lowest = new HashSet<>();
        collect(name, lowest, new HashSet<>());
        if (lowest.remove(name)) {
            return true;
        }
        lowest.removeIf(this::leadsToAVm);
        List<String> cards = lowest.stream().filter(this::isDevice).toList();
        // Without network cards, as in a container, a virtual link leads outside.
        return (cards.isEmpty() ? lowest : cards).stream().anyMatch(this::hasCarrier);
    }

    /**
     * Returns the ways from an interface out of this host. Each lists the interfaces down to a physical link, and works
     * if they all have a carrier. A bridge that only joins guests has none.
     */
    public List<List<String>> waysOut(String name) {
        List<List<String>> ways = new ArrayList<>();
        follow(List.of(name), ways);
        List<List<String>> cabled =
                ways.stream().filter(way -> isDevice(way.get(way.size() - 1))).toList();
        return cabled.isEmpty() ? ways : cabled;
    }

    /** Whether one of these {@link #waysOut} works now. */
    public boolean works(List<List<String>> ways) {
        return ways.stream().anyMatch(way -> way.stream().allMatch(this::hasCarrier));
    }

    private void follow(List<String> way, List<List<String>> ways) {
        String last = way.get(way.size() - 1);
        if (leadsToAVm(last)) {
            return;
        }
        List<String> below = below(last);
        if (below.isEmpty() && isLink(last)) {
            ways.add(way);
        }
        for (String lower : below) {
            if (!way.contains(lower)) {
                follow(Stream.concat(way.stream(), Stream.of(lower)).toList(), ways);
            }
        }
    }

    /** False for an interface that is gone, for a bridge, and for a dummy, which is known by its lack of ARP. */
    private boolean isLink(String name) {
        Path link = interfaces.resolve(name);
        try {
            int flags = Integer.decode(Files.readString(link.resolve("flags")).strip());
            return !Files.exists(link.resolve("bridge")) && (isDevice(name) || (flags & NO_ARP) == 0);
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    private void collect(String name, Set<String> lowest, Set<String> seen) {
        if (!seen.add(name)) {
            return;
        }
        List<String> below = below(name);
        below.forEach(lower -> collect(lower, lowest, seen));
        if (below.isEmpty()) {
            lowest.add(name);
        }
    }

    private List<String> below(String name) {
        List<String> below = new ArrayList<>();
        try (DirectoryStream<Path> links = Files.newDirectoryStream(interfaces.resolve(name), "lower_*")) {
            for (Path link : links) {
                below.add(link.getFileName().toString().substring("lower_".length()));
            }
        } catch (IOException e) {
            // The interface is gone, or this system has no such directory.
        }
        return below;
    }

    /** Returns whether this is the tap device of an emulated VM or the backend of a Xen VM. */
    private boolean leadsToAVm(String name) {
        Path card = interfaces.resolve(name);
        try {
            return Files.exists(card.resolve("tun_flags"))
                    || isDevice(name)
                            && card.resolve("device/subsystem").toRealPath().endsWith("xen-backend");
        } catch (IOException e) {
            return false;
        }
    }

    private boolean isDevice(String name) {
        return Files.exists(interfaces.resolve(name).resolve("device"));
    }

    /** The carrier of an interface that is down cannot be read, and counts as absent. */
    private boolean hasCarrier(String name) {
        try {
            return Files.readString(interfaces.resolve(name).resolve("carrier"))
                    .strip()
                    .equals("1");
        } catch (IOException e) {
            return false;
        }
    }
}
