package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.checks.StartHook;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.libvirt.home.PoolContact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostCareTest {
    private static final String HOOK = "etc/libvirt/hooks/qemu.d/liveset";

    @TempDir
    Path root;

    private final List<String> warnings = new ArrayList<>();
    private LibvirtLinks libvirtd;

    @BeforeEach
    void connect() throws IOException {
        LibvirtLibrary.assume();
        libvirtd = new LibvirtLinks(TestDriver.URI, Duration.ofMinutes(1), Map.of());
        Files.createDirectories(root.resolve("run/libvirt"));
        Files.createDirectories(root.resolve("var/lib/libvirt"));
    }

    @AfterEach
    void disconnect() {
        if (libvirtd != null) {
            libvirtd.close();
        }
    }

    private HostCare care(boolean installsHook) {
        LibvirtPaths paths = new LibvirtPaths(root, "qemu:///system");
        LibvirtHost host = new LibvirtHost(libvirtd, root.resolve("domains"), paths, new PoolContact(warnings::add));
        return new HostCare(host, new StartHook(paths), installsHook);
    }

    private Path write(String name, String text, String mode) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(root.resolve(name), text), PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void shouldInstallTheHookUnlessToldNotToAndAlwaysUpdateIt() throws Exception {
        care(false).setUp();
        care(false).keepHook();
        assertFalse(Files.exists(root.resolve("etc")));

        care(true).setUp();
        assertEquals("rwx--x--x", mode(root.resolve(HOOK)));
        assertTrue(warnings.get(0).contains("Restart libvirtd"), warnings::toString);

        write(HOOK, "old", "rwxr-xr-x");
        care(false).setUp();
        assertTrue(Files.readString(root.resolve(HOOK)).contains("Installed by Liveset"));
    }

    @Test
    @Tag("slow")
    void shouldLetThePoolsOwnStartPassAHookThatIsInstalledMeanwhile() throws Exception {
        StartHook hook = new StartHook(new LibvirtPaths(root, "qemu:///system"));
        VmId vm = new VmId(1, 2);
        hook.grant(StartHook.Kind.STARTING, vm);

        care(true).setUp();
        hook.guard(Set.of(vm));
        assertEquals(0, prepare(vm));

        hook.withdraw(StartHook.Kind.STARTING, vm);
        assertEquals(1, prepare(vm));
    }

    @Test
    @Tag("slow")
    void shouldRefuseToReceiveATpmOnAFileSystemThatLibvirtDoesNotKnowWhateverItsVersion() throws Exception {
        StartHook hook = new StartHook(new LibvirtPaths(root, "qemu:///system"));
        VmId vm = new VmId(1, 2);
        String tpm = "\n      <backend type='emulator'/>";
        care(true).setUp();
        hook.guard(Set.of(vm));
        write("etc/libvirt/liveset-tpm-migrates", "", "rw-------");

        hook.barTpm(vm, true);
        assertEquals(1, call("migrate", vm, tpm));
        assertEquals(0, call("migrate", vm, ""));

        hook.barTpm(vm, false);
        assertEquals(0, call("migrate", vm, tpm));
    }

    private int prepare(VmId vm) throws Exception {
        return call("prepare", vm, "");
    }

    /** Calls the hook as libvirt does, with its paths below the root. */
    private int call(String operation, VmId vm, String devices) throws Exception {
        String script = Files.readString(root.resolve(HOOK)).replaceAll("/(var|run|etc)/", root + "$0");
        Path xml = Files.writeString(
                root.resolve("domain.xml"), "<domain><uuid>" + vm + "</uuid>" + devices + "</domain>");
        return new ProcessBuilder("sh", "-c", script, "hook", "db", operation)
                .redirectInput(xml.toFile())
                .start()
                .waitFor();
    }

    @Test
    @Tag("slow")
    void shouldLeaveNoPermitForAHookThatIsInstalledAfterAStart() throws Exception {
        StartHook hook = new StartHook(new LibvirtPaths(root, "qemu:///system"));
        VmId vm = new VmId(1, 2);
        hook.grant(StartHook.Kind.STARTING, vm);
        hook.withdraw(StartHook.Kind.STARTING, vm);

        care(true).setUp();
        hook.guard(Set.of(vm));
        assertEquals(1, prepare(vm));
    }

    @Test
    void shouldLeaveAloneTheDirectoriesThatNoLibvirtdUses() throws Exception {
        Files.delete(root.resolve("run/libvirt"));
        care(true).setUp();
        care(true).keepHook();
        assertFalse(Files.exists(root.resolve("etc")));
    }

    @Test
    void shouldRefuseToSetUpAHostWhoseHookCannotBeInstalled() throws Exception {
        write("etc/libvirt/hooks", "", "rw-------");
        String why = assertThrows(LivesetException.class, care(true)::setUp).getMessage();
        assertTrue(why.contains(HOOK) && why.contains("withoutHook()"), why);
        care(false).setUp();
    }

    @Test
    void shouldRefuseXendomainsInTheSetUpAndOnlyReportItLater() throws Exception {
        write("proc/xen/capabilities", "control_d", "rw-------");
        Path enabled = write("etc/rc3.d/S02xendomains", "", "rw-------");
        String why = assertThrows(LivesetException.class, care(false)::setUp).getMessage();
        assertTrue(why.endsWith("systemctl disable xendomains"), why);

        care(false).catchUp();
        assertEquals(List.of(why), warnings);

        Files.delete(enabled);
        care(false).setUp();
    }

    @Test
    void shouldCloseTheFilesOfAnEarlierReleaseButNoOthers() throws Exception {
        VmId vm = new VmId(1, 2);
        List<Path> open = new ArrayList<>();
        for (String name : List.of(
                "domains/" + vm + ".xml",
                "domains/" + vm + ".replaced",
                "domains/" + vm + ".home.removed",
                "domains/.marks/plain/alpha",
                "var/lib/libvirt/liveset-vms",
                "var/lib/libvirt/liveset-disks/" + vm,
                "var/lib/libvirt/liveset-unmirrored/" + vm + ".local")) {
            open.add(write(name, "", "rw-r--r--"));
        }
        Path forGroup = write("domains/" + vm + ".run", "", "rw-r-----");
        Path image = write("domains/" + vm + ".qcow2", "", "rw-r--r--");
        Files.createSymbolicLink(root.resolve("domains/.marks/link"), image);

        HostCare care = care(true);
        care.setUp();
        care.catchUp();

        for (Path file : open) {
            assertEquals("rw-------", mode(file), file::toString);
        }
        assertEquals("rw-r-----", mode(forGroup));
        assertEquals("rw-r--r--", mode(image));
    }
}
