package dev.liveset.tools.xhad;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.agent.HealthSettings;
import java.nio.file.Path;
import java.util.List;

/**
 * The contents of an {@code xhad.conf}, which XenServer writes for each host of a pool (PROTOCOL.md §3).
 *
 * @param pool the pool's configuration
 * @param self the host that the file belongs to
 * @param heartbeatInterface the interface that should have the host's address; sockets are not bound to it
 * @param physicalInterface the underlying interface or bond; empty if none is named
 * @param statefile the path of the statefile
 * @param health the timings of the health check; the liveset query reports its timeout as T3
 * @param warnings problems that the administrator should know about, one sentence each
 */
public record XhadConf(
        PoolConfig pool,
        HostId self,
        String heartbeatInterface,
        String physicalInterface,
        Path statefile,
        HealthSettings health,
        List<String> warnings) {
    public XhadConf {
        warnings = List.copyOf(warnings);
    }

    /** Index of this host. */
    public int selfIndex() {
        return pool.indexOf(self);
    }

    /**
     * Reads the file; throws {@link dev.liveset.LivesetException} that names the line and says what to do.
     *
     * @param mode who the other hosts may be; beside xhad R2 is a warning
     */
    public static XhadConf read(Path file, PoolConfig.Mode mode) {
        return new XhadConfReader(file, mode).read();
    }
}
