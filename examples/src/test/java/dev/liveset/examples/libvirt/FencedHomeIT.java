package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
class FencedHomeIT {
    @TempDir
    Path directory;

    @Test
    void shouldGiveAFencedHostsDomainsToAMember() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        try (DaemonPair pair = new DaemonPair(directory, "")) {
            pair.start();
            List<String> names = List.of("stopped", "tied", "broken");
            for (String name : names) {
                String uuid = UUID.randomUUID().toString();
                pair.createDisk(name);
                Files.writeString(
                        pair.definitions().resolve(uuid + ".xml"),
                        WitnessGuest.definition(name, uuid, pair.images().resolve(name), directory.resolve(name)));
                order(pair, "vm add " + name);
                order(pair, "--wait vm start " + name + " h2");
            }
            failAStartOnH2(pair, "tied");
            pair.machines.virsh("h2", "snapshot-create-as stopped kept");
            order(pair, "--wait vm stop stopped");
            order(pair, "vm set tied hosts=h2");

            pair.powerOff("h2");
            Files.move(pair.stored().resolve("broken"), pair.stored().resolve("mended"));
            assertEquals("", pair.machines.virsh("h1", "list --all --name").strip());
            order(pair, "confirm-dead h2");

            DaemonPair.await(
                    "h1 has the domains",
                    () -> pair.machines
                            .virsh("h1", "list --all --name")
                            .lines()
                            .toList()
                            .containsAll(names));
            DaemonPair.await(
                    "h1 has the snapshot",
                    () -> pair.machines.virsh("h1", "snapshot-list stopped").contains("kept"));
            order(pair, "--wait vm stop broken");
            pair.machines.virsh(
                    "h1",
                    "define "
                            + Files.writeString(
                                    directory.resolve("edit"),
                                    pair.machines
                                            .virsh("h1", "dumpxml broken")
                                            .replace("images/broken", "images/mended")));
            order(pair, "--wait vm start broken");
            new LibvirtLog(directory).assertOnly("images/broken|qemu.d/refuse");
        }
    }

    /** These hosts have no watchdog, so the VM goes to another one only by a command. It ends up on h2 again. */
    private void failAStartOnH2(DaemonPair pair, String vm) throws Exception {
        order(pair, "--wait vm stop " + vm);
        Path hook = directory.resolve("h2/etc/hooks/qemu.d/refuse");
        Files.writeString(hook, "#!/bin/sh\ncat >/dev/null\n[ $2 != prepare ]\n");
        LibvirtPair.run("chmod", "+x", hook.toString());
        order(pair, "vm start " + vm + " h2");
        DaemonPair.await(
                "the advice names h2", () -> pair.ask("h1", "why " + vm).text().contains("only on h2"));

        order(pair, "--wait vm stop " + vm);
        order(pair, "--wait vm start " + vm + " h1");
        Files.delete(hook);
        order(pair, "--wait vm migrate " + vm + " h2");
    }

    private static void order(DaemonPair pair, String words) throws Exception {
        DaemonPair.await(words, () -> pair.ask("h1", words).code() == 0);
    }
}
