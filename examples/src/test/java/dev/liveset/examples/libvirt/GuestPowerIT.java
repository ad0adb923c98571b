package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A guest loses neither its power nor its saved memory unless an operator says so. */
@Tag("release")
class GuestPowerIT extends OperatorStory {
    @Test
    void shouldCutThePowerOfADeafGuestOnlyByForce() throws Exception {
        define("h1", "deaf", "");
        pair.type("h1", "qemu-img create -f qcow2 " + disk("deaf") + " 1M"); // It stays in its firmware.
        pair.type("h1", "liveset vm protect deaf shutdown-timeout=2s");
        order("--wait vm start deaf h1");
        String run = pair.type("h1", "virsh domid deaf");

        order("vm stop deaf");
        await("the stop stands", () -> pair.ask("h2", "status").text().contains("liveset vm stop --force deaf"));
        order("--wait vm start deaf");
        order("vm set deaf hosts=h1 maintenance=stop");
        assertHas(pair.attempt("h2", "liveset host maintenance h1"), "add --force");
        assertEquals(run, pair.type("h1", "virsh domid deaf"));

        pair.type("h2", "liveset host maintenance --force h1 && liveset host on --wait h1");
        pair.type("h1", "virsh suspend deaf");
        assertHas(pair.attempt("h2", "liveset vm stop --wait deaf"), "add --force");
        assertHas(pair.type("h2", "liveset vm stop --wait --force deaf"), "power was cut");
    }

    @Test
    void shouldKeepSavedMemoryAndProtectTheRestoredVm() throws Exception {
        protect("saved");
        pair.type("h1", "virsh desc saved --live remembered && virsh save saved $PWD/memory");
        awaitStopped("saved");
        assertHas(refusal("saved"), "saved memory");
        stop("saved");

        String home = awaitHome("saved");
        pair.type(home, "virsh restore $PWD/memory");
        awaitProtected("saved");
        assertHas(pair.type(home, "virsh desc saved --live"), "remembered");
        stop("saved");
        start("saved", home);

        pair.type(home, "virsh save saved $PWD/memory");
        awaitStopped("saved");
        order("--wait --anyway vm start saved");
        stop("saved");
    }

    @Test
    void shouldProtectAndMirrorAVmThatARevertHasStarted() throws Exception {
        protect("reverted");
        pair.type("h1", "virsh snapshot-create-as reverted before");
        stop("reverted");

        pair.type(awaitHome("reverted"), "virsh snapshot-revert reverted before");
        awaitProtected("reverted");
        pair.type("h1", "virsh snapshot-create-as reverted later --disk-only");
        await(
                "the overlay is mirrored",
                () -> Files.readString(shared("reverted", ".xml")).contains("disk.later"));
        stop("reverted");
    }

    private void awaitStopped(String vm) throws Exception {
        await(vm + " stays down", () -> order("--json vm show " + vm).contains("\"to_run\":false"));
    }

    private void awaitProtected(String vm) throws Exception {
        await(vm + " is protected", () -> order("--json vm show " + vm).contains("\"to_run\":true"));
    }

    /** Returns the host whose hook lets the stopped VM be restored. */
    private String awaitHome(String vm) throws Exception {
        String test = "ls /run/libvirt/liveset | grep -c " + order("vm get " + vm + " uuid") + ".home || true";
        await(vm + " has a home", () -> (pair.type("h1", test) + pair.type("h2", test)).contains("1"));
        return pair.type("h1", test).contains("1") ? "h1" : "h2";
    }
}
