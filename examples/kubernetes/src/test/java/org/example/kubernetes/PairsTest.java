package org.example.kubernetes;

import dev.liveset.TimingPresets;
import dev.liveset.sim.PairMatrix;
import dev.liveset.sim.PairReport;
import dev.liveset.sim.TestPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PairsTest {
    @Test
    @Tag("slow")
    void shouldKeepEachPodRunningOnceThroughAnOperationAndAFault() {
        PairMatrix matrix = TestPool.pairs(TimingPresets.balanced(), SimulatedCluster::new);
        String pattern = System.getProperty("pairs");
        if (pattern != null) {
            PairReport report = matrix.only(pattern).run();
            report.check();
            System.out.println(report);
        } else {
            matrix.sample(8).run().check();
        }
    }
}
