package dev.liveset.member;

import dev.liveset.LivesetException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * How a {@link RollingUpdate} has ended.
 *
 * @param sentence says what has happened, and in which state the update has left the host at which it has stopped
 * @param done the hosts that this run has updated
 * @param left the hosts that it has not, beginning with the one at which to resume
 * @param leavesMaintenance whether the first of those stays in maintenance
 */
@NullMarked
public record UpdateResult(
        Outcome outcome, String sentence, List<UUID> done, List<UUID> left, boolean leavesMaintenance) {
    /** Later releases may add outcomes. */
    public enum Outcome {
        /** Each host of the plan is updated and back. */
        DONE,
        /**
         * The last host is rebooting, and the update has run through that host. After the boot, call
         * {@link Member#rejoin} and {@link RollingUpdate#finish}.
         */
        OWN_HOST_REBOOTS,
        /** No host was touched. */
        REFUSED,
        /** Something has failed, or the thread was interrupted. Run the update again to resume it. */
        STOPPED
    }

    /** Copies the lists. */
    public UpdateResult {
        done = List.copyOf(done);
        left = List.copyOf(left);
    }

    /**
     * Returns this result.
     *
     * @throws LivesetException with the sentence, if the update was refused or has stopped
     */
    public UpdateResult orThrow() {
        if (outcome == Outcome.REFUSED || outcome == Outcome.STOPPED) {
            throw new LivesetException(LivesetException.Code.INVALID_LOCALHOST_STATE, sentence);
        }
        return this;
    }
}
