package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.files.RunRecord;
import dev.liveset.io.libvirt.files.Stamps;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.io.libvirt.home.PoolContact;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the hook learns about a VM whose turn at a check is a minute away. */
class InspectionsTest {
    private static final VmId VM = VmId.parse("11111111-0000-4000-8000-0000000000b1");

    @TempDir
    Path root;

    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private boolean isSlow;
    private long nowNanos;
    private TestDriver driver;
    private LibvirtLinks libvirtd;
    private LibvirtHost host;
    private Inspections inspections;
    private Path image;

    @BeforeAll
    static void needLibvirt() {
        LibvirtLibrary.assume();
    }

    @BeforeEach
    void checkOtherVms() throws Exception {
        Path definitions = Files.createDirectory(root.resolve("domains"));
        driver = new TestDriver(definitions);
        libvirtd = new LibvirtLinks(TestDriver.URI, Duration.ofMinutes(1), Map.of());
        host = new LibvirtHost(
                libvirtd, definitions, new LibvirtPaths(root, TestDriver.URI), new PoolContact(warning -> {}));
        StartHook hook = new StartHook(new LibvirtPaths(root, "qemu:///system"));
        hook.write();
        inspections = new Inspections(host, hook, new DiskGuard(host), this::execute, () -> nowNanos, 0);
        for (int other = 0; other < 40; other++) {
            inspections.of(new VmId(0, other));
        }
        image = Files.createFile(root.resolve("db"));
        driver.define(
                VM,
                TestDriver.xml(VM, "db")
                        .replace("'test'", "'qemu'") // A domain of the mock driver never has an obstacle.
                        .replace(
                                "</domain>",
                                "<devices><disk type='file'><driver type='qcow2'/><source file='" + image
                                        + "'/><target dev='vda'/><readonly/></disk></devices></domain>"));
    }

    @AfterEach
    void disconnect() {
        libvirtd.close();
        driver.close();
    }

    private void execute(Runnable task) {
        if (isSlow) {
            held.add(task);
        } else {
            task.run();
        }
    }

    private String obstacleAfter(long nanos) throws Exception {
        nowNanos += nanos;
        return inspections.of(VM).orElseThrow().obstacle();
    }

    private Path guarded() {
        return root.resolve("var/lib/libvirt/liveset-disks/" + VM);
    }

    private boolean isBarred() {
        return Files.exists(root.resolve("run/libvirt/liveset/" + VM + ".barred"));
    }

    @Test
    void shouldCheckOutOfTurnOnlyOnceAnImageIsReplacedOrDeleted() throws Exception {
        assertEquals("", obstacleAfter(0));
        Files.delete(guarded());
        assertEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
        assertFalse(Files.exists(guarded()), "nothing has called for a check");

        Files.move(Files.createFile(root.resolve("restored")), image, StandardCopyOption.ATOMIC_MOVE);
        assertEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
        assertTrue(Files.readString(guarded()).contains("\t" + Files.getAttribute(image, "unix:ino") + "\t"));

        Files.delete(image);
        assertNotEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
    }

    @Test
    void shouldGuardTheNewBaseOfAnImageThatWasRebasedByHand() throws Exception {
        assertEquals("", obstacleAfter(0));
        Path base = Files.createFile(root.resolve("base"));
        byte[] name = base.toString().getBytes(StandardCharsets.UTF_8);
        ByteBuffer header = ByteBuffer.allocate(4096).putInt(0x514649fb).putInt(3);
        header.putLong(512).putInt(name.length).put(512, name);
        Files.write(image, header.array());

        assertEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
        assertTrue(Files.readString(guarded()).contains(base.toString()));
    }

    @Test
    void shouldBarAMigrationSoonAfterTheStampsHaveGone() throws Exception {
        Path shared = Files.createDirectory(root.resolve("images"));
        Path disk = Files.createFile(shared.resolve("disk"));
        driver.define(
                VM,
                Files.readString(root.resolve("domains/" + VM + ".xml"))
                        .replace(image.toString(), disk.toString())
                        .replace("<readonly/>", ""));
        Xml definition = host.files.parse(VM);
        Map<String, String> stamps =
                new Stamps(host.firmware, host.paths, definition).write(Map.of(), true, image -> true, List.of());
        host.files.write(
                VM,
                RunRecord.first("run", definition, definition, Optional.empty()).withStamps(stamps),
                () -> {});
        assertEquals("", obstacleAfter(0));
        assertFalse(isBarred());

        new Stamps(host.firmware, host.paths, definition).remove();

        assertTrue(obstacleAfter(ImageWatch.SWEEP_NANOS).contains("old copy"));
        assertTrue(isBarred());
    }

    @Test
    void shouldNotWaitForTheTurnWhileTheLookAtTheImagesHangs() throws Exception {
        assertEquals("", obstacleAfter(0));
        isSlow = true;
        assertEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
        isSlow = false;

        Files.delete(image);
        assertNotEquals("", obstacleAfter(ImageWatch.SWEEP_NANOS));
    }

    @Test
    void shouldTellTheHookTheDisksSoonAfterItsListCanBeWrittenAgain() throws Exception {
        Path lists = guarded().getParent();
        Files.createDirectories(lists.getParent());
        Files.createFile(lists);
        assertEquals("", obstacleAfter(0));

        Files.delete(lists);
        assertEquals("", obstacleAfter(CheckSchedule.FAILED_NANOS));
        assertTrue(Files.readString(guarded()).contains(image.toString()));
    }

    @Test
    void shouldGoOnAnsweringForAVmWithANetworkWhileLibvirtdIsDown() throws Exception {
        String card = "<interface type='direct'><source dev='lo' mode='bridge'/></interface>";
        driver.define(
                VM, Files.readString(root.resolve("domains/" + VM + ".xml")).replace("<devices>", "<devices>" + card));
        assertEquals("", obstacleAfter(0));

        libvirtd.close();

        assertEquals("", obstacleAfter(3 * CheckSchedule.PASSED_NANOS));
    }

    @Test
    void shouldBarAMigrationUntilASlowFirstCheckEnds() throws Exception {
        isSlow = true;
        assertEquals(Optional.empty(), inspections.of(VM));
        assertTrue(isBarred());

        held.remove().run();
        assertEquals("", obstacleAfter(CheckSchedule.FAILED_NANOS));
        assertFalse(isBarred());
    }

    @Test
    void shouldBarAMigrationOnlyForTheSecondSlowCheckInARow() throws Exception {
        assertEquals("", obstacleAfter(0));
        isSlow = true;
        assertEquals("", obstacleAfter(3 * CheckSchedule.PASSED_NANOS));
        assertFalse(isBarred());
        assertEquals("", obstacleAfter(CheckSchedule.FAILED_NANOS));
        assertTrue(isBarred());
    }
}
