package dev.liveset.recovery.table;

import dev.liveset.internal.RuleBranch;
import dev.liveset.internal.RuleTally;

/**
 * Receives the branch that each recovery rule took, so that a simulation can measure coverage. It never changes which
 * rules apply.
 */
public final class RecoveryRules {
    /** The instance that real hosts use. It counts nothing. */
    public static final RecoveryRules ALL = new RecoveryRules(null, false);

    /** From this size on, a pass over all VMs takes long enough to be rationed. */
    public static final int MANY_VMS = 200;

    private final RuleTally tally;

    private final boolean treatsPoolAsLarge;

    private RecoveryRules(RuleTally tally, boolean treatsPoolAsLarge) {
        this.treatsPoolAsLarge = treatsPoolAsLarge;
        this.tally = tally;
    }

    /** Returns an instance that counts branches in the given tally. */
    public RecoveryRules countedIn(RuleTally branches) {
        return new RecoveryRules(branches, treatsPoolAsLarge);
    }

    /** Returns an instance with which a master divides its work among steps as in a large pool, even with few VMs. */
    public RecoveryRules asInALargePool() {
        return new RecoveryRules(tally, true);
    }

    public boolean plansOnAnotherThread(int vms) {
        return treatsPoolAsLarge || vms >= MANY_VMS;
    }

    /** Keeps a step short when many VMs are lost. */
    public int assignmentsPerPass() {
        return treatsPoolAsLarge ? 1 : 125;
    }

    /** Counts a branch that a rule took. Does nothing if the branch is null. */
    public void hit(RuleBranch branch) {
        if (tally != null && branch != null) {
            tally.hit(branch);
        }
    }
}
