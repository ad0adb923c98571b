package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlertTrackerTest {
    private final AlertTracker alerts = new AlertTracker();
    private boolean seesVms = true;

    private String scan(String... troubles) {
        List<Trouble> found = Arrays.stream(troubles)
                .map(about -> new Trouble(about, "CODE", 0, "what", "to do"))
                .toList();
        return String.join(
                " ",
                alerts.scan(new AlertTracker.Scan(found, seesVms)).stream()
                        .map(alert ->
                                (alert.isOver() ? "-" : "+") + alert.trouble().about())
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
        Trouble waiting = new Trouble("host beta", "HA_HOST_FAILED", 0, "1 VM has not restarted.", "");
        Trouble restarted = new Trouble("host beta", "HA_HOST_FAILED", 0, "1 VM restarted on alpha.", "");
        alerts.scan(new AlertTracker.Scan(List.of(waiting), true));
        alerts.scan(new AlertTracker.Scan(List.of(waiting), true));

        assertEquals(List.of(), alerts.scan(new AlertTracker.Scan(List.of(restarted), true)));
        assertEquals(
                List.of(new AlertTracker.Alert(restarted, true)), alerts.scan(new AlertTracker.Scan(List.of(), true)));
    }

    @Test
    void shouldNotResolveAMissingWatchdogWhenItsHostFails() {
        AlertTracker tracker = new AlertTracker();
        Trouble watchdog = Trouble.ofWatchdog("beta", 0);
        Trouble offline = new Trouble("host beta", "HA_HOST_FAILED", 0, "beta is offline.", "");
        tracker.scan(new AlertTracker.Scan(List.of(watchdog), true));
        tracker.scan(new AlertTracker.Scan(List.of(watchdog), true));

        assertEquals(List.of(), tracker.scan(new AlertTracker.Scan(List.of(offline), true)));
        assertEquals(
                List.of(new AlertTracker.Alert(watchdog, true)), tracker.scan(new AlertTracker.Scan(List.of(), true)));
    }
}
