package dev.liveset.member.supervisor;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds running hosts that do not write to the statefile, because they have lost it or are suspended. It takes those of
 * the pool's heartbeat addresses that this machine has, and sends nothing.
 */
final class HeartbeatListener implements AutoCloseable {
    private static final int MOST_DATAGRAMS = 10_000;

    private final PoolConfig pool;
    private final List<DatagramChannel> channels = new ArrayList<>();

    private HeartbeatListener(PoolConfig pool) {
        this.pool = pool;
    }

    /** Throws if a process on this machine uses one of the addresses. */
    static HeartbeatListener open(PoolConfig pool) throws IOException {
        HeartbeatListener listener = new HeartbeatListener(pool);
        try {
            for (HostConfig host : pool.hosts()) {
                for (InetSocketAddress address : host.addresses()) {
                    if (isLocal(address)) {
                        listener.bind(host, address);
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
        return listener;
    }

    private static boolean isLocal(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return false;
        }
        try (DatagramChannel trial = DatagramChannel.open()) {
            trial.bind(new InetSocketAddress(address.getAddress(), 0));
            return true;
        } catch (IOException | UnsupportedAddressTypeException e) {
            return false;
        }
    }

    private void bind(HostConfig host, InetSocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        channels.add(channel);
        channel.configureBlocking(false);
        try {
            channel.bind(address);
        } catch (IOException e) {
            throw invalid("Host " + host.name() + " may be running on this machine, because its port "
                    + address.getPort() + " is taken (" + IoReason.of(e) + "). Nothing was changed. Stop all hosts"
                    + " first. If another program has that port, try again on another host.");
        }
    }

    /** Throws if a host has sent anything since {@link #open}. */
    void requireSilence() throws IOException {
        ByteBuffer content = ByteBuffer.allocate(1);
        for (DatagramChannel channel : channels) {
            for (int count = 0; count < MOST_DATAGRAMS; count++) {
                SocketAddress sender = channel.receive(content.clear());
                if (sender == null) {
                    break;
                }
                requireStranger(sender);
            }
        }
    }

    private void requireStranger(SocketAddress sender) {
        for (HostConfig host : pool.hosts()) {
            if (host.addresses().contains(sender)) {
                throw invalid("Host " + host.name() + " still sends heartbeats, although it does not write to the"
                        + " statefile. Nothing was changed. Stop all hosts first.");
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (DatagramChannel channel : channels) {
            channel.close();
        }
    }
}
