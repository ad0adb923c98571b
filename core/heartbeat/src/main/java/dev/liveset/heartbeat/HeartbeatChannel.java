package dev.liveset.heartbeat;

import dev.liveset.PoolConfig;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The network transport for heartbeats. It sends datagrams to the other hosts over one or more networks, and it may
 * lose, delay, duplicate or reorder them.
 *
 * <p>Only the agent's thread calls it, except that {@link #wakeup()}, {@link #linkUp()}, {@link #silentOn} and
 * {@link #check} may be called from any thread. Check an implementation with {@code HeartbeatChannelContract}.
 */
@NullMarked
public interface HeartbeatChannel extends AutoCloseable {
    /** A callback for the datagrams that {@link #poll} receives. */
    @FunctionalInterface
    interface DatagramHandler {
        /**
         * Handles one received datagram.
         *
         * @param sourceHost the index of the host whose address the datagram came from, or -1 if the address is unknown
         * @param datagram the datagram, from position to limit; valid only during this call
         */
        void onDatagram(int sourceHost, ByteBuffer datagram);
    }

    /**
     * Sends a datagram to the given host over every network, without changing the buffer's position or limit. This
     * method must not block or throw; a datagram that cannot be sent is dropped. The caller reuses the buffer.
     */
    void send(int host, ByteBuffer datagram);

    /**
     * Passes up to 256 received datagrams to the handler and returns their number. Waits up to the timeout for the
     * first datagram, or not at all if the timeout is 0.
     */
    int poll(DatagramHandler handler, long timeoutNanos);

    /**
     * Returns a way to answer the datagram that the handler of {@link #poll} is handling, whose sender need not be a
     * host of the pool. It is called only from that handler. The result is used on another thread, and must neither
     * throw nor delay heartbeats. The default returns null, and this host then answers no
     * <a href="{@docRoot}/manual/OBSERVING.html">observer</a>.
     */
    default @Nullable Consumer<ByteBuffer> returnPath() {
        return null;
    }

    /** Makes a waiting {@link #poll} return early. If none is waiting, the next one does not wait. */
    void wakeup();

    /** Returns whether at least one of this host's network links has a carrier. */
    boolean linkUp();

    /**
     * Returns the hosts that this host hears on another network, but has not heard on this one for the heartbeat timeout.
     * This host itself is among them while it cannot use its address there. The result is a {@link dev.liveset.HostSet},
     * and serves only to warn operators. This method must not block. The default returns no host.
     *
     * @param network the position of the network in each host's list of addresses
     */
    default long silentOn(int network) {
        return 0;
    }

    /**
     * Checks, before a configuration change, that a channel of this kind could be opened for the new configuration once
     * this channel is closed. It may block and may be called from any thread. The default accepts every configuration.
     *
     * @param self the index of this host
     * @throws dev.liveset.LivesetException if the channel could not be opened
     */
    default void check(PoolConfig next, int self) {}

    @Override
    void close();
}
