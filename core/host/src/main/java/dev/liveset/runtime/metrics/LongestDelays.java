package dev.liveset.runtime.metrics;

import dev.liveset.HostSet;
import dev.liveset.internal.DelayLimit;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps the longest delay of each kind until the one reader takes it. Recording allocates nothing. */
public final class LongestDelays {
    private final AtomicLong pause = new AtomicLong();
    private final AtomicLong network = new AtomicLong();
    private final AtomicLong storage = new AtomicLong();

    // Used only by the agent's thread: each peer's newest heartbeat.
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    private final long[] sequence = new long[HostSet.MAX_HOSTS];
    private final long[] heardNanos = new long[HostSet.MAX_HOSTS];

    // Used only by the statefile thread.
    private boolean hasWritten;
    private long writtenNanos;

    void onPause(long nanos) {
        pause.accumulateAndGet(nanos, Math::max);
    }

    /**
     * Records a heartbeat. A gap counts only for as long as the peer has sent packets, because its pauses and restarts are
     * no delay of the network.
     */
    public void onHeard(int host, long ofIncarnation, long ofSequence, long nowNanos, long intervalNanos) {
        boolean isSameRun = ofIncarnation == incarnation[host];
        if (isSameRun && ofSequence <= sequence[host]) {
            return;
        }
        if (isSameRun) {
            long sendingNanos = (ofSequence - sequence[host] - 1) * intervalNanos;
            network.accumulateAndGet(Math.min(sendingNanos, nowNanos - heardNanos[host] - intervalNanos), Math::max);
        }
        incarnation[host] = ofIncarnation;
        sequence[host] = ofSequence;
        heardNanos[host] = nowNanos;
    }

    /** Records a successful write of this host's section. An outage is thus one delay, however many requests fail in it. */
    public void onWritten(long nowNanos) {
        if (hasWritten) {
            storage.accumulateAndGet(nowNanos - writtenNanos, Math::max);
        }
        hasWritten = true;
        writtenNanos = nowNanos;
    }

    /** Returns the delays since the last call. A pause of this process is taken out of the other two, which it prolongs. */
    public Map<DelayLimit, Long> take() {
        Map<DelayLimit, Long> longest = new EnumMap<>(DelayLimit.class);
        long networkNanos = network.getAndSet(0);
        long storageNanos = storage.getAndSet(0);
        long pauseNanos = pause.getAndSet(0);
        longest.put(DelayLimit.PAUSE, pauseNanos);
        longest.put(DelayLimit.NETWORK, Math.max(0, networkNanos - pauseNanos));
        longest.put(DelayLimit.STORAGE, Math.max(0, storageNanos - pauseNanos));
        return longest;
    }
}
