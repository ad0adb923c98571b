package dev.liveset.recovery.local;

/** What a claim knows about starts of its VM. It never goes back (RECOVERY.md, "States of a claim"). */
enum StartState {
    /** Nothing can be running under the claim, so it may end without a stop. */
    UNTRIED,
    /** This agent or an earlier one has asked for a start. */
    TRIED,
    /** A start missed its deadline. Only a confirmed stop ends the claim, even if a later start fails (E5). */
    IN_DOUBT,
    /** The VM has run under the claim, so it may restart here, whatever epoch was promised since (E9). */
    RAN,
    /** Both of the last two. */
    RAN_IN_DOUBT;

    StartState tried() {
        return this == UNTRIED ? TRIED : this;
    }

    StartState doubted() {
        return hasRun() ? RAN_IN_DOUBT : IN_DOUBT;
    }

    StartState ran() {
        return isInDoubt() ? RAN_IN_DOUBT : RAN;
    }

    boolean wasTried() {
        return this != UNTRIED;
    }

    boolean hasRun() {
        return this == RAN || this == RAN_IN_DOUBT;
    }

    boolean isInDoubt() {
        return this == IN_DOUBT || this == RAN_IN_DOUBT;
    }
}
