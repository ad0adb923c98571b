package dev.liveset.sim.runs;

import dev.liveset.LivesetException.Code;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.RuleBranch;
import dev.liveset.sim.Coverage;
import dev.liveset.sim.Simulation;
import dev.liveset.sim.faults.Plot;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The situations that a long series of random simulations must reach: every branch of the protocol's rules, every error
 * code, and every fault pattern.
 */
public final class CoverageGoals {
    /** The number of random simulations within which every coverage goal must be reached. */
    public static final long LONG_RUN = 20_000;

    /**
     * The minimum number of hosts that a simulated pool needs to reach every coverage goal. In smaller pools, some ties
     * between network partitions, and some disagreements about which hosts are alive, cannot occur.
     */
    public static final int HOSTS_FOR_ALL = 5;

    /** Only scenarios give a host an invalid configuration, one with another policy, or an old release. */
    private static final Set<Code> NOT_DRAWN =
            EnumSet.of(Code.INVALID_CONFIG, Code.POOL_POLICY_MISMATCH, Code.RELEASE_TOO_OLD);

    /**
     * The reasons for self-fencing that random schedules must reach. A scenario covers the one that is missing: a
     * statefile that is replaced while hosts are online.
     */
    private static final Set<VerdictCode> FENCES = EnumSet.of(
            VerdictCode.STATEFILE_LOST,
            VerdictCode.NETWORK_LOST,
            VerdictCode.BOTH_LOST,
            VerdictCode.RULE2_BROKEN,
            VerdictCode.FENCE_REQUESTED,
            VerdictCode.FAULT_HANDLING_STUCK,
            VerdictCode.WATCHDOG_STARVED,
            VerdictCode.TIME_JUMPED,
            VerdictCode.HEALTH_CHECK_FAILED,
            VerdictCode.OPERATOR);

    /**
     * Branches that only {@link Simulation#withOtherHands} reaches: through live migration, or through administrators
     * who act on VMs without telling the pool.
     */
    private static final Set<RuleBranch> BY_OTHER_HANDS = EnumSet.of(
            RuleBranch.MOVED_BY_OTHERS,
            RuleBranch.MOVED_BY_OTHERS_TO_NOBODY,
            RuleBranch.SECOND_COPY_STOPPED,
            RuleBranch.SECOND_COPY_STOPPED_AT_START,
            RuleBranch.E6_DESTINATION_AWAITED,
            RuleBranch.E6_MOVE_FAILED_AND_STAYS,
            RuleBranch.E6_MOVED_BY_OTHERS_MEANWHILE,
            RuleBranch.E6_MOVED_WHILE_IT_RUNS);

    private CoverageGoals() {}

    /**
     * Returns the {@link Coverage} counter names of the goals that were not reached.
     *
     * @param otherHands whether the simulations used {@link Simulation#withOtherHands}, which adds goals for migrations
     *     and external tools
     */
    public static List<String> missing(Coverage coverage, boolean otherHands) {
        List<String> missing = new ArrayList<>();
        for (String goal : names(otherHands)) {
            if (coverage.count(goal) == 0) {
                missing.add(goal);
            }
        }
        return missing;
    }

    private static List<String> names(boolean otherHands) {
        List<String> names = new ArrayList<>(List.of("evictions", "rule 2", "VM starts"));
        for (Plot plot : Plot.values()) {
            names.add("plot " + plot);
        }
        for (Code code : Code.values()) {
            if (!NOT_DRAWN.contains(code)) {
                names.add("ended " + code);
            }
        }
        FENCES.forEach(code -> names.add("fenced " + code));
        names.add("removed " + VerdictCode.HOST_REMOVED);
        names.add("removed " + VerdictCode.HOST_RESTARTED);
        for (RuleBranch branch : RuleBranch.values()) {
            if (branch.isDrawn() && (otherHands || !BY_OTHER_HANDS.contains(branch))) {
                names.add(Coverage.name(branch));
            }
        }
        return names;
    }
}
