package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Provokes each refusal that advises a command, does what it says, and finds the VM running with its data. */
@Tag("release")
class AdviceIT extends OperatorStory {
    private static final String TPM = "<tpm><backend type='emulator' version='2.0' persistent_state='yes'/></tpm>";
    private static final String TPMS = "/var/lib/libvirt/swtpm";

    private void startAsAdvised(String vm, String reason) throws Exception {
        awaitRuledOut(vm, "h1,h2"::equals);
        String found = doctor("h2", vm + ":");
        assertHas(found, reason);
        assertHas(found, "liveset vm start --anyway");
        follow("h2", refusal(vm));
        assertCountsOn(vm);
        stop(vm);
        start(vm, "h2");
        stop(vm);
    }

    private void awaitItsEndNoted(String vm) throws Exception {
        Path note = pair.definitions().resolve(".marks/" + order("vm get " + vm + " uuid") + ".ends");
        await("its end is noted", () -> Files.exists(note));
    }

    @Test
    void shouldOverruleEachDoubtAboutTheDisksForOneStart() throws Exception {
        String vm = "a-name-so-long-that-the-remedy-would-not-fit-into-a-reason";
        protect(vm);
        stop(vm);
        awaitItsEndNoted(vm);
        // Both copies of the stamp must go at once, or a host restores one from the other. The image needs an earlier
        // time too, or it counts as a sound copy.
        pair.type(
                "h1",
                "cd images && mv %1$s stamped && mkdir -m755 %1$s && touch -d yesterday %2$s && mv %2$s %1$s"
                        .formatted(vm, "stamped/disk.qcow2"));
        startAsAdvised(vm, "does not see the disks");

        Files.writeString(shared(vm, ".run"), "<liveset-run");
        startAsAdvised(vm, "is not well-formed XML");

        start(vm, "h1");
        pair.type("h1", "virsh blockcopy " + vm + " vda " + disk(vm) + ".new --transient-job --wait --pivot");
        stop(vm);
        pair.type("h1", "cp " + disk(vm) + ".new " + disk(vm));
        advice.edit("h1", vm, xml -> xml.replace(".new", ""));
        startAsAdvised(vm, "has written to");
    }

    @Test
    void shouldOverruleANewerOverlayButNeverASecondWriter() throws Exception {
        protect("base");
        stop("base");
        pair.type(
                "h1",
                "cd images/base && qemu-img create -f qcow2 -F qcow2 -b disk.qcow2 top && qemu-io -c 'write 1M 4k' top && touch -d '1 hour' top");
        follow("h1", refusal("base"));
        assertCountsOn("base");

        define("h1", "twin", drive("disk", disk("base"), "vdb"));
        pair.type("h1", "liveset vm protect --anyway twin");
        order("--anyway vm start twin h2");
        assertHas(refusal("twin"), "Stop that domain");
        assertEquals(List.of(), WitnessGuest.lines(log("twin")));
        stop("twin");
        stop("base");
    }

    /** The advised start names no host, so the test chooses one: h1 has the saved memory, and h2 only its copy. */
    @ParameterizedTest(name = "on {0}")
    @ValueSource(strings = {"h1", "h2"})
    void shouldBootRatherThanResumeSavedMemoryOverRestoredDisks(String host) throws Exception {
        String vm = "saved-for-" + host;
        protect(vm);
        pair.type(
                "h1",
                "virsh desc %1$s --live remembered && virsh managedsave %1$s && rm -r images/%1$s/.liveset*"
                        .formatted(vm));
        await("it stays down", () -> order("vm get " + vm + " power-state").equals("halted"));
        awaitItsEndNoted(vm);
        pair.type("h1", "touch -d yesterday images/" + vm + "/disk.qcow2");
        order("vm set " + vm + " hosts=" + host);
        follow("h1", refusal(vm));
        assertCountsOn(vm);
        assertFalse(pair.type(host, "virsh desc --live " + vm).contains("remembered"));
        stop(vm);
    }

