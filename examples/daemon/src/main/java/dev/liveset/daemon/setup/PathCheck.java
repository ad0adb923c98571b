package dev.liveset.daemon.setup;

import dev.liveset.Timings;
import dev.liveset.daemon.admin.storage.PathFailover;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Checks that the timings outlast a failover between the paths to the statefile. */
final class PathCheck {
    private PathCheck() {}

    static Optional<Finding> of(Path statefile, Timings timings) {
        try {
            return PathFailover.objection(statefile, timings)
                    .map(why -> Finding.problem(
                            "The loss of one path to the statefile could reset this host: " + why + ".",
                            "Lower these settings, or use slower timings: liveset ha timings patient"));
        } catch (IOException e) {
            return Optional.of(
                    Finding.warning("The path failover settings could not be read: " + e.getMessage() + ".", ""));
        }
    }
}
