package dev.liveset.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random schedules in which VMs fail while their hosts are alive. */
@Tag("slow")
class GuestFaultsScheduleTest {
    @Test
    void shouldRunEveryProtectedVmOnceWhereItCanWork() {
        Simulation simulation = new Simulation(SimPools.fast(3), SimSettings.rough()).withGuestFaults();
        Campaign.play(30, simulation, "VM panics", "VM is killed", "VM is paused by a disk error", "VM resumes");
    }
}
