package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every rule holds while agents end under running VMs, between any two effects, and are started again. */
@Tag("slow")
class AgentRestartsTest {

    private static Simulation simulation(int hosts) {
        return new Simulation(SimPools.fast(hosts), SimSettings.rough()).withSuccessors();
    }

    /** The naive way: the new agent counts the watchdog's time from when it has taken it up. */
    @Test
    void shouldSeeAnAgentThatFeedsBeforeItKnowsWhatTheFormerHasLeft() {
        BrokenSimulation broken = PlantedBug.FED_BEFORE_THE_FORMER_IS_KNOWN.in(simulation(3));
        Violation seen = null;
        for (long seed = 1; seed <= 20 && seen == null; seed++) {
            seen = broken.run(seed).violation();
        }
        assertNotNull(seen);
        assertEquals("FedByWrites", seen.checker());
    }

    /** The others count on the end of a host that has said goodbye, however soon somebody starts its agent again. */
    @Test
    void shouldNotGoOnAfterAFence() {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "4 enable-ha",
                "4 define-vm 1",
                "4 start-vm 1 h2",
                "20 cut-network h2 for 6",
                "20 when h2 fences restart-agent h2 for 0.01",
                "60 expect-online 111",
                "60 expect-starts 1 2");
        Simulation ours = new Simulation(SimPools.fast(3), SimSettings.calm());
        RunReport report = ours.play(timeline, 1);
        assertNull(report.violation(), () -> String.join("\n", report.story()));
        assertFalse(hasGoneOn(report), () -> String.join("\n", report.story()));
        assertTrue(hasGoneOn(PlantedBug.GOES_ON_AFTER_A_FENCE.in(ours).play(timeline, 1)));
    }

    @Test
    void shouldGiveNoVmAwayThatAStartOfTheFormerAgentMayStillBringUp() {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "4 enable-ha",
                "4 define-vm 1",
                "19 lose-answers h2 for 3",
                "20 start-vm 1 h2",
                "20.3 cordon h2", // or the VM would return to h2
                "21 restart-agent h2 for 0.1",
                "50 expect-vm-among 1 all",
                "50 expect-died none");
        Simulation ours = new Simulation(SimPools.fast(2), SimSettings.calm());
        boolean isCaught = false;
        for (long seed = 1; seed <= 10; seed++) {
            RunReport report = ours.play(timeline, seed);
            assertNull(report.violation(), () -> String.join("\n", report.story()));
            Violation planted = PlantedBug.FORMER_START_FORGOTTEN
                    .in(ours)
                    .play(timeline, seed)
                    .violation();
            isCaught |= planted != null && planted.checker().equals("AssignedUnclaimed");
        }
        assertTrue(isCaught);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldKeepEveryRuleAmongStrangeHostsAndOtherHandsToo(int hosts) {
        Campaign.play(60, simulation(hosts).withStrangeHosts().withOtherHands());
    }

    /** In these schedules the last words of a host's former life land late, just before another host's agent goes on. */
    @ParameterizedTest
    @ValueSource(longs = {4_001_180, 4_016_569})
    void shouldRemoveNoHostByTheLastWordsOfItsFormerLife(long seed) {
        assertNull(simulation(3).withStrangeHosts().withOtherHands().run(seed).violation());
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "3, 4011849, late writes hide the claims of a machine that is copied",
        "3, 4004028, a copy enters the liveset unheard",
        "4, 4003139, two copies join at once",
        "2, 4000595, an agent goes on after a move has failed",
        "2, 4016838, an agent ends while it arms the watchdog",
        "2, 4005807, an agent fences and ends before its manifest says armed",
        "4, 4007679, a VM is found while its destination is about to claim it",
        "4, 4028785, an agent goes on over stale reads",
        "4, 4027050, a manifest from before a new installation lands late",
        "3, 8008145, a VM is missing while another host expects it",
        "4, 8020493, the agent of a copy that has long taken over starts again"
    })
    void shouldKeepEveryRuleInRareSchedules(int hosts, long seed, String what) {
        assertNull(
                simulation(hosts).withStrangeHosts().withOtherHands().run(seed).violation(), what);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hang-calls", "fail-calls"})
    void shouldGoOnAndFollowANewMasterWhileTheHypervisorDoesNotAnswer(String fault) {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "8 enable-ha",
                "8 define-vm 1",
                "8 define-vm 2",
                "8 start-vm 1 h2",
                "20 " + fault + " h2 for 30",
                "21 restart-agent h2 for 0.1",
                "22 restart-agent h1 for 0.1",
                "30 start-vm 2 h1",
                "45 expect-vm 2 h1",
                "70 expect-died none",
                "70 expect-starts 1 1");
        RunReport report = new Simulation(SimPools.fast(2), SimSettings.calm()).play(timeline, 1);

        assertNull(report.violation(), () -> String.join("\n", report.story()));
    }

    private static boolean hasGoneOn(RunReport report) {
        return report.story().stream().anyMatch(line -> line.contains("goes on with the life"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldKeepEveryRuleWhileAgentsAreStartedAgain(int hosts) {
        Campaign.play(60, simulation(hosts), "agents that went on");
    }
}
