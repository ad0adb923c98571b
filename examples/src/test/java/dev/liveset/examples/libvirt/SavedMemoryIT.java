package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A guest that resumes on another disk than it was saved with corrupts that disk. */
@Tag("release")
class SavedMemoryIT extends OperatorStory {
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

    private void save(String vm) throws Exception {
        pair.type("h1", "virsh managedsave " + vm);
        await("the memory is copied", () -> Files.size(shared(vm, ".save")) > 0);
        String ends = ".marks/" + order("vm get " + vm + " uuid") + ".ends";
        await("the end is noted", () -> Files.exists(pair.definitions().resolve(ends)));
    }

    private long boots(String vm) throws Exception {
        return WitnessGuest.boots(WitnessGuest.lines(log(vm)));
    }
}
