package dev.liveset.runtime;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.runtime.net.HeartbeatAddresses;
import dev.liveset.runtime.net.HeartbeatSocket;
import dev.liveset.runtime.net.LinkMonitor;
import dev.liveset.runtime.net.NetworkSockets;
import dev.liveset.runtime.net.SendFailures;
import dev.liveset.runtime.net.SourceMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives heartbeats as unicast UDP datagrams. Each host uses
 * {@linkplain HostConfig#addresses() one address and port} per network, for both sending and receiving. A datagram from
 * an address that belongs to no configured host is still delivered, with -1 in place of the sender's index in the host
 * list.
 *
 * <p>Sending and receiving allocate no memory as long as all hosts use their configured addresses and ports. Receiving
 * a datagram from any other address allocates about 130 bytes, unless the previous datagram came from the same sender.
 */
@NullMarked
public final class UdpHeartbeatChannel implements HeartbeatChannel {
    private static final int MAX_PER_POLL = 256;
    private static final int MAX_DATAGRAM_BYTES = 2048;

    private final List<InetSocketAddress> own;
    private final NetworkSockets[] networks;
    private final SourceMap sources;
    private final Selector selector;
    private final ByteBuffer received = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
    private final LinkMonitor links;
    private final SendFailures troubles;
    private final HeartbeatSocket[] ready;
    private final Consumer<SelectionKey> collector;
    private int readyCount;
    private int turn;
    private NetworkSockets lastNetwork;
    private InetSocketAddress lastSender;

    private UdpHeartbeatChannel(PoolConfig pool, int self, Selector selector, Consumer<String> listener)
            throws IOException {
        this.selector = selector;
        own = pool.host(self).addresses();
        sources = new SourceMap(pool);
        networks = new NetworkSockets[own.size()];
        for (int network = 0; network < networks.length; network++) {
            networks[network] = new NetworkSockets(selector, addressesIn(network, pool), self);
        }
        ready = new HeartbeatSocket[networks.length * pool.hostCount()];
        collector = key -> ready[readyCount++] = (HeartbeatSocket) key.attachment();
        links = new LinkMonitor(pool.host(self).name(), own);
        troubles = new SendFailures(pool, self, listener);
    }

    private static InetSocketAddress[] addressesIn(int network, PoolConfig pool) {
        return pool.hosts().stream()
                .map(host -> host.isVacant() ? null : host.addresses().get(network))
                .toArray(InetSocketAddress[]::new);
    }

    /**
     * Opens the channel and binds this host's addresses. Send failures are logged as warnings.
     *
     * @param pool the pool; every host must have one address on each network
     * @param self the position of this host in the pool's host list
     * @throws LivesetException if an address is unusable, for example because the port is in use or other hosts cannot
     *     reach it
     */
    public static UdpHeartbeatChannel open(PoolConfig pool, int self) {
        Logger log = LoggerFactory.getLogger("dev.liveset");
        return open(pool, self, log::warn);
    }

    /**
     * Like {@link #open(PoolConfig, int)}, but reports send failures to a callback instead of the log.
     *
     * @param troubles receives one message for each problem that prevents sending, such as a missing route; it runs on
     *     the channel's own thread and may block
     */
    public static UdpHeartbeatChannel open(PoolConfig pool, int self, Consumer<String> troubles) {
        HeartbeatAddresses.check(pool, self);
        try {
            Selector selector = Selector.open();
            try {
                return new UdpHeartbeatChannel(pool, self, selector, troubles);
            } catch (RuntimeException | IOException e) {
                closeAll(selector);
                throw e;
            }
        } catch (IOException e) {
            throw new LivesetException(Code.INVALID_CONFIG, "The heartbeat sockets cannot be opened: " + e, e);
        }
    }

    @Override
    public void send(int host, ByteBuffer datagram) {
        int start = datagram.position();
        for (int network = 0; network < networks.length; network++) {
            try {
                networks[network].send(host, datagram);
                troubles.sent(network, host);
            } catch (IOException e) {
                troubles.failed(network, host, e); // The datagram is lost; only the peer's silence matters.
            }
            datagram.position(start);
        }
    }

    @Override
    public int poll(DatagramHandler handler, long timeoutNanos) {
        try {
            readyCount = 0;
            if (timeoutNanos <= 0) {
                selector.selectNow(collector);
            } else {
                selector.select(collector, Math.max(1, timeoutNanos / 1_000_000));
            }
            int count = 0;
            turn++; // Rotate, so that a flood on one socket cannot starve the others.
            for (int i = 0; i < readyCount && count < MAX_PER_POLL; i++) {
                count = drain(ready[Math.floorMod(turn + i, readyCount)], handler, count);
            }
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException("The heartbeat sockets cannot be polled.", e);
        }
    }

    @Override
    public Consumer<ByteBuffer> returnPath() {
        return lastNetwork.pathTo(lastSender);
    }

    @Override
    public void wakeup() {
        selector.wakeup();
    }

    @Override
    public boolean linkUp() {
        return links.up();
    }

    /**
     * Checks the addresses in a proposed configuration, and briefly binds each address of this host. Addresses that
     * this channel already uses are checked too, because they may have been removed from the machine since the channel
     * was opened.
     */
    @Override
    public void check(PoolConfig next, int self) {
        HeartbeatAddresses.check(next, self);
        for (InetSocketAddress address : next.host(self).addresses()) {
            try (DatagramChannel trial = DatagramChannel.open()) {
                trial.bind(own.contains(address) ? new InetSocketAddress(address.getAddress(), 0) : address);
            } catch (IOException | UnsupportedAddressTypeException e) {
                throw NetworkSockets.unusable(address, e);
            }
        }
    }

    @Override
    public void close() {
        links.close();
        troubles.close();
        try {
            closeAll(selector);
        } catch (IOException e) {
            throw new UncheckedIOException("The heartbeat sockets cannot be closed.", e);
        }
    }

    private static void closeAll(Selector selector) throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }

    private int drain(HeartbeatSocket socket, DatagramHandler handler, int already) throws IOException {
        int count = already;
        int errors = 0;
        while (count < MAX_PER_POLL && errors < 2) {
            received.clear();
            InetSocketAddress sender;
            try {
                sender = (InetSocketAddress) socket.channel().receive(received);
            } catch (IOException e) {
                errors++; // Caused by an earlier send; keep reading the datagrams behind it.
                continue;
            }
            if (sender == null) {
                socket.network().onEmptied(socket);
                break;
            }
            count++;
            received.flip();
            int source = socket.isOpenToAll() ? sources.hostOf(sender) : socket.host();
            socket.network().onHeard(socket, source, sender);
            lastNetwork = socket.network();
            lastSender = sender;
            handler.onDatagram(source, received);
            if (!socket.isOpenToAll() && errors == 0) {
                break; // A host's next heartbeat comes later, so another read would find nothing.
            }
        }
        if (errors > 0) {
            socket.network().onError(socket);
        }
        return count;
    }
}
