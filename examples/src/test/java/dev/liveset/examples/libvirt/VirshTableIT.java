package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.LibvirtPair.await;
import static dev.liveset.examples.libvirt.LibvirtPair.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtDomains;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import dev.liveset.tools.lab.CountingGuest;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The table of virsh commands in LIBVIRT.md, on real guests. Each change is followed by a start on the other host. */
@Tag("release")
@Timeout(90)
class VirshTableIT {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static LibvirtPair pair;

    private final VmId id = new VmId(0x4000L, 0x8000_0000_0000_0000L + NUMBERS.incrementAndGet());
    private final VmRecord vm = VmRecord.agile(id, "vm" + NUMBERS.get(), 16, VmRecord.Protection.RESTART);
    private String here = "h1";
    private String there = "h2";

    @BeforeAll
    static void powerOn() throws Exception {
        assumeTrue(LibvirtMachines.missing() == null, LibvirtMachines::missing);
        pair = new LibvirtPair(directory);
    }

    @AfterAll
    static void powerOff() {
        if (pair != null) {
            pair.close();
            new LibvirtLog(directory)
                    .assertOnly(
                            "Hook script|/hooks/|/h3/|canceled by client|closed the monitor|99\\.0|CPU is incompatible|snapshots");
        }
    }

    @AfterEach
    void endTheVm() throws Exception {
        pair.pool.clear();
        List<String> warnings = List.copyOf(pair.warnings);
        for (String host : LibvirtPair.NAMES) {
            if (pair.host(host).running().contains(id)) {
                at(host, "destroy VM");
            }
        }
        pair.warnings.clear();
        assertEquals(List.of(), warnings);
    }

    /** In commands and XML, VM stands for the domain, and @ starts the path of one of its files. */
    private String fill(String text) {
        return text.replaceAll("\\bVM\\b", id.toString()).replace("@", directory.resolve(vm.name()) + "-");
    }

    private String at(String host, String commands) throws Exception {
        return pair.machines.virsh(host, "-q", fill(commands));
    }

    private String virsh(String... commands) throws Exception {
        String said = at(here, String.join("; ", commands));
        assertFalse(said.contains("error:"), said); // The exit code is that of the last command.
        return said;
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(Path.of(fill("@" + name)), fill(text)).toString();
    }

    private String disk() throws Exception {
        Files.write(Path.of(fill("@raw")), Arrays.copyOf(CountingGuest.bootSector(), 1 << 20));
        run("qemu-img", "convert", "-O", "qcow2", fill("@raw"), fill("@disk"));
        return "<disk type='file'><driver type='qcow2' cache='none'/><source file='@disk'/><target dev='vda'/></disk>";
    }

    private String xml(String os, String devices) throws IOException {
        return file(
                "xml",
                "<domain type='qemu'><name>" + vm.name() + "</name><uuid>VM</uuid><memory unit='MiB'>16</memory>"
                        + "<os><type arch='x86_64' machine='pc'>hvm</type>" + os
                        + "</os><features><acpi/></features><devices>" + devices
                        + "<controller type='usb' model='none'/></devices></domain>");
    }

    private void protect() throws Exception {
        try (LibvirtDomains setup = pair.setup(here)) {
            setup.share(setup.local(vm.name()).orElseThrow());
        }
        join();
    }

    private void join() throws Exception {
        pair.pool.add(id);
        for (String host : LibvirtPair.NAMES) {
            await(() -> Files.readString(pair.root(host).resolve("var/lib/libvirt/liveset-vms"))
                    .contains(id.toString()));
        }
        pair.host(here).look();
    }

    private void startProtected(String devices) throws Exception {
        virsh("define " + xml("", devices));
        protect();
        pair.host(here).start(vm, PERMIT);
    }

    private Path shared(String ending) {
        return pair.machines.definitions().resolve(id + ending);
    }

    private void awaitMirrored(String text) throws Exception {
        await(() -> Files.readString(shared(".home")).contains(fill(text)));
    }

