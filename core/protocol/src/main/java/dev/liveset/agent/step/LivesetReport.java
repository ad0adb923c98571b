package dev.liveset.agent.step;

import java.util.List;

/**
 * A detailed snapshot of what one host knows about its pool, for diagnostics. XenServer's HA daemon, xhad, returns
 * similar information for its liveset query.
 *
 * @param status the reporting host's own status
 * @param hosts a report on each host, in the order of {@link dev.liveset.PoolConfig#hosts()}
 * @param stalePackets the number of heartbeat packets that this host has rejected since its agent started. A packet
 *     counts if it was a duplicate, arrived late, or was unsigned although its sender normally signs.
 * @param olderSections how many times, since its agent started, this host has ignored a host's section of the statefile
 *     because it had already read newer content there
 */
public record LivesetReport(PoolStatus status, List<HostReport> hosts, long stalePackets, long olderSections) {
    public LivesetReport {
        hosts = List.copyOf(hosts);
    }
}
