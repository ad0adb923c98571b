package dev.liveset.io.storage;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/** Finds the network cards behind addresses, through bridges, VLANs and bonds. */
record NetworkLinks(Path classes) {
    private static final String LOWER = "lower_";

    /** Returns the cards of a local address. */
    Set<String> of(InetAddress local) throws IOException {
        NetworkInterface device = NetworkInterface.getByInetAddress(local);
        return device == null ? Set.of() : cards(device.getName().split(":", 2)[0]);
    }

    /** Returns the cards that lead to a server. Connecting a UDP socket chooses a route and sends nothing. */
    Set<String> towards(String server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(server, 1));
            return of(socket.getLocalAddress());
        } catch (SocketException e) {
            return Set.of(); // Its name is unknown, or it has no route.
        }
    }

    private Set<String> cards(String device) throws IOException {
        Set<String> cards = new TreeSet<>();
        for (Path entry : Sysfs.list(classes.resolve("net").resolve(device))) {
            String name = entry.getFileName().toString();
            if (name.equals("device")) {
                cards.add(device);
            } else if (name.startsWith(LOWER)) {
                cards.addAll(cards(name.substring(LOWER.length())));
            }
        }
        return cards;
    }
}
