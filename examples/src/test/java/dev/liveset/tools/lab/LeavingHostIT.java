package dev.liveset.tools.lab;

import static dev.liveset.tools.lab.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a stopped VM's domain goes when the real daemons leave the pool. */
@Tag("slow")
class LeavingHostIT {
    @TempDir
    Path directory;

    @Test
    void shouldPassASavedVmOnWithItsSnapshotsAndLeaveItToTheLastHost() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        try (DaemonPair pair = new DaemonPair(directory, "")) {
            pair.start();
            String uuid = UUID.randomUUID().toString();
            pair.createDisk("db.qcow2");
            Files.writeString(
                    pair.definitions().resolve(uuid + ".xml"),
                    WitnessGuest.definition("db", uuid, pair.images().resolve("db.qcow2"), directory.resolve("log")));
            await("db is added", () -> pair.ask("h1", "vm add db").code() == 0);
            await("db runs", () -> pair.ask("h1", "--wait vm start db h2").code() == 0);
            pair.machines.virsh("h2", "snapshot-create-as db kept; desc db --live remembered; managedsave db");
            await("db is saved", () -> pair.ask("h2", "vm show db").text().contains("stopped"));

            assertEquals(0, pair.ask("h2", "host maintenance").code());

            await(
                    "h1 has the domain",
                    () -> pair.machines.virsh("h1", "snapshot-list db").contains("kept"));
            assertEquals("", pair.machines.virsh("h2", "list --all --name").strip());
            await("db runs", () -> pair.ask("h1", "--wait vm start db").code() == 0);
            assertTrue(pair.machines.virsh("h1", "desc db").contains("remembered"));

            await("db has stopped", () -> pair.ask("h1", "--wait vm stop db").code() == 0);
            pair.endDaemon("h1", "TERM");
            assertTrue(pair.machines.virsh("h1", "snapshot-list db").contains("kept"));
        }
    }
}
