package dev.liveset.recovery.master;

import dev.liveset.RuleBranch;

/**
 * Rule E4 with its refinements: decides whether one <i>other</i> configured host prevents the master from assigning a
 * VM. This rule keeps a VM from running twice. Its only input is the bits defined below.
 */
final class AssignmentRule {
    /** The other host is in this host's current liveset. */
    static final int IN_LIVESET = 1;
    /** Its manifest is known, is from its current incarnation, and is not older than the one named in its section. */
    static final int CURRENT = 1 << 1;
    /** That manifest promises this master's epoch. */
    static final int PROMISED = 1 << 2;
    /** That manifest claims the VM. */
    static final int CLAIMS_VM = 1 << 3;
    /** Its manifest was read after the host left the liveset, and its section names no newer one. */
    static final int READ_SINCE_LEFT = 1 << 4;
    /**
     * The incarnation that wrote the manifest has ended: it was silent for its whole watchdog timeout, or a newer one
     * was seen.
     */
    static final int SILENT = 1 << 5;
    /** That manifest says that the host's watchdog is armed. */
    static final int ARMED = 1 << 6;
    /** That manifest claims the VM in any state, or lists it as foreign. Other VMs on that host do not matter. */
    static final int CLAIMS_ANY = 1 << 7;
    /** An operator has confirmed that the host is off, and it has shown no newer incarnation since. */
    static final int CONFIRMED = 1 << 8;

    /** That manifest says that the host may claim VMs without a watchdog, while HA is off. */
    static final int MAY_CLAIM = 1 << 9;

    static final int ALL_FACTS = (1 << 10) - 1;

    /** What a host's facts mean for starting the VM elsewhere. */
    enum Judgement {
        /** E4 (a): the host has promised this epoch and does not claim the VM. */
        PROMISED_CLEAR(true, false, RuleBranch.E4_PROMISED_AND_CLEAR),
        /** E4 (b): the host was removed after the full wait, and was last seen armed. */
        FENCED(true, true, RuleBranch.E4_FENCED),
        /** E4 (b): an operator has confirmed that the host is off. */
        CONFIRMED_OFF(true, true, RuleBranch.E4_CONFIRMED_OFF),
        /** E4 (c): the host left cleanly and does not claim the VM. */
        LEFT_CLEANLY(true, true, RuleBranch.E4_LEFT_CLEANLY),
        /**
         * The host is outside the liveset, is not armed and does not claim the VM, but never announced that it was
         * leaving. It may have frozen between receiving a permit and writing the claim.
         */
        MAY_STILL_CLAIM(true, false, RuleBranch.E4_MAY_STILL_CLAIM),
        /** The host is a member and claims the VM. */
        CLAIMING(false, false, RuleBranch.E4_CLAIMED_ELSEWHERE),
        /** The host is a member and has not promised this epoch in a valid manifest. */
        NOT_PROMISED(false, false, RuleBranch.E4_NOT_PROMISED),
        /** The host's manifest is unknown. */
        UNKNOWN(false, false, RuleBranch.E4_UNKNOWN),
        /** The host is outside the liveset and was armed, but the wait is not over. */
        NOT_SILENT(false, false, RuleBranch.E4_NOT_SILENT),
        /** The host is outside the liveset and claimed the VM while unarmed. Only an operator can resolve this. */
        UNARMED(false, false, RuleBranch.E4_UNARMED);

        /** Whether the VM may be started elsewhere as far as this host is concerned. */
        final boolean clear;
        /** Whether the host is definitely gone, so that its permits are invalid. */
        final boolean out;
        /** The branch under which this result is counted. */
        final RuleBranch branch;

        Judgement(boolean clear, boolean out, RuleBranch branch) {
            this.branch = branch;
            this.clear = clear;
            this.out = out;
        }
    }

    private AssignmentRule() {}

    static Judgement judge(int facts) {
        if (has(facts, IN_LIVESET)) {
            if (!has(facts, CURRENT) || !has(facts, PROMISED)) {
                return Judgement.NOT_PROMISED;
            }
            return has(facts, CLAIMS_VM) ? Judgement.CLAIMING : Judgement.PROMISED_CLEAR;
        }
        if (has(facts, CONFIRMED)) {
            return Judgement.CONFIRMED_OFF;
        }
        if (!has(facts, READ_SINCE_LEFT)) {
            return Judgement.UNKNOWN;
        }
        if (has(facts, ARMED)) {
            return has(facts, SILENT) ? Judgement.FENCED : Judgement.NOT_SILENT;
        }
        if (has(facts, CLAIMS_ANY)) {
            return Judgement.UNARMED;
        }
        return has(facts, MAY_CLAIM) ? Judgement.MAY_STILL_CLAIM : Judgement.LEFT_CLEANLY;
    }

    /**
     * Whether the VM can never run under its previous permit again. That is the case if there was no permit, its host
     * has answered it, or its host is definitely gone.
     *
     * <p>If unarmed hosts of an earlier release may claim VMs, a host that appears to have left cleanly does not count.
     * It may have frozen between receiving the permit and writing the claim, and may resume later.
     */
    static boolean ended(boolean given, boolean answered, Judgement host, boolean acceptsUnarmed) {
        if (!given || answered) {
            return true;
        }
        return host.out && !(acceptsUnarmed && host == Judgement.LEFT_CLEANLY);
    }

    private static boolean has(int facts, int fact) {
        return (facts & fact) != 0;
    }
}
