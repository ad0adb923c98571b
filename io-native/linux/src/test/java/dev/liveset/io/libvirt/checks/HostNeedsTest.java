package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostNeedsTest {
    @TempDir
    Path root;

    private static Xml domain(String content) throws IOException {
        return Xml.parse("the test's domain", "<domain><memory unit='MiB'>8</memory>" + content + "</domain>");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    @Test
    void shouldCallOnlyAPlainPciDeviceUnmovable() throws IOException {
        write("bus/pci/drivers/vfio-pci/0000:03:00.1", "");
        String source = "<source><address bus='0x03' slot='0x00' function='0x1'/></source>";
        Optional<String> named = Optional.of("the PCI device 0000:03:00.1");

        assertEquals(named, unmovable("<hostdev type='pci'>" + source + "</hostdev>"));
        assertEquals(named, unmovable("<interface type='hostdev'>" + source + "</interface>"));
        assertEquals(Optional.empty(), unmovable("<interface type='hostdev'><teaming/>" + source + "</interface>"));
        assertEquals(Optional.empty(), unmovable("<hostdev type='usb'>" + source + "</hostdev>"));
        assertEquals(
                Optional.empty(),
                unmovable("<hostdev type='pci'>" + source.replace("0x03", "0x04") + "</hostdev>"),
                "another driver may be able to migrate it");
    }

    private Optional<String> unmovable(String device) throws IOException {
        return HostDevices.unmovable(domain("<devices>" + device + "</devices>"), root);
    }

    @Test
    void shouldLookForEveryPathOfTheHostAndNoOther() throws IOException {
        Xml domain = domain("""
        <description>/absent/text</description><resource><partition>/machine</partition></resource>
        <os><cmdline>/absent/init</cmdline><acpi><table>/absent/slic</table></acpi></os>
        <sysinfo><entry name='a' file='/absent/ign'/><entry name='b'>/absent/text</entry></sysinfo>
        <devices>
          <serial type='file'><source path='/absent/logs/a'/><log file='/new.log'/></serial>
          <channel type='unix'><source mode='bind' path='/run/libvirt/qemu/channel/1-db/agent'/></channel>
          <filesystem><binary path='/absent/virtiofsd'/><target dir='/absent/guest'/></filesystem>
          <graphics passwd='/absent/secret'/><future any='/absent/future'/>
        </devices>
        """);

        assertEquals(
                List.of("slic", "ign", "logs", "virtiofsd", "future"),
                HostPaths.missing(domain).stream()
                        .map(what -> what.replaceFirst(".*/absent/(\\S+).*", "$1"))
                        .toList());
    }

    @Test
    void shouldLookForProcessorsAndAddresses() throws IOException {
        write("sys/devices/system/cpu/online", "0-3");
        Xml domain = domain("""
        <vcpu cpuset='0-4,^4'/><cputune><emulatorpin cpuset='2,7'/></cputune>
        <numatune><memory nodeset='0-1'/></numatune>
        <devices><graphics listen='0.0.0.0'/><graphics><listen address='192.0.2.11'/></graphics></devices>
        """);

        assertEquals(
                List.of(
                        "this host has no processor 7",
                        "this host has no NUMA node 1",
                        "this host does not have the address 192.0.2.11"),
                new HostResources(root, false).missing(domain));
    }

    @Test
    void shouldNeedFreeHugePagesUnlessTheVmHoldsThem() throws IOException {
        write("proc/meminfo", "MemTotal: 9 kB\nHugepagesize:    2048 kB\n");
        write("sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages", "7");
        write("sys/kernel/mm/hugepages/hugepages-2048kB/free_hugepages", "3");
        Xml domain = domain("<memoryBacking><hugepages/></memoryBacking>");

        assertEquals(
                List.of("this host has fewer than 4 free huge pages of 2048 KiB"),
                new HostResources(root, false).missing(domain));
        assertEquals(List.of(), new HostResources(root, true).missing(domain));
    }

    @Test
    void shouldNeedAFixedPortUnlessTheVmHoldsIt() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Xml domain = domain("<devices><graphics port='" + taken.getLocalPort() + "'/></devices>");

            assertEquals(
                    List.of("the port " + taken.getLocalPort() + " is in use"),
                    new HostResources(Path.of("/"), false).missing(domain));
            assertEquals(List.of(), new HostResources(Path.of("/"), true).missing(domain));
        }
    }

    @Test
    void shouldStartThePoolOfADiskNamedByItsPathOnceItsServerAnswers() throws IOException {
        Xml pool;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            pool = Xml.parse("the test's pool", """
            <pool type='netfs'><name>nas</name><target><path>/mnt/nas</path></target>
              <source><host name='127.0.0.1' port='%d'/><format type='auto'/></source></pool>
            """.formatted(server.getLocalPort()));
            assertFalse(StoragePools.isServerDown(pool));
        }
        assertTrue(StoragePools.isServerDown(pool));

        Xml source = Xml.named("source");
        assertTrue(StoragePools.wouldProvide(pool, source.with("pool", "nas")));
        assertTrue(StoragePools.wouldProvide(pool, source.with("file", "/mnt/nas/db")));
        assertFalse(StoragePools.wouldProvide(pool, source.with("file", "/mnt/nas2/db")));
        assertFalse(StoragePools.wouldProvide(pool.with("type", "dir"), source.with("file", "/mnt/nas/db")));
    }

    @Test
    void shouldMigrateATpmOnlyWhereLibvirtSparesItsState(@TempDir Path root) throws IOException {
        LibvirtPaths paths = new LibvirtPaths(root, "qemu:///system");
        assertTrue(TpmEmulator.danger(paths, List.of("nfs"), 11_002_000).isPresent());
        assertTrue(TpmEmulator.danger(paths, List.of("cifs"), 11_003_000).isPresent());
        assertTrue(TpmEmulator.danger(paths, List.of("fuse.sshfs"), 11_003_000).isPresent());
        assertEquals(Optional.empty(), TpmEmulator.danger(paths, List.of("nfs4"), 11_003_000));

        Path settings = Files.createDirectories(root.resolve("etc/libvirt"));
        Files.createFile(settings.resolve("liveset-tpm-migrates"));
        assertTrue(TpmEmulator.danger(paths, List.of("cifs"), 11_003_000).isPresent());
        Files.writeString(
                settings.resolve("qemu.conf"),
                "# Geändert\r\nshared_filesystems = [ \"/var/lib/libvirt/swtpm\" ]\r\n",
                StandardCharsets.ISO_8859_1);
        assertEquals(Optional.empty(), TpmEmulator.danger(paths, List.of("cifs"), 11_003_000));
    }
}
