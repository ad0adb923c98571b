package dev.liveset.examples.machines;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A pool of two has no majority: the healthy host survives, whether it was master or not. */
@Tag("release")
class TwoHostsE2E extends MachinesTest {
    TwoHostsE2E() {
        super(2, MachinePool.SHORT_TIMINGS, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "NETWORK_CABLE_PULLED", "STORAGE_FAILS"})
    void shouldGoOnWithTheMasterWhenTheOtherHostIsLost(Fault fault) {
        survive(fault, ordinaryHost());
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "NETWORK_CABLE_PULLED", "STORAGE_FAILS"})
    void shouldGoOnWithTheOtherHostWhenTheMasterIsLost(Fault fault) {
        survive(fault, pool().master());
    }
}
