package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real daemons keep a VM off a copy of its share and off another template, and let it onto the right ones. */
@Tag("release")
class OldCopiesIT {
    private static final String TEMPLATE = "/var/lib/libvirt/template.qcow2";
    private static final String REFUSAL = "does not see the disks";

    @TempDir
    Path directory;

    private final String uuid = UUID.randomUUID().toString();
    private DaemonPair pair;

    @BeforeEach
    void startPool() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        pair = new DaemonPair(directory, "");
        pair.start();
        pair.createDisk("db");
    }

    @AfterEach
    void powerOff() {
        if (pair != null) {
            pair.close();
        }
    }

    @Test
    void shouldRefuseACopyOfTheShareUnlessItWasMadeAfterTheStop() throws Exception {
        startOnFirstHost();
        mountCopy("h2", "young");
        assertStaysOnFirstHost();

        pair.type("h2", "umount -l images");
        awaitRuledOut("");
        mountCopy("h2", "older");
        String counted = shared(".marks/" + uuid + ".counts");
        await("the next count", () -> !shared(".marks/" + uuid + ".counts").equals(counted));
        IOException refusal = assertThrows(
                IOException.class,
                () -> pair.machines.virsh("h1", "migrate db --live --p2p --tunnelled " + pair.machines.uri("h2")));
        assertTrue(refusal.getMessage().contains(REFUSAL), refusal::getMessage);

        order("--wait --force vm stop db");
        mountCopy("h1", "final");
        assertFalse(pair.ask("h1", "--wait vm start db h2").code() == 0 && pair.machines.runs("h2", "db"));
        order("--wait vm start db h1");
        pair.type("h2", "umount -l images && " + DaemonPair.MOUNT + "final images");
        order("--wait vm migrate db h2");
        assertCountsWithoutLoss();
    }

    @Test
    void shouldRefuseATemplateThatDiffersInOneBlock() throws Exception {
        startOnLocalTemplates();

        pair.type("h2", "qemu-io -c 'write -P 2 20001k 512' " + TEMPLATE);
        assertStaysOnFirstHost();
        awaitRuledOut("h2");

        pair.type("h2", "cp template " + TEMPLATE);
        order("--wait vm migrate db h2");
        assertCountsWithoutLoss();
    }

    @Test
    void shouldStartOnlyAsAdvisedAfterAnOfflineCommitIntoALocalTemplate() throws Exception {
        startOnLocalTemplates();
        order("--wait --force vm stop db");
        pair.type("h1", "qemu-img commit images/db");

        for (String host : LibvirtPair.NAMES) {
            await(
                    host + " has the doubt",
                    () -> pair.attempt(host, "liveset doctor --here").contains("once every host has the merged file"));
        }
        assertFalse(pair.ask("h1", "--wait vm start db h2").code() == 0);
        pair.type("h1", "cp " + TEMPLATE + " merged");
        pair.type("h2", "cp merged " + TEMPLATE);
        order("--wait --anyway vm start db h2");
        assertCountsWithoutLoss();
        order("--wait vm migrate db h1");
        assertCountsWithoutLoss();
    }

    @Test
    void shouldRefuseAMigrationOntoASnapshotThatHasTheSharedFilesToo() throws Exception {
        startOnFirstHost();
        await(
                "h2 knows the image",
                () -> pair.attempt("h2", "cat /run/libvirt/liveset/*.data").contains("inode"));
        pair.idle("h1", "db", directory.resolve("serial"));
        pair.copySharedFiles("h2", "shared");
        // A link keeps the inode number of the image, as a snapshot by the storage does.
        pair.type(
                "h2",
                "cp -a stored snapshot && ln -f stored/db snapshot/db"
                        + " && %1$ssnapshot images && %1$sshared domains".formatted(DaemonPair.MOUNT));
        assertStaysOnFirstHost();

        pair.type("h2", "umount -l images domains");
        order("--wait vm migrate db h2");
        pair.wake("h2", "db");
        assertCountsWithoutLoss();
    }

    private void startOnLocalTemplates() throws Exception {
        pair.type("h1", "qemu-io -c 'write -P 1 1M 30M' stored/db && mv stored/db template");
        for (String host : LibvirtPair.NAMES) {
            pair.type(host, "cp template " + TEMPLATE);
        }
        pair.type("h1", "qemu-img create -f qcow2 -F qcow2 -b " + TEMPLATE + " images/db");
        startOnFirstHost();
        awaitShared(uuid + ".run", "template:");
        await(
                "h2 has compared it",
                () -> pair.attempt("h2", "cat /run/libvirt/liveset/*.data").contains(TEMPLATE));
    }

    private void startOnFirstHost() throws Exception {
        Files.writeString(
                pair.definitions().resolve(uuid + ".xml"),
                WitnessGuest.definition("db", uuid, pair.images().resolve("db"), directory.resolve("serial")));
        order("vm add db");
        order("--wait vm start db h1");
        assertCountsWithoutLoss();
    }

    private void mountCopy(String host, String name) throws Exception {
        pair.type(host, "cp -a stored %1$s && %2$s%1$s images".formatted(name, DaemonPair.MOUNT));
    }

    private void assertStaysOnFirstHost() throws Exception {
        String answer = pair.ask("h1", "--wait vm migrate db h2").text();
        assertTrue(pair.machines.runs("h1", "db"), answer);
        assertTrue(Files.readString(directory.resolve("h2/libvirtd.log")).contains(REFUSAL), answer);
    }

    private void assertCountsWithoutLoss() throws Exception {
        Path log = directory.resolve("serial");
        int count = WitnessGuest.lines(log).size();
        await("the guest counts", () -> WitnessGuest.lines(log).size() > count + 3);
        assertEquals(List.of(), WitnessGuest.judge(WitnessGuest.lines(log)));
    }

    private String shared(String name) throws IOException {
        return Files.readString(pair.definitions().resolve(name));
    }

    private void awaitShared(String name, String text) throws Exception {
        await(name + " has " + text, () -> shared(name).contains(text));
    }

    private void awaitRuledOut(String hosts) throws Exception {
        await(
                "db cannot start on '" + hosts + "'",
                () -> pair.ask("h1", "vm get db cannot-start-on").text().equals(hosts));
    }

    private void order(String words) throws Exception {
        await(words, () -> pair.ask("h1", words).code() == 0);
    }
}
