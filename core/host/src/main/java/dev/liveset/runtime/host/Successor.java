package dev.liveset.runtime.host;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Builds a host's next agent after the previous one has stopped for a configuration change (see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>).
 */
public final class Successor {
    private Successor() {}

    /** Returns whether a host's agent, which keeps its resume record in this directory, runs with another configuration. */
    public static boolean findsOtherConfig(Path resumeDirectory, PoolConfig pool) throws IOException {
        for (HostConfig host : pool.hosts()) {
            byte[] noted = ResumeNotes.bytesOf(resumeDirectory.resolve("life-" + host.id()));
            if (noted != null && ResumeNotes.bindsToOtherConfig(noted, pool)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Builds the host with the new configuration, and falls back to the old configuration if the build throws. Start
     * the returned host immediately, because nothing feeds the watchdog in the meantime.
     *
     * <p>A host that falls back stays in the pool and keeps its VMs. If other hosts have switched to the new
     * configuration, this host retries the switch after the join timeout (the time that a starting host has to join the
     * pool). If no host has switched, the change is abandoned.
     *
     * @param next the configuration that the {@link HostBuilder#changes} callback received
     * @param former the configuration of the agent that has stopped
     * @param build builds the host, or your wrapper around it; if it throws, it must first close whatever it has opened
     * @param log gets the report of a fallback
     */
    public static <T> T build(PoolConfig next, PoolConfig former, Function<PoolConfig, T> build, Consumer<String> log) {
        try {
            return build.apply(next);
        } catch (RuntimeException e) {
            log.accept("This host cannot apply version "
                    + next.edition().number() + " of the pool's configuration, and keeps version "
                    + former.edition().number() + ": " + Failures.reason(e));
            return build.apply(former);
        }
    }
}
