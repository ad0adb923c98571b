package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.machines.Timeline.Entry;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two Xen hosts with a PV guest. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class XenHostsE2E extends XenMachinesTest {
    XenHostsE2E() {
        super(false);
    }

    @Order(1)
    @Test
    void shouldRestartTheGuestAfterAPowerCut() {
        survive(Fault.POWER_CUT, guestHost());
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource(names = {"NETWORK_CABLE_PULLED", "STORAGE_PULLED"})
    void shouldSurviveAPulledCable(Fault fault) {
        survive(fault, guestHost());
    }

    @Order(2)
    @Test
    void shouldLeaveARebootingGuestAlone() {
        Timeline timeline = pool().timeline();
        Machine host = guestHost();
        double begun = timeline.note("test", "the guest reboots");
        host.run("/usr/sbin/xl reboot " + VM); // Like Ctrl-Alt-Del: the guest's kernel decides to reboot.
        timeline.await("the guest is back", begun, GUEST_SECONDS, entry -> entry.is(host.name(), VM + " runs on"));
        allIsWellAgain();

        List<Entry> byThePool =
                timeline.all(begun, entry -> entry.what().matches(".*" + VM + " (started|stopped|did not start).*"));
        assertEquals(List.of(), byThePool, timeline::transcript);
    }

    @Order(3)
    @Test
    void shouldReportAGuestThatXlStarted() {
        Timeline timeline = pool().timeline();
        Machine host = guestHost();
        double begun = timeline.note("test", "xl creates a guest");
        // The guest waits for a root disk that never comes, but its kernel already obeys a request to shut down.
        host.run(
                "/usr/sbin/xl create /dev/null 'name=\"stray\"' 'kernel=\"/usr/lib/vmlinux\"' 'extra=\"root=/dev/xvdz rootwait"
                        + " quiet mitigations=off init_on_alloc=0 cryptomgr.notests audit=0\"' memory=128 >/dev/console 2>&1");
        Entry report =
                timeline.await("it is reported", begun, GUEST_SECONDS, entry -> entry.is(host.name(), "guest stray"));
        String advised = report.what().substring(report.what().indexOf("xl shutdown"));
        // A guest that has already crashed must not count as shut down.
        host.run("if /usr/sbin/xl domid stray; then while /usr/sbin/" + advised
                + "; /usr/sbin/xl domid stray; do sleep 5; done; echo stray has ended; fi >/dev/console 2>&1");
        timeline.await(
                "the advice has ended it", begun, GUEST_SECONDS, entry -> entry.is(host.name(), "stray has ended"));
        allIsWellAgain();

        assertEquals(List.of(), timeline.all(0, entry -> entry.what().contains("guest " + VM)), timeline::transcript);
    }
}
