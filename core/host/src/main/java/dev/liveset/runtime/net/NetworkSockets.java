package dev.liveset.runtime.net;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The sockets of one network, all bound to this host's address and port. One shared socket sends everything and
 * receives from any host. A peer that sends heartbeats steadily also gets its own connected socket, which the kernel
 * prefers. This avoids garbage, because the JDK allocates an address object whenever a socket's sender changes.
 *
 * <p>The sender of a datagram is checked whichever socket receives it. A machine without a running agent answers each
 * heartbeat with an ICMP error. The kernel reports that error only on a connected socket, and the JDK throws it. The
 * first error therefore closes that peer's socket. The peer gets a new one once it is heard again, and the number of
 * heartbeats needed for that doubles each time.
 */
public final class NetworkSockets {
    private static final int SOCKET_BUFFER_BYTES = 1 << 20;
    private static final int FIRST_BEATS = 4;
    private static final int MOST_BEATS = 1024;
    private static final int NOBODY = -1;

    private final Selector selector;
    private final int self;
    private final InetSocketAddress[] addresses;
    private final int index;
    private final HeartbeatSocket[] connected;
    /** For each host, how many more heartbeats must arrive before it gets its own socket. */
    private final int[] missing;
    /** For each host, how many heartbeats were required last time. */
    private final int[] demanded;

    private int due = NOBODY;
    /** The shared socket; null until it is bound. */
    private volatile HeartbeatSocket open;

    /** @param addresses each host's address on this network; null for a vacant slot */
    public NetworkSockets(Selector selector, int index, InetSocketAddress[] addresses, int self) {
        this.index = index;
        this.selector = selector;
        this.self = self;
        this.addresses = addresses;
        connected = new HeartbeatSocket[addresses.length];
        missing = new int[addresses.length];
        demanded = new int[addresses.length];
        Arrays.fill(missing, FIRST_BEATS);
        Arrays.fill(demanded, FIRST_BEATS);
    }

    /** Binds the shared socket. Throws {@link LivesetException} if this host's address is unusable. */
    public void bind() throws IOException {
        HeartbeatSocket socket = new HeartbeatSocket(bindAlone(), this, HeartbeatSocket.EVERYBODY);
        socket.channel().register(selector, SelectionKey.OP_READ, socket);
        open = socket;
    }

    public boolean isBound() {
        return open != null;
    }

    /** Returns the position of this network in each host's list of addresses. */
    public int index() {
        return index;
    }

    /** Throws if the datagram cannot leave this machine. */
    public void send(int host, ByteBuffer datagram) throws IOException {
        if (addresses[host] != null && open != null) {
            open.channel().send(datagram, addresses[host]);
        }
    }

    /**
     * Returns a way for any thread to send to an address outside the pool. Each datagram gets a socket of its own. On
     * the shared socket, datagrams that wait for an unreachable neighbor would take the send buffer from the heartbeats.
     */
    public Consumer<ByteBuffer> pathTo(InetSocketAddress outsider) {
        return datagram -> {
            try (DatagramChannel channel = DatagramChannel.open()) {
                channel.bind(new InetSocketAddress(addresses[self].getAddress(), 0));
                channel.send(datagram, outsider);
            } catch (IOException e) {
                // The datagram is lost.
            }
        };
    }

    /** Handles a datagram from one of these sockets. {@code host} is its sender, or -1 if that is not in the pool. */
    public void onHeard(HeartbeatSocket socket, int host, InetSocketAddress sender) {
        if (!socket.isOpenToAll() || host < 0 || host == self || connected[host] != null) {
            return;
        }
        if (!sender.equals(addresses[host])) {
            return; // A host that sends from a different port stays on the shared socket.
        }
        missing[host] = Math.max(0, missing[host] - 1);
        if (missing[host] == 0) {
            due = host;
        }
    }

    /** Handles an error on a socket. A peer's own socket is closed. */
    public void onError(HeartbeatSocket socket) throws IOException {
        if (socket.isOpenToAll()) {
            return;
        }
        int host = socket.host();
        connected[host] = null;
        demanded[host] = Math.min(MOST_BEATS, 2 * demanded[host]);
        missing[host] = demanded[host];
        close(socket.channel());
        selector.selectNow(key -> {}); // Until this select, the closed socket would still receive datagrams.
    }

    /**
     * Called when a socket has been drained. If it is the shared socket, a host can now get its own socket without its
     * heartbeats being reordered.
     */
    public void onEmptied(HeartbeatSocket socket) {
        if (socket.isOpenToAll() && due != NOBODY) {
            connect(due);
            due = NOBODY;
        }
    }

    /** Gives a host its own socket. Any datagram that reaches the socket between bind and connect is lost. */
    private void connect(int host) {
        DatagramChannel channel = null;
        try {
            channel = DatagramChannel.open();
            prepare(channel);
            // Unlike SO_REUSEADDR, shared only with sockets of the same user.
            channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            channel.bind(addresses[self]);
            channel.connect(addresses[host]);
            HeartbeatSocket socket = new HeartbeatSocket(channel, this, host);
            channel.register(selector, SelectionKey.OP_READ, socket);
            connected[host] = socket;
        } catch (IOException | UnsupportedOperationException e) {
            missing[host] = MOST_BEATS; // The host stays on the shared socket. Retry much later.
            close(channel);
        }
    }

    /**
     * Binds the shared socket. Port sharing is enabled only afterwards, so this fails if another process has the port.
     */
    private DatagramChannel bindAlone() throws IOException {
        InetSocketAddress own = addresses[self];
        DatagramChannel channel = DatagramChannel.open();
        try {
            prepare(channel);
            channel.bind(own);
        } catch (IOException | UnsupportedAddressTypeException e) {
            channel.close();
            throw unusable(own, e);
        }
        if (channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
            channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        }
        return channel;
    }

    /** The error for an address of this host that cannot be bound. */
    public static LivesetException unusable(InetSocketAddress own, Exception cause) {
        return new LivesetException(
                Code.INVALID_CONFIG,
                "The heartbeat address " + own.getAddress().getHostAddress() + " port " + own.getPort()
                        + " cannot be used ("
                        + Objects.requireNonNullElse(cause.getMessage(), "this machine has no IPv6")
                        + "); give this host an address of its own and a free port. If all hosts have moved to"
                        + " other addresses, readdress the pool.",
                cause);
    }

    private static void prepare(DatagramChannel channel) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
    }

    private static void close(DatagramChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                // The socket is no longer read.
            }
        }
    }
}
