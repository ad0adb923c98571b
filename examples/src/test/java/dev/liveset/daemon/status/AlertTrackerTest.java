package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.PaperViews;
import dev.liveset.member.Problem;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlertTrackerTest {
    private final AlertTracker alerts = new AlertTracker();
    private boolean seesVms = true;

    private String scan(String... troubles) {
        List<Problem> found = Arrays.stream(troubles)
                .map(about ->
                        about.startsWith("VM ") ? PaperViews.ofVm(about) : Problem.of("any", about, "what", "to do"))
                .toList();
        return String.join(
                " ",
                alerts.scan(new AlertTracker.Scan(found, seesVms)).stream()
                        .map(alert ->
                                (alert.isOver() ? "-" : "+") + alert.trouble().subject())
                        .toList());
    }

    @Test
    void shouldTellEachTroubleOnceAndItsEndOnce() {
        assertEquals("", scan("h3"));
        assertEquals("+h3", scan("h3", "web"));
        assertEquals("", scan("h3"), "web has started meanwhile");
        assertEquals("-h3", scan());
        assertEquals("", scan());
        assertEquals("", scan("h3"));
        assertEquals("+h3", scan("h3"), "again");
    }

    @Test
    void shouldNotEndTheAlertOfAVmWhileTheDiskDoesNotAnswer() {
        scan("VM web", "h3");
        scan("VM web", "h3");
        seesVms = false;
        assertEquals("-h3", scan());
        seesVms = true;
        assertEquals("", scan("VM web"));
        assertEquals("-VM web", scan());
    }

    @Test
    void shouldTellAnewAfterAnotherHostHasTold() {
        scan("h3");
        scan("h3");
        alerts.forget();
        assertEquals("", scan());
        assertEquals("", scan("h3"));
        assertEquals("+h3", scan("h3"));
    }

    @Test
    void shouldEndAnAlertWithItsLatestText() {
        Problem waiting = Problem.of("host", "beta", "1 VM has not restarted.", "");
        Problem restarted = Problem.of("host", "beta", "1 VM restarted on alpha.", "");
        alerts.scan(new AlertTracker.Scan(List.of(waiting), true));
        alerts.scan(new AlertTracker.Scan(List.of(waiting), true));

        assertEquals(List.of(), alerts.scan(new AlertTracker.Scan(List.of(restarted), true)));
        assertEquals(
                List.of(new AlertTracker.Alert(restarted, true)), alerts.scan(new AlertTracker.Scan(List.of(), true)));
    }

    @Test
    void shouldNotResolveAMissingWatchdogWhenItsHostFails() {
        AlertTracker tracker = new AlertTracker();
        Problem watchdog = PaperViews.ofHost(Problem.Code.HOST_UNARMED);
        Problem offline = PaperViews.ofHost(Problem.Code.HOST_FAILED);
        tracker.scan(new AlertTracker.Scan(List.of(watchdog), true));
        tracker.scan(new AlertTracker.Scan(List.of(watchdog), true));

        assertEquals(List.of(), tracker.scan(new AlertTracker.Scan(List.of(offline), true)));
        assertEquals(
                List.of(new AlertTracker.Alert(watchdog, true)), tracker.scan(new AlertTracker.Scan(List.of(), true)));
    }
}
