package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the real daemons tell a VM's disk from an old copy. */
@Tag("release")
class OwnDisksIT {
    @TempDir
    Path directory;

    private DaemonPair pair;

    @Test
    void shouldStartAVmOnlyOnTheFileThatItHasWritten() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        try (DaemonPair started = new DaemonPair(directory, "")) {
            pair = started;
            pair.start();
            addAsStoppedUnderAnEarlierRelease("written", "1 hour ago");
            addAsStoppedUnderAnEarlierRelease("leftover", "1 hour");
            awaitRuledOut("leftover", "h1,h2");
            order("--wait vm start written h1");
            awaitRuledOut("written", "h2");
            order("--wait vm stop written");
            order("--wait vm start written h1");
            order("--wait vm stop written");

            define("db", pair.images());
            order("vm add db");
            order("--wait vm start db h1");
            pair.type("h1", "rm -r images/.liveset*");
            pair.machines.virsh("h1", "desc db --config tidied"); // An edit brings the next check forward.
            await("the stamp is back", () -> pair.type("h1", "ls -A images").contains(".liveset-"));
            awaitRuledOut("db", "");

            LibvirtPair.run("cp", "-aT", pair.stored().toString(), pair.images().toString());
            pair.type("h1", "umount --lazy images");
            pair.machines.virsh("h1", "desc db --config unmounted");
            awaitRuledOut("db", "h1");
            order("--wait vm stop db");
            order("--wait vm start db h2");
            await("db cannot migrate onto the copy", () -> {
                String answer = pair.ask("h1", "--wait vm migrate db h1").text();
                assertTrue(pair.machines.runs("h2", "db"), answer);
                return Files.readString(directory.resolve("h1/libvirtd.log")).contains("does not see the disks");
            });
            assertEquals(List.of(), WitnessGuest.judge(WitnessGuest.lines(directory.resolve("db"))));
            pair.libvirtLog.assertOnly("does not see the disks");
        }
    }

    private String define(String name, Path images) throws Exception {
        String uuid = UUID.randomUUID().toString();
        pair.createDisk(name);
        Files.writeString(
                pair.definitions().resolve(uuid + ".xml"),
                WitnessGuest.definition(name, uuid, images.resolve(name), directory.resolve(name)));
        return uuid;
    }

    /** @param lastStart relative to the last write to the VM's local disk */
    private void addAsStoppedUnderAnEarlierRelease(String name, String lastStart) throws Exception {
        Path record = pair.definitions().resolve(define(name, pair.stored()) + ".run");
        Files.writeString(record, "<liveset-run version='1'><run id='last'/></liveset-run>");
        LibvirtPair.run("touch", "-d", lastStart, record.toString());
        order("vm add " + name);
    }

    private void awaitRuledOut(String vm, String hosts) throws Exception {
        await(
                vm + " cannot start on '" + hosts + "'",
                () -> pair.ask("h1", "vm get " + vm + " cannot-start-on").text().equals(hosts));
    }

    private void order(String words) throws Exception {
        await(words, () -> pair.ask("h1", words).code() == 0);
    }
}
