package dev.liveset.sim;

import dev.liveset.sim.parts.StorageLink;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Tells a judge what really became of a host's writes of its manifest, whatever the host says. */
public final class ManifestWrites {
    private ManifestWrites() {}

    /** Returns the time since the last failed write has returned, or nothing if none has failed. */
    public static Optional<Duration> sinceLastFailure(TestHost host) {
        OptionalLong failure = linkOf(host).lastManifestFailureNanos();
        if (failure.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofNanos(host.pool().world().queue().now() - failure.getAsLong()));
    }

    /** Gives a test of the judge a wrong truth. */
    public static void backdateLastFailure(TestHost host, Duration by) {
        StorageLink link = linkOf(host);
        link.onManifestFailed(link.lastManifestFailureNanos().orElseThrow() - by.toNanos());
    }

    private static StorageLink linkOf(TestHost host) {
        return host.pool().world().hosts().stream()
                .filter(machine -> machine.name().equals(host.name()))
                .findFirst()
                .orElseThrow()
                .storage();
    }
}
