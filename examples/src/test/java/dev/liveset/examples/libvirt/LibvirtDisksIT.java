package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.LibvirtPair.await;
import static dev.liveset.examples.libvirt.LibvirtPair.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real QEMU guests keep their data when they start again on another libvirtd. */
@Tag("slow")
@Timeout(120)
class LibvirtDisksIT {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static final String OS = "<os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>";

    @TempDir
    static Path directory;

    private static LibvirtPair pair;
    private static LibvirtMachines machines;

    @BeforeAll
    static void powerOn() throws Exception {
        assumeTrue(LibvirtMachines.missing() == null, LibvirtMachines::missing);
        pair = new LibvirtPair(directory);
        machines = pair.machines;
    }

    @AfterAll
    static void powerOff() {
        if (pair != null) {
            pair.close();
            assertEquals(List.of(), pair.warnings);
            new LibvirtLog(directory).assertOnly("");
        }
    }

    private static void awaitStored(VmRecord vm, String text) throws Exception {
        await(() -> Files.readString(machines.definition(vm.vm())).contains(text));
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    private static String disk(String name, String target, String more) throws Exception {
        run("qemu-img", "create", "-f", "qcow2", path(name), "1M");
        return "<disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='directsync'/><source file='"
                + path(name) + "'/><target dev='" + target + "' bus='" + (target.startsWith("sd") ? "scsi" : "virtio")
                + "'/>" + more + "</disk>";
    }

    private static VmRecord define(int number, String os, String devices) throws IOException {
        VmId id = new VmId(0x4000L, 0x8000_0000_0000_0000L + number);
        Files.writeString(
                machines.definition(id),
                "<domain type='qemu'><name>vm" + number + "</name><uuid>" + id + "</uuid><memory unit='MiB'>16</memory>"
                        + os + "<devices>" + devices + "<memballoon model='none'/></devices></domain>");
        pair.pool.add(id);
        return VmRecord.agile(id, "vm" + number, 16, VmRecord.Protection.RESTART);
    }

    private static void snapshot(String host, VmRecord vm, String overlay) throws Exception {
        String disk = "vda,file=" + path(overlay);
        machines.virsh(host, "snapshot-create-as", vm.name(), "--disk-only", "--no-metadata", "--diskspec", disk);
    }

    /** Writes through QEMU to the device that the guest sees. */
    private static void write(String host, VmRecord vm) throws Exception {
        for (String command : List.of("\"write -P 0x77 64k 4k\"", "flush")) {
            String line = "qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend " + command;
            machines.virsh(host, "qemu-monitor-command", vm.name(), "--hmp", line);
        }
    }

    private static void attach(String host, VmRecord vm, String device) throws Exception {
        Path file = Files.writeString(directory.resolve("device"), device);
        machines.virsh(host, "attach-device", vm.name(), file.toString(), "--live");
    }

    private static String nextDefinition(VmRecord vm) throws Exception {
        return machines.virsh("h1", "dumpxml", "--inactive", vm.name());
    }

    /** Ends the VM behind its host's back, starts it on the other host, and returns its XML there. */
    private static String failOver(VmRecord vm, String from, String to) throws Exception {
        machines.virsh(from, "destroy", vm.name());
        pair.host(to).start(vm, PERMIT);
        return machines.virsh(to, "dumpxml", "--security-info", vm.name());
    }

    @Test
    void shouldRestartFromASnapshotAndFromItsCommitWithThePasswordAndAnEdit() throws Exception {
        String console = "<graphics type='vnc' passwd='secret'><listen type='none'/></graphics>";
        VmRecord vm = define(1, OS, disk("base", "vda", "") + console);
        Path file = machines.definition(vm.vm());
        pair.host("h1").start(vm, PERMIT);
        Files.writeString(file, Files.readString(file).replace(">16<", ">24<"));
        await(() -> nextDefinition(vm).contains(">24576<")); // libvirtd can crash if the two coincide.
        snapshot("h1", vm, "top");
        write("h1", vm);
        awaitStored(vm, path("top"));
        String xml = failOver(vm, "h1", "h2");
        assertTrue(xml.contains(path("top")) && xml.contains("passwd='secret'") && xml.contains(">24576<"), xml);

        machines.virsh("h2", "blockcommit", vm.name(), "vda", "--active", "--pivot");
        pair.host("h2").stop(vm.vm(), PERMIT); // Stores the pivot without waiting for the next poll.
        pair.host("h1").start(vm, PERMIT);
        assertFalse(machines.virsh("h1", "dumpxml", vm.name()).contains(path("top")));
        pair.host("h1").stop(vm.vm(), PERMIT);
        run("qemu-io", "-r", "-c", "read -P 0x77 64k 4k", path("base"));
    }

    @Test
    void shouldPassOnAnEditOnlyAfterTheDomainsJobHasEnded() throws Exception {
        VmRecord vm = define(5, OS, disk("busy", "vda", ""));
        Path file = machines.definition(vm.vm());
        pair.host("h1").start(vm, PERMIT);
        Path backup = Files.writeString(
                directory.resolve("backup"),
                "<domainbackup mode='pull'><server transport='unix' socket='" + path("nbd") + "'/></domainbackup>");
        machines.virsh("h1", "backup-begin", vm.name(), backup.toString());
        await(() -> Files.readString(file.resolveSibling(vm.vm() + ".run")).contains("<job file='" + path("busy")));
        Files.writeString(file, Files.readString(file).replace(">16<", ">24<"));
        for (String description : List.of("one poll", "another poll")) {
            machines.virsh("h1", "desc", vm.name(), "--config", description);
            awaitStored(vm, description);
        }
        assertFalse(nextDefinition(vm).contains(">24576<"));

        machines.virsh("h1", "domjobabort", vm.name());
        await(() -> nextDefinition(vm).contains(">24576<"));
        pair.host("h1").stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldFollowACopyAndHotPluggedDisksAfterALiveMigration() throws Exception {
        VmRecord vm = define(2, OS, disk("old", "vda", ""));
        pair.host("h1").start(vm, PERMIT);
        String memory = machines.memoryUri("h2");
        machines.virsh(
                "h1", "migrate", "--live", "--p2p", "--unsafe", vm.name(), machines.uri("h2"), "--migrateuri", memory);
        machines.virsh("h2", "blockcopy", vm.name(), "vda", path("copy"), "--pivot", "--transient-job");
        attach("h2", vm, "<controller type='scsi' model='virtio-scsi'/>");
        attach("h2", vm, disk("leaves", "sda", ""));
        attach("h2", vm, disk("stays", "sdb", ""));
        attach("h2", vm, disk("virtio", "vdb", ""));
        awaitStored(vm, path("virtio"));
        machines.virsh("h2", "detach-disk", vm.name(), "sda", "--live");
        await(() -> !Files.readString(machines.definition(vm.vm())).contains(path("leaves")));
        String xml = failOver(vm, "h2", "h1");
        for (String expected : List.of(path("copy"), path("stays"), path("virtio"), "virtio-scsi")) {
            assertTrue(xml.contains(expected), xml);
        }
        pair.host("h1").stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldRefuseToStartBelowASnapshotThatWasTakenWhileNoAgentRan() throws Exception {
        VmRecord vm = define(3, OS, disk("lower", "vda", ""));
        pair.host("h1").start(vm, PERMIT);
        pair.host("h1").close();
        snapshot("h1", vm, "upper");
        write("h1", vm);
        String why = assertThrows(VmNotStartedException.class, () -> failOver(vm, "h1", "h2"))
                .getMessage();
        pair.startAgent("h1");
        assertTrue(why.contains("the overlay " + path("upper") + " holds later writes"), why);
    }

    @Test
    void shouldLeaveTheDefinitionOfATransientDiskAlone() throws Exception {
        VmRecord vm = define(4, OS, disk("golden", "vda", "<transient/>"));
        String original = Files.readString(machines.definition(vm.vm()));
        pair.host("h1").start(vm, PERMIT);
        pair.host("h1").stop(vm.vm(), PERMIT);
        assertEquals(original, Files.readString(machines.definition(vm.vm())));
    }

    @Test
    void shouldGiveUpADomainWithSnapshotsOfADiskThatOnlyItsRunHad() throws Exception {
        VmRecord vm = define(6, OS, disk("system", "vda", ""));
        pair.host("h1").start(vm, PERMIT);
        pair.host("h1").close();
        attach("h1", vm, disk("plugged", "vdb", ""));
        for (String name : List.of("parent", "child")) {
            machines.virsh("h1", "snapshot-create-as", vm.name(), name, "--disk-only");
        }
        pair.startAgent("h1");
        pair.host("h1").stop(vm.vm(), PERMIT);

        pair.host("h2").start(vm, PERMIT);

        await(() -> !machines.virsh("h1", "list", "--all").contains(vm.name()));
        assertTrue(machines.virsh("h2", "snapshot-list", vm.name()).contains("child"));
        pair.host("h2").stop(vm.vm(), PERMIT);
    }
}
