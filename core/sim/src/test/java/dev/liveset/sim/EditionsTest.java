package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.sim.world.SimPool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool changes while it runs (EDITIONS.md): hosts come and go, timings, policy and disk change, while VMs run and faults happen. */
@Tag("slow")
class EditionsTest {

    private static void play(int hosts, String... lines) {
        List<String> timeline = new ArrayList<>(List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "9 enable-ha",
                "9 define-vm 1",
                "9 start-vm 1 h1",
                "9 define-vm 2",
                "9 start-vm 2 h2"));
        timeline.addAll(lines[0].startsWith("0 ") ? 0 : timeline.size(), List.of(lines));
        RunReport report = new Simulation(SimPools.fast(hosts), SimSettings.calm()).play(timeline, 1);
        assertNull(report.violation(), () -> report.violation() + "\n" + String.join("\n", report.story()));
    }

    @Test
    void shouldAddAHostWhileVmsRun() {
        play(
                4,
                "20 add-host h4",
                "28 power-on h4",
                "45 expect-online all",
                "45 expect-died none",
                "45 expect-starts 1 1",
                "45 expect-starts 2 1");
    }

    /** The members put the switch off for their hanging calls, and then live by rule 2 without knowing the new host. */
    @Test
    void shouldNotLetANewHostFormThePoolWhileMembersHaveNotSwitched() {
        play(
                4,
                "12 define-vm 3",
                "12 start-vm 3 h3",
                "17 hang-calls h1 for 9",
                "17 hang-calls h2 for 9",
                "17 hang-calls h3 for 9",
                "18 define-vm 4",
                "18 start-vm 4 h1",
                "18 define-vm 5",
                "18 start-vm 5 h2",
                "18 define-vm 6",
                "18 start-vm 6 h3",
                "20.5 add-host h4",
                "23 fail-storage h1 for 100",
                "23 fail-storage h2 for 100",
                "23 fail-storage h3 for 100",
                "24 cut-network h4 for 100",
                "24 power-on h4",
                "100 expect-rule-2 1110",
                "100 expect-online 1110",
                "100 expect-starts 1 1");
    }

    @Test
    void shouldRemoveAHostAndGiveItsPlaceToAnother() {
        play(
                3,
                "20 leave h3",
                "20 remove-host h3",
                "40 power-on h3",
                "50 expect-online 110",
                "51 add-host h3",
                "70 expect-online all",
                "70 expect-died none",
                "70 expect-starts 1 1",
                "70 expect-starts 2 1");
    }

    @Test
    void shouldTakeOnOtherTimings() {
        play(
                3,
                "20 stretch-timings 300",
                "60 expect-online all",
                "60 expect-died none",
                "61 power-off h3 for 90",
                "90 stretch-timings 100",
                "160 expect-online all",
                "160 expect-died 001",
                "160 expect-starts 1 1",
                "160 expect-starts 2 1");
    }

    /** The presets differ up to sixtyfold, and in one of them the two watchdog timeouts differ. */
    @ParameterizedTest
    @CsvSource({
        "fast, patient, XENSERVER",
        "patient, fast, XENSERVER",
        "patient, fast, MAJORITY",
        "patient, balanced, XENSERVER",
        "balanced, fast, XENSERVER"
    })
    void shouldGoFromPresetToPresetWithoutAReset(String from, String to, PoolConfig.Policy policy) {
        PoolConfig pool = SimPools.withTimings(3, TimingPresets.named(from)).withPolicy(policy);
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "40 enable-ha",
                "40 define-vm 1",
                "40 start-vm 1 h2",
                "70 take-timings " + to,
                "900 expect-died none",
                "900 expect-starts 1 1",
                "901 power-off h2 for 200",
                (to.equals("patient") ? "1010" : "931") + " expect-vm-among 1 101");
        RunReport report = new Simulation(pool, SimSettings.calm()).play(timeline, 1);
        assertNull(report.violation(), () -> report.violation() + "\n" + String.join("\n", report.story()));
    }

    /** Only by a majority does a host outlive the loss of its own storage. */
    @Test
    void shouldTakeOnTheOtherPolicyWhileAHostIsDown() {
        play(
                3,
                "20 power-off h3 for 35",
                "30 switch-policy",
                "70 expect-online all",
                "71 fail-storage h2 for 15",
                "100 expect-died 001",
                "100 expect-starts 2 1",
                "101 switch-policy",
                "130 fail-storage h2 for 15",
                "170 expect-died 011",
                "170 expect-starts 1 1");
    }

    /** The blocks that die are those of the first disk. */
    @Test
    void shouldMoveTheStatefileWhileAHostIsDownAndTakeMoreVms() {
        List<String> lines = new ArrayList<>(List.of(
                "20 power-off h3 for 35",
                "30 move-statefile 200",
                "50 dead-block h1 for 90",
                "50 dead-block h2 for 90",
                "70 expect-online all",
                "70 expect-died 001",
                "70 expect-starts 1 1"));
        for (int vm = 3; vm <= SimPool.MAX_VMS + 1; vm++) {
            lines.add("71 define-vm " + vm);
        }
        lines.addAll(List.of("110 expect-answer DONE", "111 power-off h1 for 30", "135 expect-vm-among 1 011"));
        play(3, lines.toArray(String[]::new));
    }

    /** The only member leaves the old disk within half a second, while a host that is cut off starts there. */
    @Test
    void shouldFormNoLivesetOnTheOldDiskWhenTheStatefileMovesDuringAStart() {
        assertNull(new Simulation(SimPools.fast(2), SimSettings.rough())
                .withChanges()
                .run(9_001_339)
                .violation());
    }

    /** In 101 an agent comes back just as it is missed. In 170 a section from before a join lands late. */
    @ParameterizedTest
    @ValueSource(longs = {101, 170})
    void shouldResetNoHealthyHost(long seed) {
        RunReport report = new Simulation(SimPools.fast(2), SimSettings.rough())
                .withChanges()
                .tell(seed);

        assertNull(report.violation());
        assertTrue(report.story().stream().noneMatch(line -> line.contains("has removed this host")));
    }

    @Test
    void shouldLoseNoOrderWhenLateWritesHideTheTableWhileAgentsSwitch() {
        assertNull(new Simulation(SimPools.fast(2), SimSettings.rough())
                .withChanges()
                .run(7305)
                .violation());
    }

    @Test
    void shouldResetNoHostWhenLateWritesHideItsManifestWhileAgentsSwitch() {
        assertNull(new Simulation(SimPools.fast(4), SimSettings.rough())
                .withChanges()
                .run(9_107_902)
                .violation());
    }

    /** By a majority, the last member waits in a round for hosts that start, and those for its switch. */
    @Test
    void shouldTakeOnADecidedChangeInARoundThatDoesNotEnd() {
        assertNull(new Simulation(SimPools.fast(3), SimSettings.rough())
                .withChanges()
                .run(9_110_983)
                .violation());
    }

    /** Each finds the old section of the other one like its own configuration, and both show themselves at once. */
    @Test
    void shouldFormNoLivesetOfTwoHostsThatStartWithDifferentEditions() {
        assertNull(new Simulation(SimPools.fast(2), SimSettings.rough())
                .withChanges()
                .run(9_115_665)
                .violation());
    }

    /** HA is switched off, and the agent stands still between the stop of its watchdog and the event that confirms it. */
    @Test
    void shouldNotResetAHostThatPausedRightAfterItsWatchdogWasDisarmed() {
        assertNull(new Simulation(SimPools.fast(3), SimSettings.rough())
                .withSuccessors()
                .withChanges()
                .run(9_502_299)
                .violation());
    }

    /** In both the storage fails while an agent is replaced, which is two faults at once. */
    @ParameterizedTest
    @CsvSource({"3, 9201219", "4, 9201771"})
    void shouldNotBlameAHarmlessFaultForAChangeOfAgentsBesideIt(int hosts, long seed) {
        assertNull(new Simulation(SimPools.fast(hosts), SimSettings.rough())
                .withSuccessors()
                .withChanges()
                .run(seed)
                .violation());
    }

    @Test
    void shouldRestoreAPoolThatWasDeclaredInvalidWhileItsStatefileMoved() {
        assertNull(new Simulation(SimPools.fast(3), SimSettings.rough())
                .withSuccessors()
                .withChanges()
                .run(9_205_186)
                .violation());
    }

    /** A bit has rotted where a pool with a key has the signature. */
    @Test
    void shouldLetAToolRestoreAnInvalidPoolWhoseGlobalSectionHasRotted() {
        assertNull(new Simulation(SimPools.fast(3), SimSettings.rough())
                .withChanges()
                .run(9_104_959)
                .violation());
    }

    /** The successor of h2 has forgotten which boot of h3 was a member, and h1 hears the next boot. */
    @Test
    void shouldEndARemovalByAMajorityThatASuccessorBeginsAnew() {
        play(3, "20 switch-policy", "50 reset h3", "51 restart-agent h2 for 1.5", "110 expect-online all");
    }

    /** The old host of the VM keeps its claim for a while after a crash, and the master that took the order is gone by then. */
    @Test
    void shouldShutDownAVmThatWasMovedByHandAlthoughTheMasterChanges() {
        play(
                3,
                "0 live-moves",
                "20 move-by-hand 2 h3",
                "21 restart-agent h2 for 1.2",
                "25 shutdown-vm 2",
                "26 restart-agent h1 for 0.1",
                "60 expect-no-vm 2");
    }

    @Test
    void shouldSeeAHostThatOutlivesItsNewTimings() {
        BrokenSimulation broken = PlantedBug.FORMER_TIMINGS_FORGOTTEN.in(
                new Simulation(SimPools.fast(3), SimSettings.rough()).withChanges());
        Violation seen = null;
        for (long seed = 1; seed <= 40 && seen == null; seed++) {
            seen = broken.run(seed).violation();
        }
        assertNotNull(seen);
        assertEquals("FedByWrites", seen.checker());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldKeepEveryRuleWhileThePoolChanges(int hosts) {
        Campaign.play(
                40,
                new Simulation(SimPools.fast(hosts), SimSettings.rough()).withChanges(),
                "agents that took on a change of the pool");
    }
}
