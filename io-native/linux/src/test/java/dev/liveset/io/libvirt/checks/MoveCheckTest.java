package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.libvirt.home.PoolContact;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveCheckTest {
    private static final VmRecord VM =
            VmRecord.agile(VmId.parse("11111111-0000-4000-8000-0000000000b1"), "db", 64, VmRecord.Protection.RESTART);
    private static final String IDLE = "<blockjobs active='no'/> ";
    private static final String PULLING = "<blockjobs active='yes'/>";

    @TempDir
    Path root;

    private Path status;
    private LibvirtLinks libvirtd;
    private LibvirtHost host;
    private MoveCheck check;

    @BeforeEach
    void prepare() throws IOException {
        LibvirtLibrary.assume();
        status = Files.createDirectories(root.resolve("run/libvirt/test")).resolve("db.xml");
        libvirtd = new LibvirtLinks(TestDriver.URI, Duration.ofMinutes(1), Map.of());
        host = new LibvirtHost(libvirtd, root, new LibvirtPaths(root, TestDriver.URI), new PoolContact(text -> {}));
        check = new MoveCheck(host);
    }

    @AfterEach
    void close() {
        if (libvirtd != null) {
            libvirtd.close();
        }
    }

    @Test
    void shouldSeeAJobBeginAndEndAtOnce() throws Exception {
        save(IDLE);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
        save(PULLING);
        assertEquals("a block job is running", check.of(VM).orElseThrow().busyWith());
        save(IDLE);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
        Files.delete(status);
        assertEquals(Optional.empty(), check.of(VM));
    }

    @Test
    void shouldNotReadAFileAgainThatLooksUnchanged() throws Exception {
        save(IDLE);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
        FileTime saved = Files.getLastModifiedTime(status);

        Files.setLastModifiedTime(Files.writeString(status, text(PULLING)), saved);

        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
    }

    @Test
    void shouldLetAForgottenOverlayHoldUpOnlyAReaderOfItsBase() throws Exception {
        Path base = Files.createFile(root.resolve("base"));
        saveOldOverlay(base, 2, 1);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));

        open(41, "qemu-system-x86", base);
        saveOldOverlay(base, 2, 1);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));

        open(42, "rsync", base);
        saveOldOverlay(base, 2, 1);
        assertEquals(
                "rsync (process 42) has its base image open",
                check.of(VM).orElseThrow().busyWith());
    }

    @Test
    void shouldNotSearchTheProcessesForAnIdleLinkedClone() throws Exception {
        Path template = Files.createFile(root.resolve("template"));
        open(42, "rsync", template);
        saveOldOverlay(template, 1, 2);
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
    }

    private void saveOldOverlay(Path base, int topIndex, int baseIndex) throws IOException {
        saveDomain("""
                <devices><disk><source file='/top' index='%d'/>
                <backingStore type='file' index='%d'><source file='%s'/></backingStore><target dev='vda'/></disk></devices>
                """.formatted(topIndex, baseIndex, base));
        Files.setLastModifiedTime(status, FileTime.from(Instant.now().minus(Duration.ofMinutes(11))));
    }

    private void open(int process, String program, Path file) throws IOException {
        Path descriptors = Files.createDirectories(root.resolve("proc/" + process + "/fd"));
        Files.writeString(descriptors.resolveSibling("comm"), program + "\n");
        Files.createSymbolicLink(descriptors.resolve("3"), file);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            <devices><disk><target dev='vdb'/><transient/></disk></devices>               | vdb is transient
            <devices><shmem name='a'/></devices>                                          | shmem
            <devices><shmem name='a' role='master'/></devices>                            |
            <cpu><feature policy='require' name='invtsc'/></cpu>                          | invtsc
            <cpu><feature policy='disable' name='invtsc'/></cpu>                          |
            <cpu><feature policy='require' name='invtsc'/></cpu><clock><timer frequency='1'/></clock> |
            <devices><interface type='network'><actual type='hostdev'/></interface></devices> | PCI device 0000:00:00.0
            """)
    void shouldKnowWhatLibvirtRefuses(String content, String obstacle) throws Exception {
        Files.createDirectories(root.resolve("sys/bus/pci/drivers/vfio-pci/0000:00:00.0"));
        saveDomain(content);
        String found = check.of(VM).orElseThrow().obstacle();
        assertTrue(obstacle == null ? found.isEmpty() : found.contains(obstacle), found);
    }

    @Test
    void shouldKnowThatAnAcceptedLocalDiskCannotMigrate() throws Exception {
        host.copies.keepOwnDisks(VM.vm(), List.of("/swap"));
        saveDomain("<devices><disk><source file='/swap'/><target dev='vdb'/></disk></devices>");
        assertEquals("its disk vdb is a local file", check.of(VM).orElseThrow().obstacle());
    }

    @Test
    void shouldNameADeletedIsoAndTheCommandThatEjectsIt() throws Exception {
        Path iso = Files.createFile(root.resolve("virtinst-4fx0_a7k-cloudinit.iso"));
        saveDomain(drive(iso, ""));
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));

        Files.delete(iso);
        saveDomain(drive(iso, ""));
        assertEquals(
                "it holds the deleted virtinst-4fx0_a7k-cloudinit.iso; run 'virsh change-media db sda --eject --live'",
                check.of(VM).orElseThrow().obstacle());

        saveDomain("<devices><disk device='cdrom'><target dev='sda'/></disk></devices>");
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
    }

    @Test
    void shouldKeepTheCommandWholeWhateverTheNames() throws Exception {
        String xml =
                text(IDLE).replace("</uuid>", "</uuid><name>it's</name>" + drive(root.resolve("x".repeat(99)), ""));
        replace(xml);
        String obstacle = check.of(VM).orElseThrow().obstacle();
        assertTrue(obstacle.endsWith(VM.vm() + " sda --eject --live'") && obstacle.length() <= 124, obstacle);
    }

    @Test
    void shouldLeaveAnOptionalMediumToLibvirtAndARequiredOneToTheStartCheck() throws Exception {
        Path iso = root.resolve("gone.iso");
        saveDomain(drive(iso, "startupPolicy='optional'"));
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));

        host.files.create(
                VM.vm(), "<domain><name>db</name><uuid>" + VM.vm() + "</uuid>" + drive(iso, "") + "</domain>");
        saveDomain(drive(iso, ""));
        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
    }

    @Test
    void shouldKnowThatAnInstallersDeletedKernelCannotMigrate() throws Exception {
        saveDomain("<os><kernel>" + root.resolve("vmlinuz") + "</kernel></os>");
        assertTrue(check.of(VM).orElseThrow().obstacle().contains("deleted kernel"));
    }

    private static String drive(Path iso, String policy) {
        return """
                <devices><disk type='file' device='cdrom'>
                  <driver name='qemu' type='raw'/>
                  <source file='%s' %s/><target dev='sda'/>
                </disk></devices>""".formatted(iso, policy);
    }

    @Test
    void shouldRememberARefusalUntilTheDevicesChange() throws Exception {
        String devices = "<devices><sound><alias name='sound0'/></sound></devices>";
        saveDomain(devices);
        check.onRefused(VM.vm(), Xml.parse("", "<domain>" + devices + "</domain>"), "no");
        saveDomain(devices);
        assertEquals("libvirt has refused: no", check.of(VM).orElseThrow().obstacle());

        saveDomain("<devices/>");

        assertEquals(Optional.of(VmMobility.FREE), check.of(VM));
    }

    private void save(String jobs) throws IOException {
        replace(text(jobs));
    }

    private void saveDomain(String content) throws IOException {
        replace(text(IDLE).replace("</uuid>", "</uuid><name>db</name>" + content));
    }

    /** Replaces the file, as libvirtd does. */
    private void replace(String text) throws IOException {
        Files.move(Files.writeString(root.resolve("new"), text), status, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String text(String jobs) {
        return "<domstatus>" + jobs + "<domain><uuid>" + VM.vm() + "</uuid></domain></domstatus>";
    }
}
