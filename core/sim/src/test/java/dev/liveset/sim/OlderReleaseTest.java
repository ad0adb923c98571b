package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A release before 0.8.0 and this one never share a liveset, and no host is reset for it. */
class OlderReleaseTest {
    private static void play(String olderHosts, String... lines) {
        List<String> timeline = new ArrayList<>();
        for (String host : olderHosts.split(" ", -1)) {
            timeline.add("0 older-release " + host + " for 15");
        }
        timeline.addAll(List.of("0 power-on h1", "0 power-on h2", "0 power-on h3"));
        timeline.addAll(List.of(lines));
        RunReport report = new Simulation(SimPools.fast(3), SimSettings.calm()).play(timeline, 1);
        assertNull(report.violation(), () -> report.violation() + "\n" + String.join("\n", report.story()));
    }

    @Test
    void shouldJoinOnlyOnceTheOthersRunTheLastRelease() {
        play(
                "h1 h2 h3",
                "9 enable-ha",
                "16 leave h3",
                "25 power-on h3",
                "40 expect-online 110",
                "40 expect-ended h3 RELEASE_TOO_OLD",
                "40 last-release h1 for 20",
                "40 last-release h2 for 20",
                "41 restart-agent h1 for 0.5",
                "46 restart-agent h2 for 0.5",
                "70 expect-online all",
                "70 expect-died none");
    }

    @Test
    void shouldStartAPoolThatLostItsPowerUnderAnOlderRelease() {
        play(
                "h1 h2 h3",
                "9 enable-ha",
                "9 define-vm 1",
                "9 start-vm 1 h1",
                "14 expect-vm 1 h1",
                "16 power-off h1 for 5",
                "16 power-off h2 for 5",
                "16 power-off h3 for 5",
                "60 expect-online all",
                "60 expect-starts 1 2");
    }

    @Test
    void shouldResumeBesideAnOlderHostBecauseARefusalWouldResetTheMachine() {
        play("h1 h2 h3", "9 enable-ha", "16 restart-agent h1 for 0.5", "30 expect-online all", "30 expect-died none");
    }

    @Test
    void shouldLetAHostReturnWhileAnOlderOneIsKeptOut() {
        play(
                "h1 h2 h3",
                "16 power-off h1 for 5",
                "16 power-off h2 for 5",
                "16 power-off h3 for 5",
                "50 enable-ha",
                "52 leave h3",
                "55 older-release h3 for 45",
                "60 power-on h3",
                "70 leave h2",
                "80 power-on h2",
                "95 expect-online 110");
    }
}
