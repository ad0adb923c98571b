package dev.liveset.io.probe;

import dev.liveset.LivesetException;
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

/** Chooses this machine's address for heartbeats. If none is obvious, a {@link LivesetException} lists the candidates. */
public final class LocalAddresses {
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

    private LocalAddresses() {}

    /** Returns the address for the heartbeats of a new pool. */
    public static InetAddress forNewPool() throws IOException {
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
                .orElseThrow(() -> new LivesetException(
                        LivesetException.Code.INVALID_CONFIG, "Choose the address for the heartbeats. " + list(links)));
    }

    /** Returns this machine's address on the network of another host. */
    public static InetAddress beside(InetAddress other) throws IOException {
        return beside(other, links());
    }

    static InetAddress beside(InetAddress other, List<Link> links) {
        return links.stream()
                .filter(link -> link.reaches(other))
                .map(Link::address)
                .findFirst()
                .orElseThrow(() -> new LivesetException(
                        LivesetException.Code.INVALID_CONFIG,
                        "This machine has no address on the network of " + other.getHostAddress()
                                + ". Choose one that the other hosts can reach. " + list(links)));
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
    private static List<Link> links() throws IOException {
        return NetworkInterface.networkInterfaces()
                .filter(device -> !device.getName().matches("(virbr|docker)[0-9]+"))
                .flatMap(device -> device.getInterfaceAddresses().stream()
                        .filter(LocalAddresses::isReachable)
                        .map(found -> new Link(device.getName(), found.getAddress(), found.getNetworkPrefixLength())))
                .toList();
    }

    private static boolean isReachable(InterfaceAddress found) {
        return !found.getAddress().isLoopbackAddress() && !found.getAddress().isLinkLocalAddress();
    }
}
