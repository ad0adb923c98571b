package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.PoolConfig;
import dev.liveset.PoolConfig.Policy;
import dev.liveset.TimingPresets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A host that is out neither delays nor endangers the others (PROTOCOL.md §6). h1 is the master. */
@Tag("slow")
class OutHostsTest {
    @ParameterizedTest
    @EnumSource(Policy.class)
    void shouldHaveANewMasterTwoSecondsAfterTheOldOneIsToldToLeave(Policy policy) {
        play(3, policy, "20 expect-master h1", "20 leave h1", "22 expect-online 011", "22 expect-master h2");
    }

    @ParameterizedTest
    @CsvSource({"3, XENSERVER", "2, MAJORITY"})
    void shouldOutliveAStorageStallDuringADepartureOrAReturn(int hosts, Policy policy) {
        for (double at : new double[] {20.05, 20.4, 30, 50.5}) {
            play(
                    hosts,
                    policy,
                    "20 leave h1",
                    at + " hang-all-storage for 20",
                    "50 power-on h1",
                    "76 expect-died none",
                    "76 expect-starts 1 1");
        }
    }

    @ParameterizedTest
    @CsvSource({"forward-commands", "own-scheduler"})
    void shouldOutliveALongOutageIfADeadHostIsConfirmedOff(String option) {
        play(
                3,
                Policy.XENSERVER,
                "0 " + option,
                "20 lose-host h1",
                "60 confirm-dead h1",
                "620 hang-all-storage for 80",
                "705 expect-died h1");
    }

    @ParameterizedTest
    @EnumSource(Policy.class)
    void shouldOutliveAStorageStallWhileThePolicyChanges(Policy policy) {
        play(3, policy, "20 switch-policy", "30 hang-all-storage for 20", "60 expect-died none");
    }

    @ParameterizedTest
    @EnumSource(Policy.class)
    void shouldNotLetAConfirmedHostFormAPoolBesideTheMemberThatHasNoStorage(Policy policy) {
        play(
                2,
                policy,
                "20 power-off h1 for 680",
                "60 confirm-dead h1",
                "620 hang-storage h2 for 300",
                "620 cut-link h1 h2 for 300",
                "850 expect-online 01",
                "850 expect-ended h1 BOOT_BLOCKED_BY_EXCLUDED",
                "850 expect-starts 1 1");
    }

    @ParameterizedTest
    @EnumSource(Policy.class)
    void shouldNotLetARestartedHostFormAPoolBeforeTheMemberWithoutStorageIsReset(Policy policy) {
        play(
                2,
                policy,
                "20 power-off h1 for 25",
                "45 cut-link h1 h2 for 300",
                "80 hang-storage h2 for 300",
                "130 expect-online 01",
                "130 expect-starts 1 1",
                "220 expect-vm 1 h1");
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void shouldRestartAVmWithin22SecondsUnderTheMajorityPolicy(int hosts) {
        play(
                hosts,
                Policy.MAJORITY,
                "10 move-vm 1 h1",
                "30 expect-vm 1 h1",
                "30 lose-host h1",
                "52 expect-vm-among 1 all-but-h1");
    }

    @ParameterizedTest
    @EnumSource(Policy.class)
    void shouldCarryOutACommandThatArrivesDuringARound(Policy policy) {
        play(
                3,
                policy,
                "20 lose-host h3",
                "34 shutdown-vm 1",
                "36 expect-answer DONE",
                "36 expect-vm 1 h2",
                "42 expect-no-vm 1");
    }

    private static void play(int hosts, Policy policy, String... lines) {
        List<String> timeline = new ArrayList<>(List.of("0 forward-commands"));
        timeline.addAll(List.of(lines));
        for (int host = 1; host <= hosts; host++) {
            timeline.add("0 power-on h" + host);
        }
        timeline.addAll(List.of("3 enable-ha", "3 define-vm 1", "6 start-vm 1 h2"));
        PoolConfig pool = SimPools.withTimings(hosts, TimingPresets.balanced()).withPolicy(policy);
        RunReport report = new Simulation(pool, SimSettings.calm()).play(timeline, 1);
        assertNull(
                report.violation(),
                () -> report.violation() + " " + List.of(lines) + "\n" + String.join("\n", report.story()));
    }
}
