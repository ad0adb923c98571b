package dev.liveset.examples.machines;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T = 10 s and W = 20 s: failover within 29 s, as {@code liveset timings} says. */
@Tag("release")
class DefaultTimingsE2E extends MachinesTest {
    DefaultTimingsE2E() {
        super(3, "timings = default\n", 21);
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "NETWORK_CABLE_PULLED", "STORAGE_FAILS"})
    void shouldLoseOneHostWithDefaultTimings(Fault fault) {
        survive(fault, ordinaryHost());
    }
}
