package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Creates and deletes VMs by the recipes of LIBVIRT.md, and as people do who have not read them. */
@Tag("release")
class VmLifeIT extends OperatorStory {
    private static final String DELETED = "its domain and a disk were deleted with other tools";

    @Test
    void shouldCreateAVmFromACloudImageAndDeleteIt() throws Exception {
        List<String> create = creation("cloud");
        pair.createDisk("debian.qcow2");
        Files.writeString(directory.resolve("cloud.yaml"), "#cloud-config\n");

        assertHas(pair.type("h1", create.get(0)), "holds the deleted virtinst-");

        await("the plan knows the ISO", () -> plan().contains("-cloudinit.iso"));
        assertHas(plan(), "'" + create.get(1) + "'");
        pair.type("h1", create.get(1));
        await("the plan has no obstacle", () -> !plan().contains("cannot migrate"));
        order("--wait vm migrate cloud h2");
        assertRebootsWithoutAlarm("h2", "cloud");

        pair.type("h2", recipe("Delete a VM").get(0).replace("db1", "cloud"));

        assertGone("cloud");
        assertFalse(Files.exists(pair.stored().resolve("cloud.qcow2")));
    }

    @Test
    void shouldInstallAVmFromAnIsoAndRestartIt() throws Exception {
        List<String> create = creation("installed");
        pair.type("h1", "mkdir iso && touch iso/setup && xorriso -as mkisofs -o images/debian.iso iso");

        pair.type("h1", create.get(2).replace(" --noautoconsole", " --noautoconsole --autostart"));

        assertRebootsWithoutAlarm("h1", "installed");
        assertFalse(pair.type("h1", "virsh dumpxml installed").contains("<boot dev='cdrom'"));
        assertFalse(order("--all why installed").contains("autostart"));
        String run = run("h1", "installed");
        order("--wait --force vm restart installed");
        assertNotEquals(run, run("h1", "installed"));

        pair.type("h1", recipe("Delete a VM").get(0).replace("db1", "installed"));

        assertGone("installed");
        assertTrue(Files.exists(pair.stored().resolve("debian.iso")));
    }

