package dev.liveset.member;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link RollingUpdate} that is not finished; see {@link PoolView#update}.
 *
 * @param isRunning false if it has stopped, or has given no sign of life for five minutes
 * @param done the hosts that are updated
 * @param left the others, beginning with the one whose turn it is
 */
@NullMarked
public record UpdateStatus(boolean isRunning, List<UUID> done, List<UUID> left) {
    /** Copies the lists. */
    public UpdateStatus {
        done = List.copyOf(done);
        left = List.copyOf(left);
    }
}
