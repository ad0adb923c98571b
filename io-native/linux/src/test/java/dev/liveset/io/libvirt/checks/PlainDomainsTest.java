package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.libvirt.home.PoolContact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlainDomainsTest {
    private static final VmId PLAIN = VmId.parse("11111111-0000-4000-8000-0000000000a1");
    private static final VmId VM = VmId.parse("11111111-0000-4000-8000-0000000000a2");

    @TempDir
    Path directory;

    private Path image;

    @BeforeEach
    void prepare() throws IOException {
        LibvirtLibrary.assume();
        image = Files.createFile(directory.resolve("db"));
    }

    @Test
    void shouldFindAWriterBehindASymbolicLink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), image);

        assertEquals(Optional.of(image.toString()), imageTakenBy(link, ""));
    }

    @Test
    void shouldFindAWriterUnderASecondRealPath() throws Exception {
        Path second = Files.createLink(directory.resolve("second"), image);

        assertEquals(Optional.of(image.toString()), imageTakenBy(second, ""));
    }

    @Test
    void shouldLetAVmStartBesideAReaderOrAWriterOfACopy() throws Exception {
        assertEquals(Optional.empty(), imageTakenBy(image, "<readonly/>"));
        assertEquals(Optional.empty(), imageTakenBy(Files.copy(image, directory.resolve("copy")), ""));
    }

    private static String xml(VmId id, Path disk, String more) {
        return TestDriver.xml(id, "plain")
                .replace(
                        "</domain>",
                        "<devices><disk type='file'><source file='" + disk + "'/><target dev='vda'/>" + more
                                + "</disk></devices></domain>");
    }

    private Optional<String> imageTakenBy(Path plainDisk, String more) throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtLinks libvirtd = new LibvirtLinks(TestDriver.URI, Duration.ofMinutes(1), Map.of())) {
            LibvirtHost host = new LibvirtHost(
                    libvirtd, directory, new LibvirtPaths(directory, TestDriver.URI), new PoolContact(text -> {}));
            driver.define(VM, xml(VM, image, ""));
            DiskChains own = DiskChains.of(host, Xml.parse("the VM", xml(VM, image, "")));
            long domain = Libvirt.virDomainDefineXML(driver.connection(), xml(PLAIN, plainDisk, more));
            try {
                assertEquals(0, Libvirt.virDomainCreateWithFlags(domain, 0));
                new PlainDomains(host).publish(Set.of(PLAIN));
                return PlainDomains.conflict(host, VM, own, Set.of(VM))
                        .map(text -> text.replaceFirst("the domain plain on .* is using ", ""));
            } finally {
                Libvirt.virDomainDestroy(domain);
                Libvirt.virDomainUndefineFlags(domain, 0);
                Libvirt.virDomainFree(domain);
            }
        }
    }
}
