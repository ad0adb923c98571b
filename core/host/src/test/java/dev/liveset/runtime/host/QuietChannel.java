package dev.liveset.runtime.host;

import dev.liveset.heartbeat.HeartbeatChannel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** A network that delivers nothing, and waits a millisecond at most. */
public final class QuietChannel implements HeartbeatChannel {
    public volatile boolean closed;

    boolean up = true;
    public boolean waits;
    int polls;
    long lastWaitNanos;
    final List<ByteBuffer> sent = new CopyOnWriteArrayList<>();

    @Override
    public void send(int host, ByteBuffer datagram) {
        sent.add(ByteBuffer.allocate(datagram.remaining())
                .put(datagram.duplicate())
                .flip());
    }

    @Override
    public int poll(DatagramHandler handler, long timeoutNanos) {
        polls++;
        lastWaitNanos = timeoutNanos;
        if (waits) {
            LockSupport.parkNanos(Math.min(timeoutNanos, 1_000_000));
        }
        return 0;
    }

    @Override
    public void wakeup() {}

    @Override
    public boolean linkUp() {
        return up;
    }

    @Override
    public void close() {
        closed = true;
    }
}
