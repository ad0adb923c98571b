package dev.liveset.failover.search;

/**
 * One migration towards a better placement; see {@link Rebalancing#next}.
 *
 * @param move the migration, which is possible in the pool as it was given
 * @param goal what the migration is for, alone or together with those that follow it
 */
public record RebalanceStep(Rebalancing.Move move, Goal goal) {
    /** Why a VM moves, beginning with the goal that is pursued first. Later releases may add goals. */
    public enum Goal {
        /** A protected VM is down, and fits on no host. */
        ROOM,
        /** The pool tolerates fewer host failures than its target. */
        TARGET,
        /** A placement rule is broken. */
        RULE,
        /** The hosts' memory is unevenly used. */
        BALANCE
    }
}
