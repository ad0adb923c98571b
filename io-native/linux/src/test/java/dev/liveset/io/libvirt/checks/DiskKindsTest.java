package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.files.Stamps;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.libvirt.home.PoolContact;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The start check, the stamps and the check before a rescue agree on where each kind of disk has its data. */
class DiskKindsTest {
    private static final VmId VM = VmId.parse("11111111-0000-4000-8000-0000000000b1");

    /** Each has its data in {@code @/data}. */
    enum Kind {
        FILE("<source file='@/data/image'/>"),
        DEVICE("<source dev='@/data/device'/>"),
        VOLUME("<source pool='vms' volume='image'/>"),
        LINK("<source file='@/link'/>"),
        LISTED_BASE("<source file='@/top'/><backingStore type='file'><source file='@/data/image'/></backingStore>"),
        UNLISTED_BASE("<driver type='qcow2'/><source file='@/top'/>");

        private final String source;

        Kind(String source) {
            this.source = source;
        }
    }

    @TempDir
    Path directory;

    private Xml domain(Kind kind) throws IOException {
        String disk = "<disk>" + kind.source.replace("@", directory.toString()) + "<target dev='vda'/></disk>";
        return Xml.parse(
                "the VM", TestDriver.xml(VM, "db").replace("</domain>", "<devices>" + disk + "</devices></domain>"));
    }

    /** Returns the URI of a mock host that has the storage pool. */
    private String createStorage(Path data) throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), Files.write(data.resolve("image"), new byte[4096]));
        Files.createSymbolicLink(data.resolve("device"), Path.of("/dev/zero"));
        byte[] base = "data/image".getBytes(StandardCharsets.UTF_8);
        Files.write(
                directory.resolve("top"),
                ByteBuffer.allocate(4096)
                        .putInt(0x514649fb)
                        .putInt(3)
                        .putLong(128)
                        .putInt(base.length)
                        .put(128, base)
                        .array());
        String pool = "<pool type='dir'><name>vms</name><target><path>" + data
                + "</path></target><volume><name>image</name><capacity>4096</capacity></volume></pool>";
        Files.writeString(
                Files.createDirectories(directory.resolve("etc/libvirt/storage"))
                        .resolve("vms.xml"),
                pool);
        return "test://" + Files.writeString(directory.resolve("node.xml"), "<node>" + pool + "</node>");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAllMissTheSameStorage(Kind kind) throws Exception {
        LibvirtLibrary.assume();
        Path data = Files.createDirectory(directory.resolve("data"));
        String uri = createStorage(data);
        try (LibvirtLinks libvirtd = new LibvirtLinks(uri, Duration.ofMinutes(1), Map.of())) {
            LibvirtHost host =
                    new LibvirtHost(libvirtd, directory, new LibvirtPaths(directory, uri), new PoolContact(text -> {}));
            Xml domain = domain(kind);
            // A base image has a stamp only if the VM has once written to it.
            Map<String, String> earlier = new Stamps(host.firmware, host.paths, domain(Kind.FILE))
                    .write(Map.of(), true, image -> true, List.of());
            Map<String, String> stamps =
                    new Stamps(host.firmware, host.paths, domain).write(earlier, true, image -> true, List.of());
            assertEquals(List.of(), StartCheck.of(host, VM, domain).problems());
            assertEquals(stamps, new Stamps(host.firmware, host.paths, domain).withoutUnseen(stamps));
            DiskAccess.check(host, domain);

            Files.move(data, directory.resolve("unmounted"));

            assertTrue(StartCheck.of(host, VM, domain).problems().get(0).what().endsWith("does not exist"));
            assertEquals(
                    kind == Kind.DEVICE ? 0 : 1,
                    stamps.size()
                            - new Stamps(host.firmware, host.paths, domain)
                                    .withoutUnseen(stamps)
                                    .size(),
                    "only a device has no stamp");
            assertThrows(IOException.class, () -> DiskAccess.check(host, domain));
        }
    }
}
