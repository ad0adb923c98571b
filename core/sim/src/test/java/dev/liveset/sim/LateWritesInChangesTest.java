package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.runs.Scenario;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host that is added or removed forms no second liveset when late writes hide members that have lost the storage. */
@Tag("slow")
class LateWritesInChangesTest {
    @Test
    void shouldKeepEveryRuleInRandomSchedules() {
        Campaign.play(400, seed -> new ScheduleRunner(LateWritesInChanges.schedule(seed), true).run());
    }

    /** After the second change, the added host is no newcomer, so only the members' leases keep the pool safe. */
    @Test
    void shouldNotInheritTheEntryOfAVacantSlotAsSettled() {
        play(3, """
                20 switch-off h3
                30 remove-host h3
                35 late-goodbye h1 for 60
                35 reboot h1
                55 add-host h3
                65 move-statefile 1
                90 hang-storage h1 for 50
                90 hang-storage h2 for 50
                90 split 110 for 50
                96 power-on h3
                """);
    }

    @ParameterizedTest
    @ValueSource(doubles = {67.5, 67.8, 68.1, 68.4})
    void shouldNotTakeMembersForDeadThatHaveYetToSwitch(double outageSecond) {
        play(3, """
                20 switch-off h3
                30 remove-host h3
                45 late-goodbye h2 for 40
                45 reboot h2
                65 add-host h3
                AT hang-storage h1 for 60
                AT hang-storage h2 for 60
                AT split 110 for 60
                86 power-on h3
                """.replace("AT", String.valueOf(outageSecond)));
    }

    @Test
    void shouldWarnAndGiveUpWhileALateWriteCanHideARemoval() {
        RunReport report = play(2, """
                20 switch-off h2
                30 late-goodbye h1 for 55
                30 reboot h1
                65 remove-host h2
                75 hang-storage h1 for 50
                75 split 10 for 50
                86 power-on h2
                """);
        assertTrue(report.story().stream().anyMatch(line -> line.contains("a host was removed from the pool")));
    }

    /** The storage returns while h1 starts with the edition that it remembers, in which it would not wait for h2. */
    @ParameterizedTest
    @CsvSource({"xenserver, fail-storage", "xenserver, hang-storage", "majority, fail-storage", "majority, hang-storage"
    })
    void shouldNotStartWithARemovalThatALateWriteHasUndone(String policy, String fault) {
        RunReport report = play(2, policy, """
                20 switch-off h2
                30 late-goodbye h1 for 55
                30 reboot h1
                65 remove-host h2
                71 split 10 for 80
                71 FAULT h1 for 61
                86 power-on h2
                130 hang-storage h2 for 30
                220 expect-online 11
                """.replace("FAULT", fault));
        assertTrue(report.story().stream().anyMatch(line -> line.matches(".*h2 +STARTED, liveset 01.*")));
    }

    /** One late goodbye hides the removal, so h2 forms. The next one restores it, before h1 boots. */
    @ParameterizedTest
    @CsvSource({"xenserver, 131", "majority, 131", "xenserver, 900", "majority, 900"})
    void shouldWaitForARemovedHostThatHasFormedBetweenTwoLateWrites(String policy, int outage) {
        RunReport report = play(2, policy, """
                20 switch-off h2
                30 late-goodbye h1 for 55
                30 reboot h1
                65 remove-host h2
                70 late-goodbye h1 for 45
                70 switch-off h1
                86 power-on h2
                %d split 10 for 100
                %d hang-storage h2 for 40
                %d power-on h1
                %d expect-online 11
                """.formatted(outage - 1, outage, outage + 1, outage + 200));
        assertTrue(report.story().stream().anyMatch(line -> line.matches(".*h2 +STARTED, liveset 01.*")));
    }

    @Test
    void shouldKeepTheRemovalOfAHostThatHasDiedAsTheOnlyMember() {
        RunReport report = play(2, """
                20 switch-off h1
                40 lose-host h2
                50 power-on h1
                70 confirm-dead h2
                100 remove-host h2
                130 reset h1
                160 expect-online 10
                """);
        assertTrue(report.story().stream().anyMatch(line -> line.matches("\\s*13\\d\\..*h1 +STARTED, liveset 10.*")));
    }

    /** The removed host forms alone, and its next changes use the numbers of the lost editions again. */
    @Test
    void shouldFollowTheStatefileToAnotherEditionWithTheSameNumber() {
        RunReport report = new ScheduleRunner(LateWritesInChanges.schedule(143007448), true).run();
        assertNull(report.violation(), () -> String.join("\n", report.story()));
    }

    @Test
    void shouldOutlastAnOutageAfterRebootsIfTheRemovalIsOld() {
        play(3, """
                20 switch-off h3
                30 remove-host h3
                650 reboot h1
                680 reboot h2
                710 hang-all-storage for 60
                780 expect-online 110
                780 expect-rule-2 000
                780 expect-death h1 reboot
                780 expect-death h2 reboot
                """);
    }

    @Test
    void shouldLetANewHostFormAloneOnceTheMembersHaveSwitched() {
        play(3, """
                20 switch-off h3
                30 remove-host h3
                40 switch-off h2
                50 admit-host h3
                60 switch-off h1
                65 power-on h3
                110 expect-online 001
                """);
    }

    private static RunReport play(int hosts, String timeline) {
        return play(hosts, "xenserver", timeline);
    }

    private static RunReport play(int hosts, String policy, String timeline) {
        Map<String, String> setup = Map.of("hosts", String.valueOf(hosts), "vms", "1", "policy", policy);
        RunReport report =
                Scenario.of(setup, timeline.lines().toList(), key -> key).get(0).play();
        assertNull(report.violation(), () -> String.join("\n", report.story()));
        return report;
    }
}