    @Test
    void shouldMoveALocalDiskAndEjectALocalMedium() throws Exception {
        pair.type("h1", "echo data >data.img && truncate -s 1M data.img setup.iso");
        define(
                "h1",
                "local",
                drive("disk", directory.resolve("data.img"), "vdb")
                        + drive("cdrom", directory.resolve("setup.iso"), "hdc"));
        pair.type("h1", "virsh start local");
        follow("h1", pair.attempt("h1", "liveset vm protect local").replace("NEW-PATH", pair.images() + "/data.img"));
        assertFalse(pair.type("h1", "liveset vm protect local").contains("no other host can reach"));
        stop("local");
        pair.type("h1", "cmp data.img images/data.img && rm data.img setup.iso");
        start("local", "h2");
        stop("local");
    }

    @Test
    void shouldNeedNoAdviceForAThrowAwayOverlayFromJustBeforeAStartOnAnotherHost() throws Exception {
        protect("tried");
        stop("tried");
        pair.type(
                "h1",
                "cd images/tried && qemu-img create -f qcow2 -F qcow2 -b disk.qcow2 try && qemu-io -c 'write 0 4k' try");
        order("vm set tried hosts=h2");
        order("vm start tried");
        assertCountsOn("tried");
        stop("tried");
    }

    @Test
    void shouldStartANetwork() throws Exception {
        Path network = Files.writeString(
                directory.resolve("net.xml"),
                "<network><name>lan</name><forward mode='bridge'/><bridge name='lan0'/></network>");
        pair.type("h1", "ip link add lan0 type bridge && virsh net-define " + network);
        define("h1", "wired", "<interface type='network'><source network='lan'/></interface>");
        follow("h1", pair.attempt("h1", "liveset vm protect wired"));
        pair.type("h1", "liveset vm protect wired && virsh net-autostart --disable lan");
        follow("h1", doctor("h1", "wired:"));
        assertEquals("", doctor("h1", "wired:"));
    }

    @Test
    void shouldInstallADeletedHookAgainAndTurnHaOn() throws Exception {
        pair.type("h2", "rm /etc/libvirt/hooks/qemu.d/liveset && liveset ha off");
        follow("h2", doctor("h2", "HA is off"));
        assertEquals("", doctor("h2", "second copy|HA is off"));
    }

    @Test
    void shouldRecoverATpmThatAMountHidesAndNeverReplaceItSilently() throws Exception {
        define("h1", "sealed", TPM);
        String state = TPMS + "/" + pair.type("h1", "virsh domuuid sealed").strip();
        pair.type(
                "h1",
                "unshare -m sh -c 'umount -l %s && mkdir -p %2$s/tpm2 && echo secret >%2$s/tpm2/key'"
                        .formatted(TPMS, state));
        String refused = pair.attempt("h1", "liveset vm protect sealed");
        assertHas(refused, "cannot be protected");
        follow("h1", refused);
        pair.type("h1", "liveset vm protect sealed && mv " + state + " lost");

        assertHas(refusal("sealed"), "it would get a blank TPM");

        stop("sealed");
        pair.type("h1", "mv lost " + state);
        start("sealed", "h2");
        assertEquals("secret\n", pair.type("h2", "cat " + state + "/tpm2/key"));
        assertHas(doctor("h2", "sealed:"), "WARNING  sealed: the VM cannot migrate");
        follow("h2", pair.attempt("h2", "virsh migrate --live --p2p sealed " + pair.machines.uri("h1")));
        assertEquals("", doctor("h2", "sealed:"));
        stop("sealed");
    }

    @Test
    void shouldKeepTheTpmOfARunningTransientDomain() throws Exception {
        define("h1", "brief", TPM.replace(" persistent_state='yes'", ""));
        String state = TPMS + "/" + pair.type("h1", "virsh domuuid brief").strip() + "/tpm2";
        pair.type(
                "h1",
                "virsh dumpxml brief >brief.xml && virsh undefine brief && mkdir -p %1$s && touch %1$s/key && virsh create brief.xml"
                        .formatted(state));
        follow("h1", pair.attempt("h1", "liveset vm protect brief"));
        pair.type("h1", "liveset vm protect brief");
        start("brief", "h2");
        pair.type("h2", "test -e " + state + "/key");
        stop("brief");
    }

