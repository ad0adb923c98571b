package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator calls a host off whose daemon is down, while its libvirtd and its guest run on. */
@Tag("release")
class FalseConfirmationIT extends OperatorStory {
    @Test
    void shouldAcceptTheConfirmationOnlyOnceTheGuestIsGone() throws Exception {
        protect("db");
        pair.endDaemon("h1", "KILL");
        await("h1 has failed", () -> pair.ask("h2", "status").text().contains("confirm-dead"));

        assertHas(pair.ask("h2", "confirm-dead h1").text(), "h1 is not off: its hypervisor answers, and runs db");
        assertFalse(pair.machines.runs("h2", "db"));

        pair.type("h1", "virsh destroy db");
        await("h1 is confirmed", () -> pair.ask("h2", "confirm-dead h1").code() == 0);
        await("h2 runs db", () -> pair.machines.runs("h2", "db"));
        assertCountsOn("db");
    }
}
