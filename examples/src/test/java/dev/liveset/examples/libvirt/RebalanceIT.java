package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three real libvirt daemons fill a repaired host by themselves. Most of the time goes into the five minutes' wait. */
@Tag("release")
class RebalanceIT extends OperatorStory {
    @Override
    List<String> hosts() {
        return List.of("h1", "h2", "h3");
    }

    @Test
    @Timeout(900)
    void shouldFillARepairedHostByALiveMigration() throws Exception {
        for (String host : hosts()) {
            define(host, "on-" + host, "");
            pair.type(host, "liveset vm protect on-" + host);
            start("on-" + host, host);
        }
        pair.type("h1", "liveset ha rebalance auto");
        assertFalse(order("status").contains("Advice"));

        pair.powerOff("h3");
        await("h3 is confirmed off", () -> pair.ask("h1", "confirm-dead h3").code() == 0);
        await("the VM has restarted", () -> order("--all why on-h3").contains("after h3 failed"));
        pair.powerOn("h3");
        pair.startDaemon("h3");
        pair.awaitWhole();
        await("the status advises a rebalance", () -> order("status").contains("Advice: 1 migration would even out"));
        assertEquals("", runningOnH3());

        assertTrue(DaemonPair.within(Duration.ofMinutes(7), () -> !runningOnH3().isEmpty()));
        String moved = runningOnH3();
        await(
                "the journal says why",
                () -> order("--all why " + moved).contains("to h3 to even out the use of memory"));
        for (String host : hosts()) {
            assertCountsOn("on-" + host);
        }
        assertEquals(
                moved.equals("on-h3") ? 2 : 1,
                WitnessGuest.lines(log(moved)).stream()
                        .map(line -> line.substring(0, 8))
                        .distinct()
                        .count(),
                "boots of " + moved);
        assertFalse(order("status").contains("Advice"));
    }

    private String runningOnH3() throws Exception {
        return pair.type("h3", "virsh list --name").strip();
    }
}
