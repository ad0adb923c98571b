package dev.liveset.runtime.metrics;

import dev.liveset.HostSet;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Measures the share of each peer's heartbeats that is lost, from the gaps in their numbers, in batches of a hundred.
 * The agent's thread writes it, and any thread may read it.
 */
public final class PacketLoss {
    private static final int BATCH = 100;

    /** One or two gaps are an outage or chance, not a lossy link. */
    private static final int GAPS = 3;

    /** A link has been repaired once its run of packets times its loss in percent reaches this, which chance hardly does. */
    private static final int UNLIKELY_RUN = 900;

    private static final int SHORTEST_RUN = 20;

    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    private final long[] newest = new long[HostSet.MAX_HOSTS];
    private final long[] sent = new long[HostSet.MAX_HOSTS];
    private final int[] arrived = new int[HostSet.MAX_HOSTS];
    private final int[] gaps = new int[HostSet.MAX_HOSTS];
    private final int[] inARow = new int[HostSet.MAX_HOSTS];

    /** Which of each host's last 64 heartbeats count as lost in this batch. Bit 0 is the newest. */
    private final long[] missing = new long[HostSet.MAX_HOSTS];

    private final AtomicIntegerArray percent = new AtomicIntegerArray(HostSet.MAX_HOSTS);

    /** Records a heartbeat. One that comes twice is ignored. */
    public void onHeard(int host, long ofIncarnation, long sequence) {
        long step = sequence - newest[host];
        if (ofIncarnation > incarnation[host]) {
            incarnation[host] = ofIncarnation;
            newest[host] = sequence;
            endBatch(host, 0);
        } else if (ofIncarnation == incarnation[host] && step > 0) {
            newest[host] = sequence;
            sent[host] += step;
            arrived[host]++;
            missing[host] = step < Long.SIZE ? missing[host] << step | (1L << step) - 2 : ~1L;
            gaps[host] += step > 1 ? 1 : 0;
            inARow[host] = step > 1 ? 1 : Math.min(BATCH, inARow[host] + 1);
            if (inARow[host] >= SHORTEST_RUN && inARow[host] * percent.get(host) >= UNLIKELY_RUN) {
                endBatch(host, 0);
            } else if (sent[host] >= BATCH) {
                // A link that was lossy stays so until a whole batch arrives.
                boolean isLossy = gaps[host] >= GAPS || percent.get(host) > 0;
                endBatch(host, isLossy ? (int) (100 - 100L * arrived[host] / sent[host]) : 0);
            }
        } else if (ofIncarnation == incarnation[host] && step > -Long.SIZE) {
            onOvertaken(host, 1L << -step);
        }
    }

    /** A host sends heartbeats in quick succession while the liveset changes, and a sound network may reorder those. */
    private void onOvertaken(int host, long packet) {
        if ((missing[host] & packet) != 0) {
            missing[host] &= ~packet;
            arrived[host]++;
            gaps[host] += Long.bitCount(missing[host] & (packet << 1 | packet >>> 1)) - 1;
        }
    }

    private void endBatch(int host, int lostPercent) {
        percent.set(host, lostPercent);
        sent[host] = 0;
        arrived[host] = 0;
        gaps[host] = 0;
        missing[host] = 0;
    }

    /** Returns the loss in the host's last batch, or 0 if the link is not lossy. */
    public int percent(int host) {
        return percent.get(host);
    }
}
