package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts with random ids take over the slots of removed hosts (EDITIONS.md, <i>Reusing a slot</i>). */
class SlotReuseTest {
    private static RunReport play(int handovers, String... lines) {
        List<String> timeline = new ArrayList<>(List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "9 enable-ha",
                "9 define-vm 1",
                "9 start-vm 1 h1",
                "9 define-vm 2",
                "9 start-vm 2 h2"));
        timeline.addAll(List.of(lines));
        RunReport report = new Simulation(SimPools.fast(3), SimSettings.calm()).play(timeline, 1);
        assertNull(report.violation(), () -> report.violation() + "\n" + String.join("\n", report.story()));
        assertEquals(handovers, report.coverage().count("slots that passed to another host"));
        return report;
    }

    @Test
    @Tag("slow")
    void shouldAddAndRemoveHostsWithRandomIdsAgainAndAgain() {
        List<String> lines = new ArrayList<>();
        int rounds = Campaign.share(200);
        int at = 12;
        for (int round = 0; round < rounds; round++, at += 20) {
            String host = "h" + (1 + round % 3);
            lines.add(at + " shut-down " + host);
            lines.add(at + " remove-host " + host);
            lines.add(at + " admit-host " + host);
            lines.add(at + 14 + " power-on " + host);
            lines.add(at + 19 + ".9 expect-online all");
        }
        play(rounds, lines.toArray(String[]::new));
    }

    @Test
    void shouldKeepTheVmsOfADeadMasterAndFailOverToItsSuccessor() {
        play(
                1,
                "20 power-off h1 for 30",
                "21 remove-host h1",
                "21 admit-host h1",
                "65 expect-online all",
                "65 expect-starts 1 2",
                "66 power-off h2 for 60",
                "80 power-off h3 for 60",
                "100 expect-vm-among 1 100",
                "100 expect-vm-among 2 100");
    }

    @Test
    void shouldAdmitANewMachineWhoseClockIsBehindThatOfTheRemovedHost() {
        play(
                1,
                "20 leave h3",
                "20 remove-host h3",
                "20 admit-host h3",
                "40 reinstall h3",
                "41 power-on h3",
                "55 expect-online all",
                "56 move-vm 1 h3",
                "65 expect-vm-among 1 001");
    }

    @Test
    void shouldNotPassMaintenanceOnToTheNextHost() {
        play(1, "15 maintenance h2", "30 remove-host h2", "30 admit-host h2", "50 power-on h2", "80 expect-online all");
    }

    @Test
    void shouldNotRemoveAnUnarmedHostThatMayStillRunAVm() {
        play(0, "15 disarm h2", "20 lose-host h2", "32 remove-host h2", "32 admit-host h2", "80 expect-starts 2 1");
    }

    @Test
    void shouldRemoveAnUnarmedHostOnceItIsConfirmedOff() {
        play(
                1,
                "15 disarm h2",
                "20 lose-host h2",
                "32 remove-host h2",
                "32 admit-host h2",
                "50 confirm-dead h2",
                "80 expect-vm-among 2 101");
    }

    /** The members no longer list the slot as excluded, and write nothing that would show that they are running. */
    @Test
    void shouldNotLetTheRemovedHostFormALivesetWithItsOldConfiguration() {
        RunReport report = play(
                1,
                "20 leave h3",
                "20 keep-config h3 for 100",
                "20 remove-host h3",
                "20 admit-host h3",
                "50 shut-down h2",
                "60 shut-down h1",
                "70 power-on h3",
                "119 expect-online none");
        assertTrue(report.coverage().count("ended CANNOT_ACCESS_STATEFILE") > 0);
    }

    @Test
    void shouldRefuseWhileAHostHasLastRunAnOlderRelease() {
        RunReport report = play(
                1,
                "12 leave h3",
                "12 remove-host h3",
                "30 older-release h2 for 40",
                "30 reset h2",
                "50 admit-host h3",
                "55 power-on h3",
                "69 expect-online 100",
                "110 expect-online all");
        assertTrue(report.coverage().count("changes of the pool REFUSED") > 5);
    }

    @Test
    void shouldReuseASlotUnderTheMajorityPolicy() {
        play(
                1,
                "12 switch-policy",
                "35 leave h3",
                "35 remove-host h3",
                "35 admit-host h3",
                "80 power-on h3",
                "100 expect-online all",
                "100 expect-died none");
    }
}
