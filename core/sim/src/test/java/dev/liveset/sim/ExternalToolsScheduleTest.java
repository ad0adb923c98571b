package dev.liveset.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random schedules in which people and tools move, stop, pause and start VMs behind the back of the pool. */
@Tag("slow")
class ExternalToolsScheduleTest {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldRunNoVmTwiceWhateverIsDoneAtTheHypervisors(int hosts) {
        Campaign.play(
                60,
                new Simulation(SimPools.fast(hosts), SimSettings.rough()).withOtherHands(),
                "VM moved while it ran",
                "VM started by itself at boot");
    }
}
