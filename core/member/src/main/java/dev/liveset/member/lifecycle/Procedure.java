package dev.liveset.member.lifecycle;

import dev.liveset.answers.Refusal;
import dev.liveset.recovery.CommandResult;

/** The decisions for one call that takes a host from one {@code MemberState} to another. Pure. */
public interface Procedure {
    long SECOND = 1_000_000_000L;
    /** How long a procedure waits for an agent to learn which VMs run here. */
    long BLIND_NANOS = 10 * SECOND;

    String VMS_RUN = Refusal.VMS_RUN.of();

    /** What a procedure does to this host. */
    enum Goal {
        NOTHING,
        END,
        HAND_OVER,
        STAY_OUT,
        COME_BACK;

        boolean opposes(Goal other) {
            return this == STAY_OUT && other == COME_BACK || this == COME_BACK && other == STAY_OUT;
        }
    }

    Goal goal();

    /** Returns the next step, given the answer to the last one. The first call gets a {@code WAIT} that was done. */
    Step next(Situation now, Step last, CommandResult answer);

    /** Whether the next decision needs {@link Situation#stored}. */
    default boolean wantsStoredIntent() {
        return false;
    }

    /** Returns the host whose manifest the next decision needs, or -1. */
    default int wantedManifest() {
        return -1;
    }
}