    /** Returns the recipe for a smaller VM, and gives the machines what it needs. */
    private List<String> creation(String vm) throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/virt-install")), "needs virtinst");
        assumeTrue(Files.exists(Path.of("/usr/bin/xorriso")), "needs xorriso");
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "needs /dev/net/tun");
        // SPICE listens on IPv4 only if the machine has such an address.
        pair.type("h1", "ip link show br0 || ip link add br0 up type bridge; ip address replace 192.0.2.1/24 dev br0");
        for (String host : LibvirtPair.NAMES) {
            pair.type(host, "test -e /sys/class/net/br0 || mount -t sysfs none /sys");
            pair.type(host, "mkdir -p /var/lib/libvirt/boot"); // As libvirt's package does.
        }
        return recipe("Create a VM").stream()
                .map(block -> block.replace("db1", vm).replace("--memory 2048", "--memory 128"))
                .toList();
    }

    private String plan() {
        return pair.ask("h2", "--dry-run host maintenance h1").text();
    }

    private String run(String host, String vm) throws Exception {
        return pair.machines.virsh(host, "domid", vm).strip();
    }

    /** The guest's BIOS reboots at Ctrl-Alt-Del, which ends the first run of a VM that virt-install has made. */
    private void assertRebootsWithoutAlarm(String host, String vm) throws Exception {
        String first = run(host, vm);
        await("the first run has ended", () -> {
            pair.attempt(host, "virsh send-key " + vm + " KEY_LEFTCTRL KEY_LEFTALT KEY_DELETE");
            return !run(host, vm).equals(first);
        });
        await("the pool has started it", () -> pair.machines.runs(host, vm));
        await("the journal has the reboot", () -> order("--all why " + vm).contains("has rebooted"));
        String journal = order("--all why " + vm);
        assertFalse(journal.contains("unexpectedly"), journal);
        assertFalse(pair.ask(host, "status").text().contains("unexpectedly"));
    }

    @Test
    void shouldNameAGuestOutsideThePoolOnEveryHost() throws Exception {
        protect("known");
        define("h1", "forgotten", "");
        pair.type("h1", "virsh start forgotten");

        for (String host : LibvirtPair.NAMES) {
            await("status names it", () -> pair.ask(host, "status").text().contains("not protected: forgotten on h1."));
        }
        assertHas(pair.type("h2", "export TZ=UTC; liveset status"), "forgotten on h1.");

        pair.type("h1", "liveset vm protect forgotten");
        await("status is silent", () -> !order("status").contains("outside the pool"));
        powerOff("forgotten");
        powerOff("known");
    }

    @Test
    void shouldReportARunningVmThatOtherToolsHaveDeleted() throws Exception {
        protect("hasty");

        pair.type("h1", "virsh 'destroy hasty; undefine hasty' && rm -r images/hasty");

        followTheReport("h2", "hasty");
    }

    @Test
    void shouldReportAVmThatRunsOnItsDeletedDisk() throws Exception {
        protect("ghost");

        pair.type("h1", "virsh undefine ghost && rm " + disk("ghost"));

        followTheReport("h1", "ghost");
    }

    @Test
    void shouldKeepTheDefinitionThatGivesADeletedVmItsMovedDisk() throws Exception {
        protect("moved");
        stop("moved");
        pair.type("h1", "virsh dumpxml moved | sed s,images/moved,images/elsewhere, >repaired.xml");
        pair.type("h1", "virsh undefine moved");
        await("the pool has defined it again", () -> isDefined("h1", "moved"));
        pair.type("h1", "mv images/moved images/elsewhere");
        awaitRuledOut("moved", hosts -> hosts.contains("h1"));
        await("status reports it", () -> order("status").contains(DELETED));
        await("its name is free", () -> !isDefined("h1", "moved"));

        pair.type("h1", "virsh define repaired.xml");

        await("status is silent", () -> !order("status").contains(DELETED));
        start("moved", "h1");
        assertHas(pair.type("h1", "virsh domblklist moved"), "images/elsewhere");
        stop("moved");
    }

    @Test
    void shouldTellADeletionFromAMovedDiskAndUndoItWhenTheDiskReturns() throws Exception {
        protect("slow");
        stop("slow");
        pair.type("h1", "mv images/slow images/aside");
        awaitRuledOut("slow", hosts -> hosts.contains("h1"));
        assertFalse(order("status").contains(DELETED));
        pair.type("h1", "mv images/aside images/slow && virsh undefine slow");
        await("the pool has defined it again", () -> isDefined("h1", "slow"));

        pair.type("h1", "mv images/slow images/aside");

        awaitRuledOut("slow", hosts -> hosts.contains("h1"));
        await("status reports it", () -> order("status").contains(DELETED));
        await("its name is free", () -> !isDefined("h1", "slow"));

        pair.type("h1", "mv images/aside images/slow");

        await("its domain is back", () -> isDefined("h1", "slow"));
        start("slow", "h1");
        await("status is silent", () -> !order("status").contains(DELETED));
        stop("slow");
    }

    private void followTheReport(String host, String vm) throws Exception {
        String report = "VM " + vm + " is still in the pool, but " + DELETED;
        await("status reports it", () -> pair.ask(host, "status").text().contains(report));
        String status = pair.ask(host, "status").text();
        assertHas(doctor(host, DELETED), "liveset vm unprotect " + vm);

        follow(host, status.substring(status.indexOf(report)).lines().toList().get(1));

        assertGone(vm);
    }

    private void assertGone(String vm) throws Exception {
        for (String host : LibvirtPair.NAMES) {
            await(
                    vm + " has left the status",
                    () -> !pair.ask(host, "status").text().contains(vm));
            assertFalse(isDefined(host, vm), host);
        }
        assertFalse(order("vm list").contains(vm));
    }

    private boolean isDefined(String host, String vm) throws Exception {
        return pair.machines.virsh(host, "list", "--all", "--name").lines().anyMatch(vm::equals);
    }

    @Test
    void shouldKeepTheDiskOfAVmWhoseTwinAPlaybookHasDefined() throws Exception {
        protect("twin");
        pair.type("h2", "virsh define twin.xml");
        awaitRuledOut("twin", hosts -> hosts.contains("h2"));

        String advice = doctor("h2", "different domain named twin");
        assertHas(advice, "do not delete its storage");
        follow("h2", advice);

        assertEquals("", doctor("h2", "different domain"));
        assertCountsOn("twin");
        order("--wait vm migrate twin h2");
        stop("twin");
    }
}
