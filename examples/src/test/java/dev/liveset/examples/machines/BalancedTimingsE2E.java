package dev.liveset.examples.machines;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** T = 12 s and W = 16 s: failover within 21 s, as {@code liveset timings --preset balanced} says. */
@Tag("release")
class BalancedTimingsE2E extends MachinesTest {
    BalancedTimingsE2E() {
        super(3, "timings = balanced\n", 13);
    }

    @ParameterizedTest
    @EnumSource(names = {"POWER_CUT", "NETWORK_CABLE_PULLED", "STORAGE_FAILS"})
    void shouldLoseOneHostWithBalancedTimings(Fault fault) {
        survive(fault, ordinaryHost());
    }
}
