package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmSight.DiskError;
import dev.liveset.recovery.VmState;
import dev.liveset.tools.lab.CountingGuest;
import dev.liveset.tools.lab.GuestDisk;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real QEMU guests that fail while their host is fine. */
@Tag("release")
@Timeout(120)
class LibvirtFaultsIT {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);

    @TempDir
    static Path directory;

    private static LibvirtMachines machines;
    private static Process machine;
    private static LibvirtHypervisor hypervisor;

    @BeforeAll
    static void powerOn() throws Exception {
        assumeTrue(LibvirtMachines.missing() == null, LibvirtMachines::missing);
        machines = new LibvirtMachines(directory);
        // The start of the VM "stuck" blocks inside libvirtd until the pipe is written, as on storage that hangs.
        Path hook = Files.createDirectories(directory.resolve("h1/etc/hooks")).resolve("qemu");
        Files.writeString(
                hook,
                "#!/bin/sh\n[ \"$1 $2\" != 'stuck prepare' ] || { cd '" + directory
                        + "'; mkfifo gate; read go <gate; exit 1; }\n");
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
        machine = new ProcessBuilder(machines.around("h1", "00000000-0000-4000-8000-000000000001", List.of("cat")))
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
        hypervisor = LibvirtHypervisor.builder(machines.definitions())
                .uri(machines.uri("h1"))
                .withoutHook()
                .warnings(warning -> {})
                .build();
        await(() -> {
            try {
                return hypervisor.look().isEmpty();
            } catch (IOException e) {
                return false;
            }
        });
    }

    @AfterAll
    static void powerOff() {
        if (machine != null) {
            hypervisor.close();
            machine.destroyForcibly();
            new LibvirtLog(directory).assertOnly("Hook script|/hooks/|agent is not responding|/locked|\"write\" lock");
        }
    }

    @Test
    void shouldResumeAGuestWhenItsDiskIsBack() throws Exception {
        Path image = directory.resolve("lost");
        VmRecord vm;
        try (GuestDisk disk = new GuestDisk(image)) {
            vm = start(1, disk, xml -> xml.replace("cache='none'", "cache='none' error_policy='stop'"));
            assertEquals(16, sight(vm).memoryMib());
            hypervisor.checkDisks(vm);
        }
        await(() -> sight(vm).diskError() == DiskError.LOST);
        assertEquals(VmState.PAUSED, sight(vm).state());
        assertThrows(IOException.class, () -> hypervisor.checkDisks(vm));
        hypervisor.resume(vm.vm());
        await(() -> sight(vm).diskError() == DiskError.LOST);

        try (GuestDisk disk = new GuestDisk(image)) {
            await(() -> {
                hypervisor.resume(vm.vm());
                return disk.count() > 2;
            });
            assertEquals(VmState.RUNNING, sight(vm).state());

            machines.virsh("h1", "suspend", vm.name());
            hypervisor.resume(vm.vm());
            assertEquals(VmState.PAUSED, sight(vm).state(), "an operator's pause is left alone");
            assertEquals(DiskError.NONE, sight(vm).diskError());
            hypervisor.stop(vm.vm(), PERMIT);
        }
    }

    @Test
    void shouldReportAGuestThatHasPanicked() throws Exception {
        try (GuestDisk disk = new GuestDisk(directory.resolve("panic"))) {
            VmRecord vm = start(2, disk, xml -> xml.replace(">destroy<", ">preserve<"));
            assertThrows(IOException.class, () -> hypervisor.guestAgentResponds(vm), "it has no agent");
            int first = disk.instance();
            disk.panic();
            await(() -> sight(vm).state() == VmState.CRASHED);
            hypervisor.start(vm, PERMIT);
            await(() -> disk.instance() != first);
            hypervisor.stop(vm.vm(), PERMIT);
        }
    }

    @Test
    void shouldGiveUpOnAnAgentThatHangsAfterItHasAnswered() throws Exception {
        try (GuestDisk disk = new GuestDisk(directory.resolve("hung"));
                StandInAgent agent = new StandInAgent(directory.resolve("agent"))) {
            VmRecord vm = start(6, disk, agent::addTo);
            try {
                assertTrue(hypervisor.guestAgentResponds(vm));
                agent.hang();
                assertFalse(hypervisor.guestAgentResponds(vm));
                await(() -> hypervisor.guestIsAlive(vm)); // Its disk is busy.
                machines.virsh("h1", "blkdeviotune", vm.name(), "vda", "--total-bytes-sec", "1", "--live");
                await(() -> !hypervisor.guestIsAlive(vm));
            } finally {
                hypervisor.stop(vm.vm(), PERMIT);
            }
        }
    }

    @Test
    void shouldRecognizeAnImageThatAnotherProcessHasLocked() throws Exception {
        Path image = directory.resolve("locked");
        VmRecord vm;
        try (GuestDisk holder = new GuestDisk(image)) { // Its server holds QEMU's lock on the image.
            await(() -> Files.exists(holder.socket()));
            vm = define(
                    3,
                    "locked",
                    holder,
                    xml -> xml.replace("type='network'", "type='file'")
                            .replace(" cache='none'", "")
                            .replaceFirst("<source .*</source>", "<source file='" + image + "'/>"));
            hypervisor.checkDisks(vm);
            VmNotStartedException refusal =
                    assertThrows(VmNotStartedException.class, () -> hypervisor.start(vm, PERMIT));
            assertTrue(refusal.isDiskLocked(), refusal.getMessage());
        }
        hypervisor.start(vm, PERMIT);
        hypervisor.stop(vm.vm(), PERMIT);

        Files.delete(image);
        assertThrows(IOException.class, () -> hypervisor.checkDisks(vm));
        assertFalse(assertThrows(VmNotStartedException.class, () -> hypervisor.start(vm, PERMIT))
                .isDiskLocked());
    }

    @Test
    void shouldSeeTheOtherVmsWhileOneStartHangs() throws Exception {
        try (GuestDisk disk = new GuestDisk(directory.resolve("beside"))) {
            VmRecord other = start(4, disk, xml -> xml);
            assertEquals(VmState.RUNNING, sight(other).state());
            VmRecord stuck = define(5, "stuck", disk, xml -> xml.replaceFirst("(?s)<disk .*</disk>", ""));
            FutureTask<IOException> start =
                    new FutureTask<>(() -> assertThrows(IOException.class, () -> hypervisor.start(stuck, PERMIT)));
            new Thread(start).start();
            await(() -> Files.exists(directory.resolve("gate")));
            try {
                assertEquals(VmState.STARTING, sight(stuck).state());
                disk.panic();
                await(() -> sight(other).state() == VmState.FAILED);
                hypervisor.start(other, PERMIT);
                assertEquals(VmState.RUNNING, sight(other).state());
                hypervisor.stop(other.vm(), PERMIT);
            } finally {
                Files.writeString(directory.resolve("gate"), "go\n");
            }
            assertTrue(start.get() instanceof VmNotStartedException);
            await(() -> hypervisor.running().isEmpty());
        }
    }

    private static VmRecord start(int number, GuestDisk disk, UnaryOperator<String> change) throws Exception {
        await(() -> Files.exists(disk.socket()));
        VmRecord vm = define(number, "vm" + number, disk, change);
        hypervisor.start(vm, PERMIT);
        await(() -> disk.count() > 1);
        return vm;
    }

    private static VmRecord define(int number, String name, GuestDisk disk, UnaryOperator<String> change)
            throws IOException {
        VmId id = new VmId(0x4000L, 0x8000_0000_0000_0000L + number);
        Files.writeString(machines.definition(id), change.apply(CountingGuest.definition(id, name, disk.socket())));
        return VmRecord.agile(id, name, 16, VmRecord.Protection.RESTART);
    }

    private static VmSight sight(VmRecord vm) throws Exception {
        return hypervisor.look().stream()
                .filter(sight -> sight.vm().equals(vm.vm()))
                .findFirst()
                .orElse(new VmSight(vm.vm(), VmState.GONE, ""));
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            assertFalse(Thread.interrupted(), "timed out");
        }
    }
}
