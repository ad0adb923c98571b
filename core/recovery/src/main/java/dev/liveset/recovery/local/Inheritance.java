package dev.liveset.recovery.local;

import dev.liveset.recovery.table.RecoveryView;

/** What an earlier agent of this host may have done with a VM without recording it (E8). */
final class Inheritance {
    private final boolean mayHaveCalled;
    private final long mayComeUpNanos;
    private boolean mayHaveSent;
    private boolean mayHaveReceived;

    private Inheritance(boolean mayHaveCalled, long mayComeUpNanos, boolean mayHaveSent, boolean mayHaveReceived) {
        this.mayHaveCalled = mayHaveCalled;
        this.mayComeUpNanos = mayComeUpNanos;
        this.mayHaveSent = mayHaveSent;
        this.mayHaveReceived = mayHaveReceived;
    }

    static Inheritance none() {
        return new Inheritance(false, RecoveryView.NEVER, false, false);
    }

    static Inheritance ofUnclaimedVm() {
        return new Inheritance(true, RecoveryView.NEVER, false, false);
    }

    static Inheritance ofMigratedVm() {
        return new Inheritance(false, RecoveryView.NEVER, true, false);
    }

    static Inheritance ofClaim(long mayComeUpNanos) {
        return new Inheritance(true, mayComeUpNanos, true, true);
    }

    void ruleOutSending() {
        mayHaveSent = false;
    }

    void ruleOutReceiving() {
        mayHaveReceived = false;
    }

    /** Whether a call of that agent may still be in progress (E5). Only a listing can reveal that. */
    boolean mayHaveCalled() {
        return mayHaveCalled;
    }

    /** Returns until when a start of that agent may take effect, or {@link RecoveryView#NEVER}. */
    long mayComeUpNanos() {
        return mayComeUpNanos;
    }

    /** Whether that agent may have begun a move that the pool ordered. */
    boolean mayHaveSent() {
        return mayHaveSent;
    }

    /** Whether the pool may have moved the VM here before this agent started. */
    boolean mayHaveReceived() {
        return mayHaveReceived;
    }
}
