package dev.liveset.tools.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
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
            new LibvirtLog(directory).assertOnly("images/broken");
        }
    }

    private static void order(DaemonPair pair, String words) throws Exception {
        DaemonPair.await(words, () -> pair.ask("h1", words).code() == 0);
    }
}
