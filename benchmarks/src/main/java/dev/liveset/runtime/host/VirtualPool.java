package dev.liveset.runtime.host;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * A pool of real hosts that run in one thread and in virtual time. The CPU time that a host uses passes as virtual time
 * for that host alone, as if each had its own machine. Other work on the real machine therefore delays nothing.
 */
final class VirtualPool {
    static final long SECOND = 1_000_000_000L;

    private static final long PATIENCE_NANOS = 300 * SECOND;

    private record Task(long nanos, long number, Runnable work) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return nanos != other.nanos ? Long.compare(nanos, other.nanos) : Long.compare(number, other.number);
        }
    }

    final PoolConfig config;
    final PoolKeys keys;
    final int maxVms;
    final List<MeasuredHost> hosts = new ArrayList<>();

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private final byte[] disk;
    private long nowNanos = SECOND;
    private long scheduled;

    /** Formats a statefile that holds the given table. */
    VirtualPool(int hostCount, int maxVms, PoolKeys keys, PoolTable table) throws IOException {
        this.maxVms = maxVms;
        this.keys = keys;
        List<HostConfig> members = new ArrayList<>();
        for (int host = 1; host <= hostCount; host++) {
            HostId id = new HostId(String.format(Locale.ROOT, "%032x", host));
            members.add(new HostConfig(id, "h" + host, List.of(new InetSocketAddress("127.0.0." + host, 694))));
        }
        config = new PoolConfig(
                "scale", new Generation("c".repeat(32)), members, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
        disk = new byte[Math.toIntExact(StatefileFormat.sizeBytes(config, maxVms))];
        StatefileFormat.format(new Disk(), config, maxVms, keys);
        try (StatefileStore store = new StatefileStore(new PoolCodec(config, 0, keys), 1, new Disk())) {
            store.writeTable(table, 1);
        }
    }

    long nowNanos() {
        return nowNanos;
    }

    void at(long nanos, Runnable work) {
        tasks.add(new Task(Math.max(nowNanos, nanos), scheduled++, work));
    }

    void runFor(long nanos) {
        long endNanos = nowNanos + nanos;
        while (tasks.element().nanos <= endNanos) {
            Task next = tasks.remove();
            nowNanos = next.nanos;
            next.work.run();
        }
        nowNanos = endNanos;
    }

    void runUntil(String what, BooleanSupplier done) {
        long beganNanos = nowNanos;
        while (!done.getAsBoolean()) {
            if (nowNanos - beganNanos > PATIENCE_NANOS) {
                throw new IllegalStateException("waited in vain until " + what);
            }
            runFor(SECOND / 1_000);
        }
    }

    /** One host's connection to the statefile. */
    final class Disk implements StatefileVdi {
        long calls;
        long bytesRead;
        long bytesWritten;

        @Override
        public long sizeBytes() {
            return disk.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            calls++;
            bytesRead += into.remaining();
            into.put(disk, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) {
            calls++;
            bytesWritten += from.remaining();
            from.get(disk, (int) offset, from.remaining());
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return true;
        }

        @Override
        public void close() {}
    }
}
