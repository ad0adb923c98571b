package dev.liveset.runtime.net;

import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.HeartbeatChannel;
import java.nio.ByteBuffer;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets a second kind of datagram share the heartbeat channel. Only the agent's thread may use the underlying channel,
 * so datagrams from other threads wait in a bounded queue until the next poll. Received datagrams are passed on
 * unchanged.
 */
public final class SharedChannel implements HeartbeatChannel {
    /** The maximum number of datagrams sent per poll. It is small so that they never delay heartbeats. */
    private static final int AT_ONCE = 16;

    private static final int CAPACITY = 512;

    private record Outgoing(int host, ByteBuffer datagram) {}

    private final HeartbeatChannel behind;
    private final Predicate<ByteBuffer> takes;
    private final DatagramHandler others;
    /** Every poll asks whether it is empty, for which this kind of queue takes no lock. */
    private final LinkedBlockingQueue<Outgoing> waiting = new LinkedBlockingQueue<>(CAPACITY);

    private final DatagramHandler split = this::split;
    private DatagramHandler heartbeats;

    /**
     * @param takes recognizes the second kind of datagram
     * @param others receives datagrams of that kind on the agent's thread; must not block
     */
    public SharedChannel(HeartbeatChannel behind, Predicate<ByteBuffer> takes, DatagramHandler others) {
        this.takes = takes;
        this.behind = behind;
        this.others = others;
    }

    /** Queues the datagram, or drops it if the queue is full. Any thread may call this. */
    public void sendLater(int host, ByteBuffer datagram) {
        if (waiting.offer(new Outgoing(host, datagram))) {
            behind.wakeup();
        }
    }

    @Override
    public int poll(DatagramHandler handler, long timeoutNanos) {
        heartbeats = handler;
        for (int sent = 0; sent < AT_ONCE && !waiting.isEmpty(); sent++) {
            Outgoing next = waiting.poll();
            behind.send(next.host(), next.datagram());
        }
        return behind.poll(split, waiting.isEmpty() ? timeoutNanos : 0);
    }

    private void split(int sourceHost, ByteBuffer datagram) {
        (takes.test(datagram) ? others : heartbeats).onDatagram(sourceHost, datagram);
    }

    @Override
    public void send(int host, ByteBuffer datagram) {
        behind.send(host, datagram);
    }

    @Override
    public Consumer<ByteBuffer> returnPath() {
        return behind.returnPath();
    }

    @Override
    public void check(PoolConfig next, int self) {
        behind.check(next, self);
    }

    @Override
    public void wakeup() {
        behind.wakeup();
    }

    @Override
    public boolean linkUp() {
        return behind.linkUp();
    }

    @Override
    public long silentOn(int network) {
        return behind.silentOn(network);
    }

    @Override
    public void close() {
        behind.close();
    }
}
