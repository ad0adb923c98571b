package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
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
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MoveCheckTest {
    private static final VmRecord VM =
            VmRecord.agile(VmId.parse("11111111-0000-4000-8000-0000000000b1"), "db", 64, VmRecord.Protection.RESTART);
    private static final String IDLE = "<blockjobs active='no'/> ";
    private static final String PULLING = "<blockjobs active='yes'/>";

    @TempDir
    Path root;

    private Path status;
    private LibvirtLinks libvirtd;
    private MoveCheck check;

    @BeforeEach
    void prepare() throws IOException {
        LibvirtLibrary.assume();
        status = Files.createDirectories(root.resolve("run/libvirt/test")).resolve("db.xml");
        libvirtd = new LibvirtLinks(TestDriver.URI, Duration.ofMinutes(1), Map.of());
        check = new MoveCheck(
                new LibvirtHost(libvirtd, root, new LibvirtPaths(root, TestDriver.URI), new PoolContact(text -> {})));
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

    /** Replaces the file, as libvirtd does. */
    private void save(String jobs) throws IOException {
        Files.move(Files.writeString(root.resolve("new"), text(jobs)), status, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String text(String jobs) {
        return "<domstatus>" + jobs + "<domain><uuid>" + VM.vm() + "</uuid></domain></domstatus>";
    }
}
