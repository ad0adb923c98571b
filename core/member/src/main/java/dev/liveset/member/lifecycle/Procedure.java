package dev.liveset.member.lifecycle;

import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.recovery.CommandResult;

/** The decisions for one call that takes a host from one {@code MemberState} to another. Pure. */
public interface Procedure {
    long SECOND = 1_000_000_000L;
    /** How long a procedure waits for an agent to learn which VMs run here. */
    long BLIND_NANOS = 10 * SECOND;

    Why VMS_RUN = Refusal.VMS_RUN.of();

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

    /** What a member that has ended leaves behind. */
    enum Ending {
        LEFT("The member has ended."),
        SUSPENDED("The member has suspended this host, whose VMs may still be running."),
        HANDED_OVER(
                "Liveset has stopped so that a new process can take over; this host's VMs and its watchdog keep running."),
        FAILED("The member has failed, and its watchdog may reset this host.");

        final String sentence;

        Ending(String sentence) {
            this.sentence = sentence;
        }
    }

    Goal goal();

    /** Whether the call may succeed once the member has ended in this way. */
    default boolean isMetBy(Ending ending) {
        return true;
    }

    /** Returns the next step, given the answer to the last one. The first call gets a {@code WAIT} that was done. */
    Step next(Situation now, Step last, CommandResult answer);

    /** Whether agents may still start, although the goal is to stay out. */
    default boolean needsAgent() {
        return false;
    }

    /** Whether the next decision needs {@link Situation#stored}. */
    default boolean wantsStoredIntent() {
        return false;
    }

    /** Returns the host whose manifest the next decision needs, or -1. */
    default int wantedManifest() {
        return -1;
    }
}
