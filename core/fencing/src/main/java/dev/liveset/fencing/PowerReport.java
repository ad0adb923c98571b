package dev.liveset.fencing;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a call to a {@link PowerFencer}.
 *
 * @param status the outcome
 * @param evidence a description for the operator: which device was asked and what it reported
 */
@NullMarked
public record PowerReport(Status status, String evidence) {
    /** The outcome of an attempt to cut a host's power. */
    public enum Status {
        /** The power was cut, and the device then confirmed that it was off. */
        CONFIRMED_OFF,
        /** The device reported that the power was already off. */
        ALREADY_OFF,
        /** The device was told to cut the power, but did not confirm that it was off. */
        UNCONFIRMED,
        /** No attempt was made, because the host has no power device or an operator has disabled its use. */
        SKIPPED,
        /** The device was unreachable, refused the request or failed. */
        FAILED;

        /** Returns whether the device confirmed that the host had no power. */
        public boolean isOff() {
            return this == CONFIRMED_OFF || this == ALREADY_OFF;
        }
    }

    public PowerReport {
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(evidence, "evidence");
    }
}
