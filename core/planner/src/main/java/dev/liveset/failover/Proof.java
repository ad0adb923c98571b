package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/** How the planner proved that a pool survives a certain number of host failures. */
@NullMarked
public enum Proof {
    /** The planner made a restart plan for every way in which the guaranteed number of hosts can fail. */
    EVERY_LOSS_PLANNED("a plan for every loss of that many hosts"),
    /**
     * Quick capacity calculations prove that the protected VMs fit after the host failures, so the planner made no
     * restart plans. See the packing tests in <a href="{@docRoot}/manual/PLANNER.html">PLANNER</a>.
     */
    PACKING_TEST("the packing test"),
    /**
     * Quick capacity calculations cover some combinations of failed hosts, and the planner made a restart plan for each
     * remaining combination.
     */
    PACKING_TEST_AND_SEARCH("a capacity calculation, and a restart plan for each failure that it does not cover"),
    /** The planner made a restart plan only for the pool as it is now, and did not consider further host failures. */
    NO_LOSS_PLANNED("a plan for the present");

    private final String words;

    Proof(String words) {
        this.words = words;
    }

    /** Returns a short English description for reports. */
    public String words() {
        return words;
    }
}
