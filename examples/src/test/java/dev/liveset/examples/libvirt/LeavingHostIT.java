package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.control.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the domains when the real daemons leave the pool. */
@Tag("release")
class LeavingHostIT {
    @TempDir
    Path directory;

    @AfterEach
    void judgeLibvirtsLog() {
        new LibvirtLog(directory).assertOnly("");
    }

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

            pair.machines.virsh("h2", "create " + describe(pair, "firewall", pair.images()));
            Reply left = pair.ask("h2", "host maintenance");
            assertEquals(0, left.code());
            assertTrue(left.text().contains("still run there: firewall."), left::text);
            pair.machines.virsh("h2", "destroy firewall");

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

    /** The procedure of SETUP.md, "Remove Liveset", without the package manager. */
    @Test
    void shouldLeavePlainDomainsRunningWhenLivesetIsRemoved() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        try (DaemonPair pair = new DaemonPair(directory, "")) {
            pair.start();
            pair.machines.virsh("h1", "define " + describe(pair, "db", pair.images()) + "; autostart db; start db");
            pair.type("h1", pair.command("h1", "vm", "protect", "db"));
            await(
                    "db has moved",
                    () -> pair.ask("h1", "--wait vm migrate db h2").code() == 0);
            pair.machines.virsh("h1", "define " + describe(pair, "local", pair.stored()) + "; autostart local");
            Files.writeString(
                    pair.definitions()
                            .resolve(pair.machines.virsh("h1", "domuuid local").strip() + ".xml"),
                    pair.machines.virsh("h1", "dumpxml local"));
            assertEquals(0, pair.ask("h1", "vm add local").code());
            await(
                    "a local disk is a problem",
                    () -> pair.ask("h1", "vm get local cannot-start-on").text().equals("h1,h2"));
            pair.type("h1", pair.command("h1", "vm", "protect", "local", "--anyway"));
            await(
                    "a local disk is accepted",
                    () -> pair.ask("h1", "--wait vm start local h1").code() == 0);

            assertEquals(0, pair.ask("h1", "ha off").code());
            Map<String, String> guests = Map.of("h1", "local", "h2", "db");
            for (String host : LibvirtPair.NAMES) {
                pair.type(host, pair.command(host, "vm", "unprotect", guests.get(host)));
            }
            for (String host : LibvirtPair.NAMES) {
                pair.type(host, pair.command(host, "host", "stop"));
                pair.endDaemon(host, "TERM");
                pair.type(host, "rm -r /etc/libvirt/hooks/*.d/liveset /var/lib/libvirt/liveset-*");
            }

            for (String host : LibvirtPair.NAMES) {
                String vm = guests.get(host);
                assertEquals(vm, pair.machines.virsh(host, "list --all --name").strip());
                assertTrue(pair.machines.runs(host, vm) && pair.machines.isAutostarted(host, vm), vm);
                assertFalse(pair.machines.virsh(host, "dumpxml " + vm).contains("liveset:run"));
                pair.machines.virsh(host, "destroy " + vm + "; start " + vm);
            }
        }
    }

    private Path describe(DaemonPair pair, String name, Path images) throws Exception {
        pair.createDisk(name + ".qcow2");
        return Files.writeString(
                directory.resolve(name + ".xml"),
                WitnessGuest.definition(
                        name, "", images.resolve(name + ".qcow2"), directory.resolve(name + ".serial")));
    }
}
