package dev.liveset.runtime.host;

import dev.liveset.codec.formats.PacketStatus;
import dev.liveset.statefile.SectionStatus;
import java.util.Map;

/**
 * The metrics of a {@link HostRuntime}: I/O latencies, and counts of the input that it has rejected.
 *
 * @param statefile the latency of reading the statefile and of writing this host's heartbeat to it
 * @param heartbeat the time taken to send one heartbeat to all hosts
 * @param refusedPackets the number of rejected packets, by the first check that failed
 * @param refusedSections the number of invalid sections (per-host or pool-wide blocks) read from the statefile, by
 *     reason; rereading the same content does not count again
 * @param olderGlobalSections how often this host read a version of the statefile's pool-wide header that was older than
 *     one it had read before
 */
public record HostFigures(
        Latency statefile,
        Latency heartbeat,
        Map<PacketStatus, Long> refusedPackets,
        Map<SectionStatus, Long> refusedSections,
        long olderGlobalSections) {
    /**
     * The latency of an operation in milliseconds. A value is -1 if nothing was measured.
     *
     * @param lastMillis the most recent value
     * @param maxMillis the maximum since the metrics were last read
     * @param minMillis the minimum since the metrics were last read
     */
    public record Latency(int lastMillis, int maxMillis, int minMillis) {}

    public HostFigures {
        refusedPackets = Map.copyOf(refusedPackets);
        refusedSections = Map.copyOf(refusedSections);
    }
}
