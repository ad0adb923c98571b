package dev.liveset.runtime.net;

import dev.liveset.runtime.threads.DaemonThreads;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

/**
 * Watches the carrier of the interfaces that have this host's heartbeat addresses, and of the physical links beneath
 * them. It has its own thread.
 */
public final class LinkMonitor implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 200;
    /** Finding the interface of an address costs more than reading its state, so it is done only once a second. */
    private static final int LOOKS_A_SEARCH = 5;

    private final List<InetSocketAddress> addresses;
    private final PhysicalLinks cables = new PhysicalLinks();
    private final Thread thread;
    /** The interface of each address; null for a loopback address, and for an address that no interface has. */
    private final NetworkInterface[] links;

    private int look;
    private volatile boolean up;
    private volatile boolean closed;

    public LinkMonitor(String host, List<InetSocketAddress> addresses) {
        this.addresses = addresses;
        links = new NetworkInterface[addresses.size()];
        up = anyUp();
        thread = DaemonThreads.start("liveset-link-" + host, this::watch);
    }

    /** Returns whether any interface had a carrier at the last check. An address that was removed has no carrier. */
    public boolean up() {
        return up;
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void watch() {
        while (!closed) {
            try {
                Thread.sleep(INTERVAL_MILLIS);
            } catch (InterruptedException e) {
                continue;
            }
            up = anyUp();
        }
    }

    private boolean anyUp() {
        boolean searches = look++ % LOOKS_A_SEARCH == 0;
        boolean any = false;
        for (int i = 0; i < links.length; i++) {
            any |= up(i, searches);
            if (any && !searches) {
                return true;
            }
        }
        return any;
    }

    private boolean up(int index, boolean searches) {
        InetSocketAddress address = addresses.get(index);
        if (address.getAddress().isAnyLocalAddress()) {
            return true; // A wildcard address has no particular link to watch.
        }
        try {
            if (searches) {
                links[index] = NetworkInterface.getByInetAddress(address.getAddress());
            }
            NetworkInterface link = links[index];
            // All of 127/8 belongs to the loopback interface, although it lists only one address.
            return link == null
                    ? address.getAddress().isLoopbackAddress()
                    : link.isUp() && cables.plugged(link.getName());
        } catch (SocketException e) {
            return false;
        }
    }
}
