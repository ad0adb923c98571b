package dev.liveset.daemon.setup;

import dev.liveset.daemon.xen.XenHost;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Detects the name, hypervisor, memory and addresses of this machine. */
final class ThisMachine {
    private static final long GIB = 1024;

    /** An address of a network interface, and the length of its network's prefix. */
    record Link(String device, InetAddress address, int prefix) {
        boolean reaches(InetAddress other) {
            byte[] own = address.getAddress();
            byte[] theirs = other.getAddress();
            for (int bit = 0; bit < prefix && own.length == theirs.length; bit++) {
                if (((own[bit / 8] ^ theirs[bit / 8]) & 0x80 >> bit % 8) != 0) {
                    return false;
                }
            }
            return own.length == theirs.length;
        }
    }

    private ThisMachine() {}

    /** Returns the entries of a directory that may be missing. */
    static List<Path> files(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    static String name() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip().split("\\.", 2)[0];
    }

    static long memoryForVmsMib(Path root) throws IOException, InterruptedException {
        XenHost xen = XenHost.find(root).orElse(null);
        if (xen != null) {
            return xen.hasFixedDom0() ? xen.guestMemoryMib() : memoryForVmsMib(xen.totalMemoryMib());
        }
        String total = Files.readAllLines(root.resolve("proc/meminfo")).get(0).replaceAll("[^0-9]", "");
        return memoryForVmsMib(Long.parseLong(total) / GIB);
    }

    /** Sets the entries that depend on the hypervisor. */
    static void setHypervisor(Settings settings, Path root) {
        XenHost.find(root).ifPresent(xen -> settings.set("libvirt", XenHost.LIBVIRT));
        settings.set("move-to", settings.moveBySsh());
    }

    /** The host keeps a sixteenth of its memory and at least 2 GiB, but never more than half. */
    static long memoryForVmsMib(long totalMib) {
        return totalMib - Math.min(totalMib / 2, Math.max(2 * GIB, totalMib / 16));
    }

    /** Returns the address for the heartbeats of a new pool. */
    static InetAddress address() throws IOException {
        String routed = Files.readAllLines(Path.of("/proc/net/route")).stream()
                .map(line -> line.split("\\s+", -1))
                .filter(words -> words.length > 1 && words[1].equals("00000000"))
                .map(words -> words[0])
                .findFirst()
                .orElse("");
        return choose(links(), named(), routed);
    }

    /** Prefers the address of the machine's name, and then that of the default route. IPv4 comes before IPv6. */
    static InetAddress choose(List<Link> links, List<InetAddress> named, String routed) {
        List<Link> ipv4 = links.stream()
                .filter(link -> link.address() instanceof Inet4Address)
                .toList();
        List<Link> usable = ipv4.isEmpty() ? links : ipv4;
        return usable.stream()
                .filter(link -> named.contains(link.address()))
                .findFirst()
                .or(() -> usable.stream()
                        .filter(link -> link.device().equals(routed))
                        .findFirst())
                .or(() -> usable.size() == 1 ? Optional.of(usable.get(0)) : Optional.empty())
                .map(Link::address)
                .orElseThrow(
                        () -> Settings.invalid("Choose the address for the heartbeats with --address. " + list(links)));
    }

    /** Returns this machine's address on the network of another host. */
    static InetAddress addressBeside(InetAddress other, List<Link> links) {
        return links.stream()
                .filter(link -> link.reaches(other))
                .map(Link::address)
                .findFirst()
                .orElseThrow(
                        () -> Settings.invalid("This machine has no address on the network of " + other.getHostAddress()
                                + ". Choose one that the other hosts can reach with --address. " + list(links)));
    }

    private static String list(List<Link> links) {
        return links.isEmpty()
                ? "No network is up."
                : links.stream()
                        .map(link -> link.address().getHostAddress())
                        .collect(Collectors.joining(", ", "This machine has ", "."));
    }

    private static List<InetAddress> named() {
        try {
            return List.of(InetAddress.getAllByName(InetAddress.getLocalHost().getHostName()));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** The bridges of libvirt and Docker have the same address on every host, so they are left out. */
    static List<Link> links() throws IOException {
        return NetworkInterface.networkInterfaces()
                .filter(device -> !device.getName().matches("(virbr|docker)[0-9]+"))
                .flatMap(device -> device.getInterfaceAddresses().stream()
                        .filter(ThisMachine::isReachable)
                        .map(found -> new Link(device.getName(), found.getAddress(), found.getNetworkPrefixLength())))
                .toList();
    }

    private static boolean isReachable(InterfaceAddress found) {
        return !found.getAddress().isLoopbackAddress() && !found.getAddress().isLinkLocalAddress();
    }
}
