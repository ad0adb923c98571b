package dev.liveset.agent;

import org.jspecify.annotations.NullMarked;

/**
 * Checks and restarts this host's management agent, the service that manages its VMs; see the health check in
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 *
 * <p>Both methods may block and throw. Liveset calls them one at a time on a separate thread and never interrupts them.
 * A call that takes longer than {@link HealthSettings} allows counts as failed, whatever its result.
 */
@NullMarked
public interface HealthProbe {
    /**
     * Returns normally if the management agent is healthy. Otherwise throws an exception that describes the problem in
     * at most 100 characters.
     */
    void check() throws Exception;

    /** Restarts the management agent. Returns once it has restarted, and throws if it could not be restarted. */
    void restart() throws Exception;
}