    private void awaitWarning(String text) throws Exception {
        await(() -> pair.warnings.removeIf(warning -> warning.contains(text)));
    }

    private void awaitState(VmState state) throws Exception {
        await(() -> pair.host(here).look().stream().anyMatch(sight -> sight.vm().equals(id) && sight.state() == state));
    }

    private void changeHosts() {
        String former = here;
        here = there;
        there = former;
    }

    private void startThere() throws Exception {
        changeHosts();
        pair.host(here).start(vm, PERMIT);
    }

    /** Ends the VM without its adapter, once that has mirrored the last change by itself. */
    private void failOver(String lastChange) throws Exception {
        awaitMirrored(lastChange);
        virsh("destroy VM");
        awaitState(VmState.STOPPED);
        startThere();
    }

    private void assertHas(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(fill(part)), part + " in " + text);
        }
    }

    private void assertRefused(String host, String command, String reason) {
        assertHas(assertThrows(IOException.class, () -> at(host, command)).getMessage(), reason);
    }

    private void assertHookRefuses(String host, String command) {
        assertRefused(host, command, "liveset vm start " + vm.name());
    }

    private String migrate() {
        return "migrate VM --live --p2p " + pair.machines.uri(there) + " --migrateuri "
                + pair.machines.memoryUri(there);
    }

    @Test
    void editsForTheNextStartAreKeptAndLiveOnesEndWithTheRun() throws Exception {
        startProtected(disk());
        virsh(
                "define " + file("edit", virsh("dumpxml --inactive VM").replace("<acpi/>", "<acpi/><pae/>")),
                "setmaxmem VM 32M --config",
                "setmem VM 24M --config",
                "setvcpus VM 2 --maximum --config",
                "attach-device VM --config " + file("rng", "<rng model='virtio'><backend model='builtin'/></rng>"),
                "attach-device VM --config "
                        + file(
                                "card",
                                "<interface type='user'><mac address='52:54:00:00:00:01'/><rom enabled='no'/></interface>"),
                "attach-interface VM bridge absent --model virtio --mac 52:54:00:00:00:02 --config");
        awaitMirrored("00:00:02");
        assertHas(pair.host(there).inspect(vm).orElseThrow().obstacle(), "absent");
        virsh(
                "detach-interface VM bridge --config",
                "blkdeviotune VM vda --total-iops-sec 777 --config",
                "metadata VM urn:test --key t --set '<owner/>' --config",
                "desc VM --live --title passing",
                "desc VM --config lasting");

        failOver("lasting");

        String xml = virsh("dumpxml VM");
        assertHas(xml, "<pae/>", ">32768<", ">2</vcpu>", "<rng", "00:00:01", ">777<", "t:owner", "lasting");
        assertHas(virsh("dumpxml --inactive VM"), ">24576<");
        assertFalse(xml.contains("passing") || xml.contains("00:00:02"), xml);
        assertEquals(
                Optional.of(new VmDefinition(vm.name(), 32, "")),
                pair.host(there).inspect(vm));
        await(() -> !at(there, "list --all --uuid").contains(id.toString()));
    }

    @Test
    void aStoppedVmCanBeRenamedInLibvirtOrInItsFile() throws Exception {
        virsh("define " + xml("", disk()));
        protect();
        virsh("domrename VM renamed", "snapshot-create-as VM offline");
        awaitMirrored("offline");
        assertEquals("renamed", pair.host(there).inspect(vm).orElseThrow().name());
        Files.move(
                Path.of(file("edit", Files.readString(shared(".xml")).replace("renamed", "again"))),
                shared(".xml"),
                StandardCopyOption.ATOMIC_MOVE);
        awaitMirrored("<name>again");

        startThere();

        assertHas(virsh("snapshot-list again"), "offline");
    }

    @Test
    void changesOfDisksAndMediaAreKept() throws Exception {
        startProtected(disk() + "<disk type='file' device='cdrom'><target dev='hdc'/></disk>");
        virsh(
                "snapshot-create-as VM external --disk-only --diskspec vda,file=@top",
                "blockpull VM vda --wait",
                "blockresize VM vda 2M",
                "change-media VM hdc --insert --live " + file("iso", " ".repeat(2048)),
                "attach-disk VM @raw vdb --live");

        failOver("@raw");

        assertHas(
                virsh("domblklist VM", "domblkinfo VM vda", "snapshot-list VM"),
                "@top",
                "@iso",
                "@raw",
                "2097152",
                "external");
    }

    @Test
    void snapshotsAreKeptAndCanBeRevertedTo() throws Exception {
        virsh("define " + xml("", disk()), "start VM", "snapshot-create-as VM first", "snapshot-create-as VM dropped");
        protect();
        await(() -> Files.exists(shared(".run")));
        virsh("snapshot-delete VM dropped", "snapshot-create-as VM second");

        failOver("second");

        assertEquals(
                List.of("first", "second", "second", "first"),
                List.of(virsh(
                                "snapshot-list VM --name",
                                "snapshot-current VM --name",
                                "echo ' '",
                                "snapshot-parent VM second")
                        .strip()
                        .split("\\s+", -1)));
        String copied = file("copied", virsh("dumpxml VM"));
        virsh("snapshot-revert VM first --force");
        awaitState(VmState.RUNNING);
        pair.host(here).stop(id, PERMIT);
        assertHookRefuses(here, "snapshot-revert VM first --force");
        await(() -> Files.exists(pair.root(here).resolve("run/libvirt/liveset/" + id + ".home")));
        assertHookRefuses(here, "create --paused " + copied);
        virsh("snapshot-revert VM second --force");
        failOver("second");
        assertHas(virsh("snapshot-list VM"), "first", "second");
    }

    @Test
    void anIncrementalBackupContinuesOnAnotherHost() throws Exception {
        startProtected(disk());
        virsh(
                "checkpoint-create-as VM sunday",
                "checkpoint-create-as VM monday",
                "checkpoint-delete VM sunday",
                "checkpoint-create-as VM tuesday");

        failOver("tuesday");

        assertEquals("monday\ntuesday", virsh("checkpoint-list VM --name").strip());
        virsh("backup-begin VM " + file("backup", "<domainbackup><incremental>monday</incremental></domainbackup>"));
        await(() -> virsh("domjobinfo VM --completed").contains("Completed"));
    }

    @Test
    void thePoolMigratesAVmWithSnapshotsWhichVirshCannot() throws Exception {
        startProtected("");
        virsh("desc VM --config planned");
        awaitMirrored("planned");
        virsh(migrate());
        assertHookRefuses(here, "create @xml");
        changeHosts();
        awaitMirrored("host='" + here);
        virsh("snapshot-create-as VM memory --memspec @memory");
        assertRefused(here, migrate(), "snapshots");

        assertThrows(IOException.class, () -> moveTo("h3"));
        await(() -> virsh("snapshot-list VM").contains("memory"));
        moveTo(there);

        changeHosts();
        failOver("host='" + here);
        assertHas(virsh("snapshot-list VM", "desc VM"), "memory", "planned");
    }

    private void moveTo(String host) throws Exception {
        pair.host(here)
                .move(new VmMove(
                        vm,
                        PERMIT,
                        new HostConfig(HostId.parse(LibvirtPair.id(host)), host, List.of()),
                        Duration.ofMinutes(1)));
    }

    @Test
    void savedMemoryIsResumedOnceOnAnyHost() throws Exception {
        startProtected(disk());
        await(() -> Files.exists(pair.root(here).resolve("run/libvirt/liveset/" + id + ".home")));
        virsh("desc VM --live remembered", "save VM @image");
        awaitState(VmState.SAVED);
        assertHookRefuses(there, "restore @image");
        virsh("restore @image", "managedsave VM");
        await(() -> Files.size(shared(".save")) > 0);
        Path disk = Path.of(fill("@disk"));
        FileTime written = Files.getLastModifiedTime(disk);
        Files.setLastModifiedTime(disk, FileTime.fromMillis(written.toMillis() + 3_600_000));
        assertHas(
                assertThrows(VmNotStartedException.class, () -> pair.host(there).start(vm, PERMIT))
                        .getMessage(),
                "newer than its saved memory");
        Files.setLastModifiedTime(disk, written);

        startThere();

        assertHas(virsh("desc VM", "domstate VM"), "remembered", "running");
        failOver("host='" + here);
        assertFalse(virsh("desc VM").contains("remembered"));
    }

    @Test
    void tpmAndUefiStateOutliveTheRemovalFromTheFormerHost() throws Exception {
        Path firmware = Path.of("/usr/share/OVMF/OVMF_CODE_4M.fd");
        assumeTrue(
                Files.exists(firmware) && Files.exists(Path.of("/usr/bin/swtpm_setup")), "needs ovmf and swtpm-tools");
        Path variables = Files.copy(firmware.resolveSibling("OVMF_VARS_4M.fd"), Path.of(fill("@vars")));
        String os = "<loader readonly='yes' type='pflash'>" + firmware + "</loader><nvram>@vars</nvram>";
        String tpm = "<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>";
        // With existing state, libvirt skips the slow generation of keys.
        Path key = Files.createFile(Files.createDirectories(directory.resolve("tpms/" + id + "/tpm2"))
                .resolve("key"));
        virsh("define " + xml(os, tpm), "start VM --paused");
        assertHas(assertThrows(IOException.class, this::protect).getMessage(), "persistent_state", "virsh shutdown");
        virsh("define " + xml(os, tpm.replace("version", "persistent_state='yes' version")));
        assertHas(assertThrows(IOException.class, this::protect).getMessage(), "First shut it down");
        virsh("destroy VM");
        protect();

        startThere();
        assertHas(
                assertThrows(IOException.class, () -> moveTo(there)).getMessage(), "TPM state if the migration failed");
        pair.host(here).stop(id, PERMIT);
        await(() -> !at(there, "list --all --uuid").contains(id.toString()));
        assertTrue(Files.exists(key) && Files.exists(variables));
    }

    @Test
    void theHookRefusesAStartByHandEvenWithoutAnAgent() throws Exception {
        startProtected("");
        pair.host(here).stop(id, PERMIT);
        assertHookRefuses(here, "start VM");
        pair.host(there).close();
        try {
            assertHookRefuses(there, "create @xml");
            virsh("migrate VM --offline --persistent --p2p " + pair.machines.uri(there) + " --migrateuri "
                    + pair.machines.memoryUri(there));
            assertHookRefuses(there, "start VM");
            assertHookRefuses(there, "define @xml; desc VM --config stray; start VM");
            Files.createFile(pair.root(there).resolve("run/libvirt/liveset-allow-" + vm.name()));
            at(there, "start VM --paused; destroy VM");
            assertHookRefuses(there, "start VM");
        } finally {
            pair.startAgent(there);
        }
        awaitWarning("differs from the pool's");
        assertHas(Files.readString(shared(".replaced")), "stray");
        startThere();
        assertFalse(virsh("desc VM").contains("stray"));
    }

    @Test
    void theHookGuardsTheNameAndTheDisksAgainstOtherDomains() throws Exception {
        run("qemu-img", "create", "-f", "raw", fill("@both"), "1M");
        String both =
                "<disk type='file'><driver type='raw'/><source file='@both'/><target dev='vdb'/><shareable/></disk>";
        String disk = disk();
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@disk"), "-F", "qcow2", fill("@top"));
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@disk"), "-F", "qcow2", fill("@clone"));
        Files.createSymbolicLink(Path.of(fill("@a&b")), Path.of(fill("@top")));
        Files.createLink(Path.of(fill("@hard")), Path.of(fill("@top")));
        virsh("define " + xml("", disk.replace("@disk", "@top") + both));
        protect();
        pair.host(there).inspect(vm);

        assertRefused(there, create(vm.name(), ""), "named " + vm.name());
        for (String image : List.of("@top", "@a&amp;b", "@hard", "@disk")) {
            assertRefused(there, create("other", disk.replace("@disk", image)), "a disk of " + vm.name());
        }
        assertRefused(there, create("other", both.replace("<shareable/>", "")), "a disk of " + vm.name());
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@hard"), "-F", "qcow2", fill("@above"));
        for (String overlay : List.of(
                disk.replace("@disk", "@above"),
                disk.replace("@disk", "@top").replace("</disk>", "<transient/></disk>"))) {
            assertRefused(there, create("other", overlay), "a disk of " + vm.name());
        }
        Files.createFile(pair.root(there).resolve("run/libvirt/liveset-allow-other"));
        at(there, create("other", disk.replace("@disk", "@top")));
        at(there, "destroy other");
        String reader = disk.replace("@disk", "@top").replace("vda'/>", "vdc'/><readonly/>");
        at(there, create("other", disk.replace("@disk", "@clone") + both + reader));
        at(there, "destroy other");
    }

    @Test
    void theHookGuardsTheRunningDiskAfterAnEditHasNamedAnother() throws Exception {
        String disk = disk();
        startProtected(disk);
        run("qemu-img", "create", "-f", "qcow2", fill("@next"), "1M");
        virsh("define " + xml("", disk.replace("@disk", "@next")));
        await(() -> Files.readString(shared(".xml")).contains(fill("@next")));
        pair.host(there).inspect(vm);

        for (String image : List.of("@disk", "@next")) {
            assertRefused(there, create("other", disk.replace("@disk", image)), "a disk of " + vm.name());
        }
    }

    private String create(String name, String devices) throws IOException {
        String xml = Files.readString(Path.of(xml("", devices)));
        return "create --paused " + file("other", xml.replaceFirst("<name>.*</uuid>", "<name>" + name + "</name>"));
    }

    @Test
    void anExternalSnapshotOfAStoppedVmCanBeDeletedButTheVmNotStarted() throws Exception {
        startProtected(disk());
        virsh("snapshot-create-as VM external --disk-only --diskspec vda,file=@top");
        pair.host(here).stop(id, PERMIT);
        await(() -> Files.exists(pair.root(here).resolve("run/libvirt/liveset/" + id + ".home")));

        assertHookRefuses(here, "start VM");
        virsh("snapshot-delete VM external");

        await(() -> !Files.readString(shared(".xml")).contains(fill("@top")));
        startThere();
    }

    @Test
    void theOverlayOfSavedMemoryStaysEvenIfNoAgentHasSeenTheVmStop() throws Exception {
        startProtected(disk());
        virsh("snapshot-create-as VM external --disk-only --diskspec vda,file=@top");
        awaitMirrored("@top");
        pair.host(here).close();
        try {
            virsh("desc VM --live remembered", "managedsave VM");
            assertFalse(Files.exists(pair.root(here).resolve("run/libvirt/liveset/" + id + ".running")));
            assertHookRefuses(here, "snapshot-delete VM external");
        } finally {
            pair.startAgent(here);
        }

        pair.host(here).start(vm, PERMIT);
        assertHas(virsh("desc VM", "domblklist VM"), "remembered", "@top");
    }

    @Test
    void autostartAndUndefineAreUndoneUntilTheVmIsGivenBack() throws Exception {
        startProtected(disk());
        virsh("autostart VM", "snapshot-create-as VM kept");
        awaitWarning("autostart was turned off");
        awaitMirrored("kept");
        virsh("undefine VM");
        awaitWarning("defined again");
        failOver("kept");
        String run = virsh("domid VM");

        pair.pool.remove(id);
        try (LibvirtDomains setup = pair.setup(here)) {
            setup.unshare(id);
        }

        assertEquals(run, virsh("domid VM"));
        assertFalse(virsh("dumpxml VM").contains("liveset:run") || Files.exists(shared(".xml")));
        virsh("destroy VM");
        awaitState(VmState.STOPPED);
        assertHas(virsh("start VM", "list --autostart --persistent --uuid", "snapshot-list VM"), "VM", "kept");
    }

    @Test
    void aTransientDomainOfAnEarlierReleaseIsTakenOverWithoutAStop() throws Exception {
        virsh("create " + xml("", disk()), "snapshot-create-as VM earlier");
        Files.copy(Path.of(fill("@xml")), shared(".xml"));
        String run = virsh("domid VM");

        join();

        awaitMirrored("earlier");
        assertEquals(run, virsh("domid VM"));
        failOver("earlier");
        assertHas(virsh("snapshot-list VM"), "earlier");
    }

    @Test
    void aRebootIsNoticedAndOnlyAStopCutsThePower() throws Exception {
        VmStop order = new VmStop(id, PERMIT, VmStop.Reason.SHUTDOWN, null, Duration.ofMinutes(2));
        startProtected(disk());
        await(() -> pair.host(here).sinceBoot(id).isPresent());
        awaitBooted();
        for (String command : List.of("reset VM", "reboot VM")) {
            long before = System.nanoTime();
            virsh(command);
            await(() -> pair.host(here).sinceBoot(id).orElseThrow().toNanos() < System.nanoTime() - before);
            awaitBooted();
        }
        virsh("suspend VM");
        awaitState(VmState.PAUSED);
        assertFalse(pair.host(here).shutDown(order, Duration.ofMinutes(1)));
        virsh("resume VM");
        assertTrue(pair.host(here).shutDown(order, Duration.ofMinutes(1)));

        startThere();
        assertFalse(pair.host(here).shutDown(order, Duration.ZERO));
        assertHas(virsh("domstate VM"), "running");
        pair.host(here).stop(order);
        assertHas(virsh("domstate VM"), "shut off");
    }

    /** Until the guest writes, its firmware is running, which ignores the power button. */
    private void awaitBooted() throws Exception {
        long before = writes();
        await(() -> writes() > before + 1);
    }

    private long writes() throws Exception {
        return Long.parseLong(virsh("domblkstat VM vda").replaceFirst("(?s).*wr_req (\\d+).*", "$1"));
    }

    @Test
    void theStartCheckNamesWhatAHostLacks() throws Exception {
        run("qemu-img", "create", "-f", "qcow2", "-u", "-b", fill("@base"), "-F", "raw", fill("@top"), "1M");
        String xml = Files.readString(Path.of(xml("<kernel>@kernel</kernel>", """
                <disk type='file'><driver type='qcow2'/><source file='@top'/><target dev='vda'/>
                  <encryption format='luks'><secret type='passphrase' uuid='VM'/></encryption></disk>
                <interface type='user'><filterref filter='strict'/></interface>
                <hostdev type='pci'><source><address domain='0x7fff' slot='0x1f'/></source></hostdev>
                <hostdev type='usb'><source><vendor id='0xfffe'/><product id='0x1'/></source></hostdev>
                """)));
        virsh("secret-define " + file("secret", "<secret><uuid>VM</uuid></secret>"));
        assertHas(
                obstacle(xml.replace("'pc'", "'pc-i440fx-99.0'")),
                "@base",
                "@kernel",
                "filter strict",
                "7fff:00:1f.0",
                "fffe:0001",
                "99.0");
        assertHas(obstacle(xml), "would not start it", "secret");

        at(here, "secret-set-value VM --plain --file @secret");
        String cpu = "<cpu check='partial'><model>Icelake-Server</model></cpu><os>";
        assertHas(obstacle(xml.replace("<os>", cpu)), "CPU is incompatible");
        String rest = obstacle(xml.replace("<os>", cpu.replace("Icelake-Server", "qemu64")));
        assertFalse(rest.contains("would not start it"), rest);
    }

    @Test
    void aRefusedDryRunIsRepeatedOnlyAfterAChange() throws Exception {
        String xml = Files.readString(Path.of(xml("", ""))).replace("'pc'", "'pc-q35-99.0'");
        for (int check = 0; check < 20; check++) {
            assertHas(obstacle(xml), "q35-99.0");
        }

        assertEquals(1, timesLogged("q35-99.0"));

        Files.createDirectories(pair.root(here).resolve("etc/qemu/firmware"));
        assertHas(obstacle(xml), "q35-99.0");
        assertEquals(2, timesLogged("q35-99.0"));
        assertTrue(Files.exists(pair.root(here).resolve("run/libvirt/qemu/driver.pid")), "it shows a restart");
        assertEquals("", obstacle(xml.replace("pc-q35-99.0", "pc")));
    }

    private long timesLogged(String text) throws IOException {
        return Files.readAllLines(directory.resolve(here).resolve("libvirtd.log")).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    @Test
    void theStartCheckRunsNoScriptAndKeepsTheHostOfARunningDefinition() throws Exception {
        Path script = Path.of(file("ifup", "#!/bin/sh\ntouch @called\n"));
        assertTrue(script.toFile().setExecutable(true));
        Path logs = Files.createDirectory(Path.of(fill("@logs")));
        startProtected("<serial type='file'><source path='@logs/console'/></serial>");
        Files.move(logs, Path.of(fill("@gone")));
        virsh("attach-device VM --config "
                + file("card", "<interface type='ethernet'><script path='@ifup'/></interface>"));
        awaitMirrored("@ifup");

        assertEquals("", pair.host(here).inspect(vm).orElseThrow().obstacle());
        assertHas(pair.host(there).inspect(vm).orElseThrow().obstacle(), "@logs");
        assertFalse(Files.exists(Path.of(fill("@called"))));
    }

    @Test
    void theStartCheckRulesOutTheHostOfARunningVmWhoseMediumWasDeleted() throws Exception {
        Path iso = Path.of(file("setup", "x".repeat(2048)));
        startProtected("<disk type='file' device='cdrom'><source file='@setup'/><target dev='hdc'/></disk>");
        assertEquals("", pair.host(here).inspect(vm).orElseThrow().obstacle());

        Files.delete(iso);

        assertHas(obstacle(Files.readString(shared(".xml")) + "\n"), "the ISO file");
    }

    @Test
    void aStoragePoolWithAutostartIsStartedWhenItsStorageComesButNotAfterAStop() throws Exception {
        String disk = disk().replace("'file'", "'volume'").replace("file='@disk'", "pool='late' volume='disk'");
        virsh("pool-define-as late dir --target @late", "pool-autostart late", "define " + xml("", disk));
        protect();
        assertHas(pair.host(here).inspect(vm).orElseThrow().obstacle(), "late/disk");

        Files.move(
                Path.of(fill("@disk")),
                Files.createDirectory(Path.of(fill("@late"))).resolve("disk"));
        pair.host(here).start(vm, PERMIT);

        assertHas(virsh("domstate VM"), "running");
        pair.host(here).stop(id, PERMIT);
        virsh("pool-destroy late");
        pair.host(here).close();
        pair.startAgent(here);
        assertHas(pair.host(here).inspect(vm).orElseThrow().obstacle(), "late/disk");
        assertHas(virsh("pool-info late"), "inactive");
    }

    @Test
    void thePoolStartsNoVmOnAnImageThatAnotherIsUsing() throws Exception {
        String disk = disk();
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@disk"), "-F", "qcow2", fill("@top"));
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@disk"), "-F", "qcow2", fill("@clone"));
        run("qemu-img", "create", "-f", "qcow2", "-b", fill("@top"), "-F", "qcow2", fill("@above"));
        Files.createLink(Path.of(fill("@hard")), Path.of(fill("@top")));
        startProtected(disk.replace("@disk", "@top"));
        pair.host(there).inspect(vm);
        // Otherwise the search for overlays would refuse the base image first.
        Files.setLastModifiedTime(
                Path.of(fill("@disk")), FileTime.from(Instant.now().plusSeconds(600)));

        for (String image : List.of("@hard", "@disk", "@above")) {
            assertHas(
                    assertThrows(VmNotStartedException.class, () -> startAndStopOther(disk.replace("@disk", image)))
                            .getMessage(),
                    vm.name() + " is using");
        }
        startAndStopOther(disk.replace("@disk", "@clone"));
        pair.host(here).stop(id, PERMIT);
        startAndStopOther(disk.replace("@disk", "@top"));
    }

    @Test
    void thePoolStartsNoVmOnTheImageOfAPlainDomainOnAnyHost() throws Exception {
        String disk = disk();
        startAndStopOther("");
        for (String host : LibvirtPair.NAMES) {
            at(host, "create " + xml("", disk));
            await(() -> isListedAsPlain(vm.name() + " on " + host));

            assertHas(
                    assertThrows(VmNotStartedException.class, () -> startAndStopOther(disk))
                            .getMessage(),
                    vm.name() + " on " + host + " is using @disk");
            at(host, "destroy VM");
        }
        startAndStopOther(disk);
    }

    private static boolean isListedAsPlain(String name) throws IOException {
        try (DirectoryStream<Path> lists =
                Files.newDirectoryStream(pair.machines.definitions().resolve(".marks/plain"))) {
            for (Path list : lists) {
                if (Files.readString(list).contains(name)) {
                    return true;
                }
            }
            return false;
        }
    }

    private void startAndStopOther(String disk) throws Exception {
        VmId other = VmId.parse(UUID.randomUUID().toString());
        Files.writeString(
                pair.machines.definition(other),
                Files.readString(Path.of(xml("", disk)))
                        .replaceFirst("<name>.*</uuid>", "<name>lent-" + other + "</name><uuid>" + other + "</uuid>"));
        pair.host(there).start(VmRecord.agile(other, "other", 16, VmRecord.Protection.RESTART), PERMIT);
        pair.pool.add(other); // The hook's list may get a new VM only after its start.
        pair.host(there).stop(other, PERMIT);
    }

    @Test
    void aMigrationThatFailsAtAnyStageChangesNoState() throws Exception {
        Path firmware = Path.of("/usr/share/OVMF/OVMF_CODE_4M.fd");
        assumeTrue(Files.exists(firmware), "needs ovmf");
        Files.copy(firmware.resolveSibling("OVMF_VARS_4M.fd"), Path.of(fill("@vars")));
        virsh(
                "define "
                        + xml(
                                "<loader readonly='yes' type='pflash'>" + firmware + "</loader><nvram>@vars</nvram>",
                                disk()),
                "start VM --paused");
        protect();
        run("sh", "-c", fill("sha256sum @disk @vars >@sums"));
        String migrate = migrate() + " --unsafe";
        Path hook = pair.root(there).resolve("etc/libvirt/hooks/qemu.d/stage");

        for (String stage : List.of("migrate", "prepare", "start", "started")) {
            Files.writeString(hook, "#!/bin/sh\ncat >/dev/null\n[ $2 != " + stage + " ]\n");
            assertTrue(hook.toFile().setExecutable(true));
            try {
                assertRefused(here, migrate, "Hook script");
            } finally {
                Files.delete(hook);
            }
            run("sha256sum", "-c", fill("@sums"));
        }
        FutureTask<String> transfer = new FutureTask<>(() -> at(here, migrate + " --bandwidth 1"));
        new Thread(transfer).start();
        await(() -> virsh("domjobinfo VM").contains("Memory processed"));
        virsh("domjobabort VM");
        assertThrows(ExecutionException.class, transfer::get);

        run("sha256sum", "-c", fill("@sums"));
        assertHas(virsh("resume VM", "domstate VM"), "running");
    }

    private String obstacle(String definition) throws Exception {
        Files.writeString(shared(".xml"), definition);
        return pair.host(here).inspect(vm).orElseThrow().obstacle();
    }
}
