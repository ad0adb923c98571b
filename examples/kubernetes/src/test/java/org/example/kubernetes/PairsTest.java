package org.example.kubernetes;

import dev.liveset.TimingPresets;
import dev.liveset.sim.PairMatrix;
import dev.liveset.sim.PairReport;
import dev.liveset.sim.TestPool;
import org.junit.jupiter.api.Test;

class PairsTest {
    @Test
    void shouldKeepEachPodRunningOnceThroughAnOperationAndAFault() {
        PairMatrix matrix = TestPool.pairs(TimingPresets.balanced(), SimulatedCluster::new);
        if (Boolean.getBoolean("allPairs")) {
            PairReport report = matrix.run();
            report.check();
            System.out.println(report);
        } else {
            matrix.sample(12).run().check();
        }
    }
}
