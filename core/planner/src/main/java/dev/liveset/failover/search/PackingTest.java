package dev.liveset.failover.search;

import java.util.List;

/** Proves in polynomial time how many losses the planner's plans survive. */
interface PackingTest {

    /** Returns the strongest test for simultaneous losses that applies to this state. */
    static PackingTest atOnce(Survivors state) {
        LossModel model = LossModel.of(state);
        return model == null ? RuledProof.atOnce(state) : new SimultaneousProof(model);
    }

    /**
     * Returns how many sequential losses are proven. Every protected VM that fits must already be placed in the state.
     */
    static int inSequence(Survivors state) {
        LossModel model = LossModel.of(state);
        if (model != null) {
            return new SequentialProof(model).losses();
        }
        int proven = RuledProof.inSequence(state).losses();
        // The first loss of a sequence is also a simultaneous loss, and that test is stronger.
        return proven > 0 ? proven : Math.min(1, RuledProof.atOnce(state).losses());
    }

    /** Returns how many losses the test proves; 0 or less if it cannot even prove that the waiting VMs fit. */
    int losses();

    /**
     * Returns the rows that the test cannot prove for this many simultaneous losses. A set of hosts that no row
     * suspects is safe to lose.
     */
    List<SuspectRow> suspects(int losses);
}
