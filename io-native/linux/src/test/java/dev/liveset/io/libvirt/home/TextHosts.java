package dev.liveset.io.libvirt.home;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DataVerdict;
import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.FirmwareState;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.files.LocalCopies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Hosts whose domains are texts, on real files. */
abstract class TextHosts {
    static final VmId VM = VmId.parse("11111111-0000-4000-8000-000000000001");

    @TempDir
    Path directory;

    final List<String> warnings = new ArrayList<>();
    Path file;
    Path record;
    long nowNanos;
    Host alpha;
    Host beta;

    final class Host implements DefinitionKeeper.Domain {
        final Path state;
        DefinitionKeeper keeper;
        String devices;
        String os = "";
        String run = "";
        List<String> backup = List.of();

        Host(String name) {
            state = directory.resolve(name);
            restartAgent();
        }

        void restartAgent() {
            keeper = new DefinitionKeeper(
                    VM,
                    new DomainFile(directory),
                    new LocalCopies(state),
                    firmware(),
                    new LibvirtPaths(state, "qemu:///system"),
                    this,
                    () -> nowNanos,
                    warnings::add);
        }

        @Override
        public Optional<String> xml() {
            return Optional.ofNullable(devices)
                    .map(now -> "<domain id='7'><uuid>" + VM + "</uuid><metadata><liveset:run id='" + run
                            + "'/></metadata>" + os + "<devices>" + now + "</devices></domain>");
        }

        @Override
        public void mark(String id) {
            run = id;
        }

        @Override
        public List<String> backupFiles() {
            return backup;
        }

        @Override
        public boolean isAssigned() {
            return false;
        }

        Xml definitionForStart() throws IOException {
            Xml definition = keeper.definitionForStart();
            new DataVerdict(
                            VM,
                            new DomainFile(directory),
                            firmware(),
                            new LibvirtPaths(state, "qemu:///system"),
                            definition)
                    .forStart()
                    .enforce();
            return definition;
        }

        FirmwareState firmware() {
            return new FirmwareState(directory, state, false);
        }

        String advice() throws IOException {
            assertTrue(refusal().contains("The start check has the fix"), this::refusal);
            return firmware()
                    .obstacles(new DomainFile(directory).parse(VM))
                    .get(0)
                    .fix();
        }

        void startAnyway(String running) throws Exception {
            assertTrue(refusal().contains("or start the VM anyway"), this::refusal);
            devices = running;
            keeper.onCreated(keeper.definitionForStart());
        }

        void start(String running) throws Exception {
            Xml definition = definitionForStart();
            devices = running;
            keeper.onCreated(definition);
        }

        void runs(String running) throws InterruptedException {
            devices = running;
            keeper.follow();
        }

        String refusal() {
            return assertThrows(IOException.class, this::definitionForStart).getMessage();
        }

        /** The disks that it would start the VM with. */
        List<String> disks() throws IOException {
            return Disk.of(definitionForStart()).stream()
                    .map(disk -> disk.target() + "=" + disk.image().replace(directory + "/", ""))
                    .toList();
        }
    }

    @BeforeEach
    void prepare() {
        file = directory.resolve(VM + ".xml");
        record = directory.resolve(VM + ".run");
        alpha = new Host("alpha");
        beta = new Host("beta");
    }

    String source(String image) {
        return "<source file='" + directory.resolve(image) + "'/>";
    }

    String disk(String target, String image, String more) {
        return "<disk type='file' device='disk'><driver name='qemu' type='qcow2'/>" + source(image) + more
                + "<target dev='" + target + "'/></disk>";
    }

    String disk(String target, String image) {
        return disk(target, image, "");
    }

    String snapshot() {
        return disk("vda", "top", "<backingStore type='file'>" + source("base") + "</backingStore>");
    }

    void define(String devices) throws IOException {
        define("", devices);
    }

    void define(String os, String devices) throws IOException {
        Files.writeString(
                file,
                "<domain>\n  <uuid>" + VM + "</uuid> <!-- the database -->\n  " + os + "<devices>" + devices
                        + "<graphics type=\"vnc\" passwd='secret' port='-1'/></devices>\n</domain>\n");
    }

    void start(String devices) throws Exception {
        define(devices);
        alpha.start(devices);
    }

    /** Writes the header of a qcow2 overlay. */
    void overlay(String name, String backing, boolean hasWrites, Instant modified) throws IOException {
        byte[] backingName = backing.getBytes(StandardCharsets.UTF_8);
        ByteBuffer image = ByteBuffer.allocate(1024).putInt(0x514649fb).putInt(3);
        image.putLong(128).putInt(backingName.length).putInt(36, 1).putLong(40, 512);
        image.put(128, backingName).putLong(512, hasWrites ? 65_536 : 0);
        Files.setLastModifiedTime(Files.write(directory.resolve(name), image.array()), FileTime.from(modified));
    }

    void image(String name, Instant modified) throws IOException {
        Files.setLastModifiedTime(Files.write(directory.resolve(name), new byte[512]), FileTime.from(modified));
    }
}
