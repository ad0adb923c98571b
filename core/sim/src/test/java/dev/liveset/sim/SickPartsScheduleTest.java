package dev.liveset.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random schedules with slow storage and lossy cards. */
@Tag("slow")
class SickPartsScheduleTest {
    @Test
    void shouldStaySafeAndRecover() {
        Simulation simulation = new Simulation(SimPools.fast(3), SimSettings.rough()).withSickParts();
        Campaign.play(30, simulation, "did storage-latency", "did random-latency", "did lose-on-card");
    }
}