    @Test
    void shouldReplaceTheHostsTpmOnlyWithAWarning() throws Exception {
        define("h1", "bound", "<tpm><backend type='passthrough'><device path='/dev/null'/></backend></tpm>");
        follow("h1", pair.attempt("h1", "liveset vm protect bound"));
        assertHas(pair.attempt("h1", "liveset vm protect bound"), "use --anyway");
        assertHas(pair.type("h1", "liveset vm protect --anyway bound"), "blank TPM");
    }

    @Test
    void shouldCopyVariablesThatAnEditHasLeftBehind() throws Exception {
        define("h1", "uefi", "");
        advice.edit(
                "h1", "uefi", xml -> xml.replace("<os>", "<os firmware='efi'>").replace(">16384<", ">131072<"));
        pair.type("h1", "virsh start --paused uefi");
        UefiVariables.mark(pair, "h1", "uefi");
        pair.type("h1", "virsh destroy uefi");
        advice.edit(
                "h1",
                "uefi",
                xml -> xml.replaceFirst("<nvram.*", "")
                        .replace("</os>", "<nvram>" + disk("uefi") + ".vars</nvram></os>"));
        follow("h1", pair.attempt("h1", "liveset vm protect uefi"));
        pair.type("h1", "liveset vm protect uefi");
        order("--wait vm start uefi h2");
        assertTrue(UefiVariables.areMarked(pair, "h2", "uefi"));
        powerOff("uefi");
    }

    @Test
    void shouldNeedNoCoreutilsInTheHookAndSayWhenItHasNoXml() throws Exception {
        protect("hooked");
        pair.type("h1", "virsh dumpxml hooked >hooked.xml && mkdir few && ln -s $(which awk grep find sed) few");
        String hook = "PATH=$PWD/few /etc/libvirt/hooks/qemu.d/liveset hooked prepare begin - <";
        assertEquals("", pair.type("h1", hook + "hooked.xml"));
        assertHas(pair.attempt("h1", hook + "/dev/null"), "has read no XML");
        follow("h2", pair.attempt("h2", hook + "hooked.xml"));
        assertEquals("", pair.type("h2", hook + "hooked.xml"));
        assertHas(pair.attempt("h2", hook + "hooked.xml"), "protected by Liveset");
        stop("hooked");
    }

    @Test
    void shouldOnlyMountTheSharedTpmsAgainOnAHostThatHasTheirLine() throws Exception {
        define("h1", "unmounted", TPM);
        String state = TPMS + "/" + pair.type("h1", "virsh domuuid unmounted").strip() + "/tpm2";
        pair.type(
                "h1",
                "mkdir -p %1$s && echo secret >%1$s/key && liveset vm protect unmounted hosts=h1".formatted(state));
        pair.type(
                "h1",
                "mkdir bound && mount --move %1$s bound && echo $PWD/bound %1$s none bind,_netdev 0 0 >>/etc/fstab"
                        .formatted(TPMS));
        pair.type("h1", "mkdir -p %1$s && echo outdated >%1$s/key".formatted(state));
        order("--anyway vm start unmounted");
        assertHas(refusal("unmounted"), "To see the fix: liveset doctor");
        follow("h1", doctor("h1", "PROBLEM +unmounted:"));
        start("unmounted", "h1");
        assertEquals("secret\n", pair.type("h1", "cat " + state + "/key"));
        stop("unmounted");
    }

    @Test
    void shouldDiscardMemoryThatWasSavedBeforeThePoolKnewTheVm() throws Exception {
        define("h1", "early", "");
        pair.type(
                "h1",
                "virsh start --paused early && virsh managedsave early && virsh dumpxml early >"
                        + pair.machines.definitions() + "/$(virsh domuuid early).xml");
        order("vm add early 16MiB hosts=h1");
        await("the host warns", () -> order("why early").contains("managedsave-remove"));

        follow("h1", order("why early"));

        start("early", "h1");
        stop("early");
    }
}
