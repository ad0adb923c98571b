package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.machines.Timeline.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** One host of three is lost: the others run its VM, and it alone is reset. */
class OneHostLostE2E extends MachinesTest {
    /**
     * An emulated CPU needs 1 to 3 s for a new master's first start, and that varies from run to run. {@link
     * ClassArchive} holds the same failover to the plain limit on a real CPU.
     */
    private static final int FIRST_START_SECONDS = 3;

    OneHostLostE2E() {
        super(3, MachinePool.SHORT_TIMINGS, 0);
    }

    @Test
    @Tag("release")
    void shouldRunTheVmElsewhereWhenAHostLosesItsPower() {
        survive(Fault.POWER_CUT, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldResetOnlyTheHostWhoseNetworkCableIsPulled() {
        survive(Fault.NETWORK_CABLE_PULLED, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldResetOnlyTheHostWhoseStorageFails() {
        survive(Fault.STORAGE_FAILS, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldResetOnlyTheHostWhoseStorageHangs() {
        survive(Fault.STORAGE_HANGS, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldResetOnlyTheHostWhoseStorageIsPulledAndComesBack() {
        survive(Fault.STORAGE_PULLED, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldResetTheHostWhoseProgramIsKilled() {
        survive(Fault.HOST_PROGRAM_KILLED, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldWaitForTheWatchdogOfAHostWhoseProgramIsKilledLate() {
        survive(Fault.HOST_PROGRAM_STOPPED_AND_KILLED_LATE, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldRunTheVmElsewhereWhenAKernelCrashes() {
        survive(Fault.KERNEL_CRASH, ordinaryHost());
    }

    @Test
    @Tag("release")
    void shouldFenceAFrozenMachineWhenItGoesOn() {
        survive(Fault.MACHINE_FROZEN, ordinaryHost());
    }

    @ParameterizedTest
    @EnumSource(names = "POWER_CUT")
    void shouldRunTheVmElsewhereWhenTheMasterLosesItsPower(Fault fault) {
        Machine master = pool().master();
        Timeline timeline = pool().timeline();
        double struck = timeline.now();

        survive(fault, master, FIRST_START_SECONDS);

        Entry elected = timeline.all(
                        struck,
                        entry -> HostStatus.of(entry.what())
                                .filter(status -> status.master().startsWith("h")
                                        && !status.master().equals(master.name()))
                                .isPresent())
                .get(0);
        assertTrue(elected.seconds() - struck <= fault.restartSeconds(), timeline::transcript);
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "POWER_CUT")
    @Tag("release")
    void shouldRunTheVmElsewhereWhenTheMasterIsLost(Fault fault) {
        survive(fault, pool().master());
    }
}
