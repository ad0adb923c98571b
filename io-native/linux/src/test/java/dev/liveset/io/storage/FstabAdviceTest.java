package dev.liveset.io.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.io.fstab.Fstab;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.FirmwareState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the advice about fstab to a copy, and lets systemd judge the boot offline. */
@Tag("slow")
class FstabAdviceTest {
    private static final String GENERATOR = "/lib/systemd/system-generators/systemd-fstab-generator";
    private static final String SHARE = "nas:/pool /nowhere/my\\040nfs nfs vers=3,hard,nolock";
    private static final Path DOMAINS = Path.of("/nowhere/my nfs/domains");

    @TempDir
    Path root;

    private Path fstab;

    @BeforeEach
    void mount() throws IOException {
        assumeTrue(Files.isExecutable(Path.of(GENERATOR)), "needs systemd");
        fstab = Files.createFile(
                Files.createDirectories(root.resolve("etc/libvirt")).resolveSibling("fstab"));
        Files.writeString(Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"), """
        1 0 8:1 / / rw - ext4 /dev/vda1 rw
        2 1 0:2 / /nowhere/my\\040nfs rw - nfs nas:/pool rw,vers=3,nolock
        3 1 0:2 / /nowhere/tpm rw - nfs nas:/pool/domains/swtpm rw,vers=3,nolock
        4 1 0:4 / /nowhere/gluster rw - fuse.glusterfs h1:/v rw
        5 1 0:4 /swtpm /nowhere/bound rw - fuse.glusterfs h1:/v rw
        """);
    }

    private String run(String script) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void apply(String command) throws IOException {
        assertEquals("", run(command.replace("/etc/fstab", fstab.toString())));
    }

    private void followAdviceOn(Path path) throws IOException {
        List<StorageFinding> findings = new HostStorage(root).examineBoot(path);
        assertFalse(findings.isEmpty());
        for (StorageFinding found : findings) {
            apply(found.fix().split(": ", 2)[1]);
        }
        assertEquals(List.of(), new HostStorage(root).examineBoot(path));
    }

    /** Returns what systemd has against a boot whose network comes after the local file systems, as it usually does. */
    private String objections() throws IOException {
        return run("""
        rm -rf units; mkdir units
        SYSTEMD_LOG_TARGET=console SYSTEMD_FSTAB=$PWD/etc/fstab SYSTEMD_PROC_CMDLINE= %s $PWD/units $PWD/units $PWD/units
        rm -f units/*/systemd-*
        printf '%%s\\n' [Unit] DefaultDependencies=no After=local-fs.target Wants=network.target \\
            'Before=network.target network-online.target' [Service] ExecStart=/bin/true >units/cards.service
        printf '%%s\\n' [Unit] After=remote-fs.target [Service] ExecStart=/bin/true | tee units/liveset.service >units/libvirtd.service
        printf '%%s\\n' [Unit] 'Wants=local-fs.target remote-fs.target cards.service liveset.service libvirtd.service' >units/host.target
        SYSTEMD_UNIT_PATH=$PWD/units:/lib/systemd/system systemd-analyze verify --man=no host.target
        """.formatted(GENERATOR));
    }

    private void assertBoots() throws IOException {
        assertEquals("", objections());
        assertEquals(
                "",
                run("grep -L -E '^Before=.*(libvirtd.service|remote-fs.target)' units/*.mount"),
                "libvirt waits for every mount");
    }

    @Test
    void shouldAddTheLinesOfSharesAndOfBindMountsFromThem() throws IOException {
        for (String point : List.of("my nfs", "tpm", "gluster", "bound")) {
            followAdviceOn(Path.of("/nowhere", point));
        }
        assertEquals(
                List.of("nas:/pool", "/nowhere/my\\040nfs/domains/swtpm", "h1:/v", "/nowhere/gluster/swtpm"),
                Fstab.read(root).stream().map(Fstab.Entry::source).toList());
        assertBoots();
    }

    @Test
    void shouldRepairTheLinesThatEarlierReleasesHaveAdvised() throws IOException {
        String local = "/home/a /nowhere/a none bind,x-systemd.before=libvirtd.service 0 0\n";
        Files.writeString(
                fstab,
                SHARE
                        + ",bg,x-systemd.before=liveset.service 0 0\n/nowhere/my\\040nfs/domains/swtpm\t/nowhere/tpm/  none bind 0 0\n"
                        + local);
        assertTrue(objections().contains("ordering cycle"));
        followAdviceOn(DOMAINS);
        assertBoots();
        assertTrue(Files.readString(fstab).endsWith(local));
    }

    @Test
    void shouldBootWithTheMountThatIsAdvisedForATpm() throws IOException {
        Files.writeString(fstab, SHARE + " 0 0");
        followAdviceOn(DOMAINS);
        Xml domain = Xml.parse(
                "the VM",
                "<domain><uuid>1</uuid><devices><tpm><backend type='emulator' persistent_state='yes'/></tpm></devices></domain>");
        // /proc is not among the local file systems, so it stands in for the share.
        String fix = new FirmwareState(Path.of("/proc/my nfs"), root, false)
                .obstacles(domain)
                .get(0)
                .fix();
        apply(fix.replaceFirst(".*&& (.*/etc/fstab) &&.*", "$1").replace("/proc/", "/nowhere/"));
        assertEquals(2, Fstab.read(root).size());
        assertEquals(List.of(), new HostStorage(root).examineBoot(DOMAINS));
        assertBoots();
    }

    @Test
    void shouldBootWithTheLineOfTheManual() throws IOException {
        apply(Files.readString(Path.of("../../core/docs/operate/SETUP.md"))
                .lines()
                .filter(line -> line.endsWith(">> /etc/fstab"))
                .findFirst()
                .orElseThrow());
        assertBoots();
    }
}
