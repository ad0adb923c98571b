package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A guest that resumes on another disk than it was saved with corrupts that disk. */
@Tag("release")
class SavedMemoryIT extends OperatorStory {
    @BeforeAll
    void makeRoomForSavedMemory() throws Exception {
        pair.enlargeDefinitions();
    }

    @Test
    void shouldResumeOnlyOnTheDiskThatTheMemoryWasSavedWith() throws Exception {
        protect("changed");
        save("changed");
        pair.type("h1", "cp -a " + disk("changed") + " kept && touch -d '1 minute' " + disk("changed"));

        assertHas(refusal("changed"), "saved memory");

        powerOff("changed");
        pair.type("h1", "cp -a kept " + disk("changed"));
        start("changed", "h1");
        assertEquals(1, boots("changed"));
        powerOff("changed");
    }

    @Test
    void shouldBootARestoredBackupWithoutTheSavedMemory() throws Exception {
        define("h1", "restored", "");
        pair.type("h1", "cp -a " + disk("restored") + " backup && liveset vm protect restored");
        start("restored", "h1");
        save("restored");
        pair.type("h1", "cp -a backup " + disk("restored"));

        assertHas(refusal("restored"), "saved memory");

        order("--wait --anyway vm start restored");
        await("the guest has booted", () -> boots("restored") == 2);
        powerOff("restored");
    }

    @Test
    void shouldResumeAlthoughOthersHaveWrittenToAShareableDisk() throws Exception {
        pair.type("h1", "truncate -s 1M images/common.raw");
        String common = drive("disk", pair.images().resolve("common.raw"), "vdb");
        define("h1", "node", common.replace("</disk>", "<shareable/></disk>"));
        pair.type("h1", "liveset vm protect node");
        start("node", "h1");
        save("node");
        pair.type("h1", "touch -d '1 minute' images/common.raw");

        assertHas(order("--wait vm start node h1"), "running on h1");

        assertCountsOn("node");
        assertEquals(1, boots("node"));
        powerOff("node");
    }

    @ParameterizedTest
    @CsvSource({
        "taken, h1, snapshot-create-as taken tuesday",
        "moved, h2, snapshot-create-as moved tuesday",
        "deleted, h1, snapshot-delete deleted monday",
        "external, h2, snapshot-create-as external tuesday --disk-only"
    })
    void shouldResumeAfterASnapshotOfTheSavedVm(String vm, String host, String command) throws Exception {
        protect(vm);
        pair.type("h1", "virsh snapshot-create-as " + vm + " monday");
        save(vm);
        awaitLaterSecond(vm);
        pair.type("h1", "virsh " + command);

        order("vm start " + vm + " " + host);

        await("the guest runs", () -> pair.machines.runs(host, vm));
        assertCountsOn(vm);
        assertEquals(1, boots(vm));
        powerOff(vm);
    }

    @Test
    void shouldKeepItsDoubtAfterASnapshot() throws Exception {
        protect("written");
        save("written");
        awaitLaterSecond("written");
        pair.type("h1", "qemu-io -c 'write 1M 4k' " + disk("written"));
        awaitRuledOut("written", hosts -> hosts.contains("h1"));

        pair.type("h1", "virsh snapshot-create-as written tuesday");

        Path home = shared("written", ".home");
        await("the snapshot is mirrored", () -> Files.readString(home).contains("tuesday"));
        assertHas(refusal("written"), "newer than its saved memory");
        powerOff("written");
    }

    @Test
    void shouldResumeAfterAnotherProgramsSnapshotIfTheOperatorVouchesForTheDisk() throws Exception {
        protect("pictured");
        save("pictured");
        awaitLaterSecond("pictured");
        pair.type("h1", "qemu-img snapshot -c monday " + disk("pictured"));
        assertHas(refusal("pictured"), "newer than its saved memory");
        powerOff("pictured");

        pair.type("h1", "touch /var/lib/libvirt/qemu/save/pictured.save");

        start("pictured", "h1");
        assertEquals(1, boots("pictured"));
        powerOff("pictured");
    }

    @Test
    void shouldJudgeMemoryThatWasSavedWhileTheDaemonWasDown() throws Exception {
        protect("intact");
        protect("edited");
        pair.endDaemon("h1", "KILL");
        pair.type("h1", "virsh managedsave intact && virsh managedsave edited");
        pair.type("h1", "touch -d '1 minute' " + disk("edited"));
        pair.startDaemon("h1");
        pair.awaitWhole();

        assertHas(order("--wait vm start intact h1"), "running on h1");
        assertHas(refusal("edited"), "newer than its saved memory");

        assertCountsOn("intact");
        assertEquals(1, boots("intact"));
        powerOff("intact edited");
    }

    private void save(String vm) throws Exception {
        pair.type("h1", "virsh managedsave " + vm);
        await("the memory is copied", () -> Files.size(shared(vm, ".save")) > 0);
        String ends = ".marks/" + order("vm get " + vm + " uuid") + ".ends";
        await("the pool knows", () -> order("vm show " + vm).lines().anyMatch(line -> line.matches("state +stopped")));
        await("the end is noted", () -> Files.exists(pair.definitions().resolve(ends)));
    }

    private void awaitLaterSecond(String vm) throws Exception {
        FileTime left = Files.getLastModifiedTime(pair.stored().resolve(vm + "/disk.qcow2"));
        await("a later second", () -> Instant.now().isAfter(left.toInstant().plusSeconds(2)));
    }

    private long boots(String vm) throws Exception {
        return WitnessGuest.boots(WitnessGuest.lines(log(vm)));
    }
}
