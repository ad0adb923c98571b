package dev.liveset.runtime.metrics;

import dev.liveset.HostSet;
import dev.liveset.MeasuredTimes;
import dev.liveset.MeasuredTimes.Kind;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.codec.formats.PacketStatus;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts rejected packets and sections, and measures latencies. The host's threads write it, and any thread may read
 * it.
 */
@SuppressWarnings("EnumOrdinal") // Only to find the counter of each constant.
public final class Metrics {
    /** Latencies in milliseconds, or -1 if unmeasured. The extremes cover the time since the same reader last asked. */
    public record Latency(int lastMillis, int maxMillis, int minMillis) {}

    /** The values behind the public {@code HostFigures}. */
    public record Snapshot(
            Latency statefile,
            Latency heartbeat,
            Map<PacketStatus, Long> refusedPackets,
            Map<SectionStatus, Long> refusedSections,
            long olderGlobalSections) {}

    private final AtomicLongArray packets = new AtomicLongArray(PacketStatus.values().length);
    private final AtomicLongArray sections = new AtomicLongArray(SectionStatus.values().length);
    private final int hostCount;
    private final Clocked statefile = new Clocked();
    private final Clocked heartbeat = new Clocked();
    private final DurationCounts statefileTimes = new DurationCounts();
    private final DurationCounts heartbeatLateness = new DurationCounts();
    private final DurationCounts pauses = new DurationCounts();
    private final PacketLoss loss = new PacketLoss();
    private final LongestDelays delays = new LongestDelays();
    /** How long the latest writes of this host's section took. The statefile thread overwrites them in turn. */
    private final AtomicLongArray writeNanos = new AtomicLongArray(5);

    private int nextWrite;

    // Used only by the agent's thread: when each peer was last heard, and in which incarnation.
    private final long[] heardNanos = new long[HostSet.MAX_HOSTS];
    private final long[] heardIncarnation = new long[HostSet.MAX_HOSTS];

    // Used only by the statefile thread: the last status of each section, with the global section last.
    private final SectionStatus[] found = new SectionStatus[HostSet.MAX_HOSTS + 1];
    private final int[] fingerprint = new int[HostSet.MAX_HOSTS + 1];
    private final GlobalHistory global = new GlobalHistory();

    public Metrics(int hostCount) {
        this.hostCount = hostCount;
        take(""); // The unnamed reader counts from the start.
    }

    public void packetRefused(PacketStatus why) {
        packets.incrementAndGet(why.ordinal());
    }

    public void statefileTook(long nanos) {
        statefile.took(nanos);
        statefileTimes.took(nanos);
    }

    public void sectionWriteTook(long nanos) {
        writeNanos.set(nextWrite, nanos);
        nextWrite = (nextWrite + 1) % writeNanos.length();
    }

    /** Returns the median of the latest writes, which a single stall does not move. */
    public long usualWriteNanos() {
        long[] latest = new long[writeNanos.length()];
        Arrays.setAll(latest, writeNanos::get);
        Arrays.sort(latest);
        return latest[latest.length / 2];
    }

    public PacketLoss loss() {
        return loss;
    }

    public LongestDelays delays() {
        return delays;
    }

    /** Records how late the agent handled a tick. */
    public void lateBy(long nanos) {
        pauses.took(nanos);
        delays.onPause(nanos);
    }

    /** Records a peer's heartbeat. The gap between two incarnations of the peer is not counted. */
    public void heard(int host, long incarnation, long nowNanos, long intervalNanos) {
        if (heardNanos[host] != 0 && heardIncarnation[host] == incarnation) {
            heartbeatLateness.took(nowNanos - heardNanos[host] - intervalNanos);
        }
        heardIncarnation[host] = incarnation;
        heardNanos[host] = nowNanos;
    }

    /** Returns the times measured since the start. */
    public MeasuredTimes times() {
        return new MeasuredTimes(Map.of(
                Kind.STATEFILE_LATENCY, statefileTimes.histogram(),
                Kind.HEARTBEAT_LATENESS, heartbeatLateness.histogram(),
                Kind.PAUSE, pauses.histogram()));
    }

    public void heartbeatTook(long nanos) {
        heartbeat.took(nanos);
    }

    /** Counts the results of a read. Returns an event if the global section was rolled back. */
    public Optional<PoolEvent> sectionsRead(StatefileSnapshot snapshot) {
        for (int host = 0; host < hostCount; host++) {
            section(host, snapshot.status[host], snapshot.fingerprint[host]);
        }
        section(HostSet.MAX_HOSTS, snapshot.globalStatus, 0);
        return global.look(snapshot);
    }

    private void section(int index, SectionStatus status, int content) {
        boolean fresh = found[index] != status || fingerprint[index] != content;
        found[index] = status;
        fingerprint[index] = content;
        if (fresh && !status.usable()) {
            sections.incrementAndGet(status.ordinal());
        }
    }

    /** Returns the current metrics, and resets the minimum and maximum for this reader only. */
    public Snapshot take(String reader) {
        Map<PacketStatus, Long> refusedPackets = new EnumMap<>(PacketStatus.class);
        for (PacketStatus status : PacketStatus.values()) {
            if (packets.get(status.ordinal()) > 0) {
                refusedPackets.put(status, packets.get(status.ordinal()));
            }
        }
        Map<SectionStatus, Long> refusedSections = new EnumMap<>(SectionStatus.class);
        for (SectionStatus status : SectionStatus.values()) {
            if (sections.get(status.ordinal()) > 0) {
                refusedSections.put(status, sections.get(status.ordinal()));
            }
        }
        return new Snapshot(
                statefile.take(reader),
                heartbeat.take(reader),
                refusedPackets,
                refusedSections,
                global.olderSections());
    }

    /** The last duration in milliseconds, and the longest and shortest since each reader last asked. */
    private static final class Clocked {
        private static final int MAX = 0;
        private static final int MIN = 1;
        private static final int MOST_READERS = 16;

        private record Window(String reader, AtomicIntegerArray millis) {}

        private volatile Window[] windows = {};
        private volatile int last = -1;

        void took(long nanos) {
            int now = (int) Math.min(Integer.MAX_VALUE, nanos / 1_000_000);
            last = now;
            for (Window window : windows) {
                AtomicIntegerArray millis = window.millis;
                if (now > millis.get(MAX)) {
                    millis.set(MAX, now);
                }
                int least = millis.get(MIN);
                if (least < 0 || now < least) {
                    millis.set(MIN, now);
                }
            }
        }

        Latency take(String reader) {
            AtomicIntegerArray millis = window(reader);
            return new Latency(last, millis.getAndSet(MAX, -1), millis.getAndSet(MIN, -1));
        }

        private synchronized AtomicIntegerArray window(String reader) {
            for (Window window : windows) {
                if (window.reader.equals(reader)) {
                    return window.millis;
                }
            }
            if (windows.length == MOST_READERS) {
                throw new IllegalStateException("more than " + MOST_READERS + " readers of a host's metrics");
            }
            Window[] more = Arrays.copyOf(windows, windows.length + 1);
            more[windows.length] = new Window(reader, new AtomicIntegerArray(new int[] {last, last}));
            windows = more;
            return more[more.length - 1].millis;
        }
    }
}
