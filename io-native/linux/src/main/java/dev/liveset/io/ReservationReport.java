package dev.liveset.io;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a {@link DiskReservation} call.
 *
 * @param status the outcome
 * @param evidence a message for the operator that names the disk and gives its response
 */
@NullMarked
public record ReservationReport(Status status, String evidence) {
    /** The outcome of a reservation call. */
    public enum Status {
        /** The call succeeded, or the disk was already in the requested state. */
        DONE,
        /** The disk rejected the call because its registered keys or its reservation are not what the call assumed. */
        CONFLICT,
        /** The disk or its driver does not support reservations, so the disk accepts writes from every host. */
        UNSUPPORTED,
        /** The disk could not be reached or reported an error. */
        FAILED
    }

    public ReservationReport {
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(evidence, "evidence");
    }
}
