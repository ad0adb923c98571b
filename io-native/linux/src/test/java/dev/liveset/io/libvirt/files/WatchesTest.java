package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(20)
class WatchesTest {
    private static final VmId VM = new VmId(0, 1);
    private static final long SECOND = 1_000_000_000L;
    private static final String STATE = "var/lib/libvirt/qemu/";

    @TempDir
    Path root;

    private LibvirtWatch watch;

    @BeforeEach
    void installLibvirt() throws IOException {
        for (String directory : List.of("save", "checkpoint", "snapshot/old")) {
            Files.createDirectories(root.resolve(STATE + directory));
        }
        save("etc/libvirt/qemu/db.xml");
        save("run/libvirt/qemu/db.xml");
        watch = new LibvirtWatch(new LibvirtPaths(root, "qemu:///system"));
        assertFalse(watch.changes().isComplete());
    }

    @AfterEach
    void close() {
        watch.close();
    }

    private void save(String file) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        DurableFile.replace(root.resolve(file), "<uuid>" + VM + "</uuid>");
    }

    private void await(Predicate<LibvirtWatch.Changes> condition) {
        while (!condition.test(watch.changes())) {
            assertFalse(Thread.interrupted(), "the change was not reported");
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void shouldNameTheDomainOfEachFileThatLibvirtSaves() throws IOException {
        save("etc/libvirt/qemu/edited.xml.xml");
        await(changes -> changes.domains().contains("edited.xml"));
        save(STATE + "save/saved.save");
        await(changes -> changes.domains().contains("saved"));
        save(STATE + "snapshot/old/second.xml");
        await(changes -> changes.withPoints().contains("old"));
        Files.createDirectory(root.resolve(STATE + "checkpoint/new"));
        await(changes -> changes.withPoints().contains("new"));
        save(STATE + "checkpoint/new/first.xml");
        await(changes -> changes.withPoints().contains("new"));
    }

    @Test
    void shouldNameADomainThatLibvirtHasFailedToSave() throws IOException {
        Files.delete(Files.createFile(root.resolve("run/libvirt/qemu/db.xml.new")));
        await(changes -> changes.domains().contains("db"));
    }

    @Test
    void shouldSayThatAnythingMayHaveChangedWhenADirectoryComesOrIsReplaced() throws IOException {
        assertTrue(watch.changes().isComplete());
        save("etc/libvirt/qemu/autostart/db.xml");
        assertFalse(watch.changes().isComplete());
        Files.move(root.resolve("run/libvirt"), root.resolve("run/former"));
        save("run/libvirt/qemu/db.xml");
        assertFalse(watch.changes().isComplete());

        save("run/libvirt/qemu/web.xml");
        await(changes -> changes.domains().contains("web"));
    }

    @Test
    void shouldSayThatAnythingMayHaveChangedAfterTooManyEvents() throws IOException {
        for (int round = 0; watch.changes().isComplete(); round++) {
            for (int file = 0; file < 1000; file++) {
                Files.createFile(root.resolve("run/libvirt/qemu/" + round + "-" + file));
            }
        }
        assertTrue(watch.covers(VM, "db", true));
    }

    @Test
    void shouldCoverOnlyADomainWhoseOwnFilesItSees() throws IOException {
        assertTrue(watch.covers(VM, "db", true) && watch.covers(VM, "db", false));
        assertFalse(watch.covers(new VmId(0, 2), "db", true));
        assertFalse(watch.covers(VM, "web", false));
        for (String uri : List.of("qemu:///session", "xen:///system")) {
            try (LibvirtWatch other = new LibvirtWatch(new LibvirtPaths(root, uri))) {
                other.changes();
                assertFalse(other.covers(VM, "db", true), uri);
            }
        }

        Files.delete(root.resolve(STATE + "checkpoint"));
        assertFalse(watch.changes().isComplete());
        assertFalse(watch.covers(VM, "db", true));
    }

    @Test
    void shouldTrustTheTimeOfTheSharedDirectoryOnlyOnceItsTickIsOver() throws IOException {
        DirectoryWatch shared = new DomainFile(root.resolve("etc/libvirt/qemu")).watch();
        assertNotEquals(shared.look(0), shared.look(SECOND));
        long settled = shared.look(2 * SECOND);
        assertEquals(settled, shared.look(3 * SECOND));

        Files.move(root.resolve("etc/libvirt"), root.resolve("etc/unmounted"));
        assertNotEquals(settled, shared.look(4 * SECOND));
    }
}
