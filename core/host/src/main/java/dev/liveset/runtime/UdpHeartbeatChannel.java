package dev.liveset.runtime;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.runtime.net.HeartbeatAddresses;
import dev.liveset.runtime.net.HeartbeatSocket;
import dev.liveset.runtime.net.LinkMonitor;
import dev.liveset.runtime.net.NetworkSockets;
import dev.liveset.runtime.net.NetworkWatch;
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
import java.util.Arrays;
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
 * <p>One usable address is enough. The channel tries the others again every second.
 *
 * <p>Sending and receiving allocate no memory as long as all hosts use their configured addresses and ports. Receiving
 * a datagram from any other address allocates about 130 bytes, unless the previous datagram came from the same sender.
 */
@NullMarked
public final class UdpHeartbeatChannel implements HeartbeatChannel {
    private static final int MAX_PER_POLL = 256;
    private static final int MAX_DATAGRAM_BYTES = 2048;
    private static final long REBIND_NANOS = 1_000_000_000L;

    private final int self;
    private final NetworkWatch watch;
    private final List<InetSocketAddress> own;
    private final NetworkSockets[] networks;
    private final SourceMap sources;
    private final Selector selector;
    private final ByteBuffer received = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
    private final LinkMonitor links;
    private final SendFailures troubles;
    private final HeartbeatSocket[] ready;
    private final Consumer<SelectionKey> collector;
    private boolean hasUnbound;
    private long triedBindNanos;
    private int readyCount;
    private int turn;
    private NetworkSockets lastNetwork;
    private InetSocketAddress lastSender;

    private UdpHeartbeatChannel(PoolConfig pool, int self, Selector selector, Consumer<String> listener) {
        this.selector = selector;
        this.self = self;
        own = pool.host(self).addresses();
        sources = new SourceMap(pool);
        networks = new NetworkSockets[own.size()];
        for (int network = 0; network < networks.length; network++) {
            networks[network] = new NetworkSockets(selector, network, addressesIn(network, pool), self);
        }
        LivesetException unusable = bindAll();
        if (Arrays.stream(networks).noneMatch(NetworkSockets::isBound)) {
            throw unusable;
        }
        watch = new NetworkWatch(
                networks.length, pool.hostCount(), pool.timings().heartbeatTimeoutNanos());
        ready = new HeartbeatSocket[networks.length * pool.hostCount()];
        collector = key -> ready[readyCount++] = (HeartbeatSocket) key.attachment();
        links = new LinkMonitor(pool.host(self).name(), own);
        troubles = new SendFailures(pool, self, listener);
    }

    /** Binds the addresses that are not bound yet. Returns the first failure, or null. */
    private LivesetException bindAll() {
        LivesetException first = null;
        for (NetworkSockets network : networks) {
            try {
                if (!network.isBound()) {
                    network.bind();
                }
            } catch (LivesetException e) {
                first = first == null ? e : first;
            } catch (IOException e) {
                first = first == null ? NetworkSockets.unusable(own.get(network.index()), e) : first;
            }
        }
        hasUnbound = first != null;
        triedBindNanos = System.nanoTime();
        return first;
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
     * @throws LivesetException if other hosts cannot reach an address, or if none can be bound, for example because
     *     the port is in use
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
            } catch (RuntimeException e) {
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
        if (hasUnbound && System.nanoTime() - triedBindNanos >= REBIND_NANOS) {
            LivesetException unused = bindAll(); // silentOn reports it.
        }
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

    @Override
    public long silentOn(int network) {
        long silent = watch.silentOn(network, System.nanoTime());
        return networks[network].isBound() ? silent : HostSet.with(silent, self);
    }

    /**
     * Checks the addresses in a proposed configuration, and briefly binds each address of this host. Every new address
     * must be usable. Of those that this channel already has, which may have been removed from the machine since, one is
     * enough.
     */
    @Override
    public void check(PoolConfig next, int self) {
        HeartbeatAddresses.check(next, self);
        LivesetException lost = null;
        boolean keepsOne = false;
        for (InetSocketAddress address : next.host(self).addresses()) {
            boolean isKept = own.contains(address);
            try (DatagramChannel trial = DatagramChannel.open()) {
                trial.bind(isKept ? new InetSocketAddress(address.getAddress(), 0) : address);
                keepsOne |= isKept;
            } catch (IOException | UnsupportedAddressTypeException e) {
                lost = NetworkSockets.unusable(address, e);
                if (!isKept) {
                    throw lost;
                }
            }
        }
        if (lost != null && !keepsOne) {
            throw lost;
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
            if (source >= 0 && networks.length > 1) {
                watch.onHeard(socket.network().index(), source, System.nanoTime());
            }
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
