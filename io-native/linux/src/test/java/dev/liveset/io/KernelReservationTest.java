package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.liveset.io.ReservationReport.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts that need no disk. {@code ReservationGuestTest} in the examples uses a real one. */
class KernelReservationTest {
    private static final Path ZERO = Path.of("/dev/zero");

    @TempDir
    Path devices;

    private void assertAnswer(String words) {
        ReservationReport report = new KernelReservation(ZERO, devices).register(1);
        assertEquals(new ReservationReport(Status.UNSUPPORTED, "/dev/zero, registering this host: " + words), report);
    }

    @Test
    void shouldNotReserveTheDiskBelowAPartOfIt() throws Exception {
        Path known = Files.createDirectories(devices.resolve(SameDevice.number(ZERO)));
        String part = "not tried on a partition, because a reservation would cover the whole disk";
        Files.createFile(known.resolve("partition"));
        assertAnswer(part);
        Files.delete(known.resolve("partition"));
        Path uuid = Files.createDirectory(known.resolve("dm")).resolve("uuid");
        Files.writeString(uuid, "LVM-0123456789");
        assertAnswer(part);
        Files.writeString(uuid, "mpath-3600140500000000");
        assertAnswer("not tried on a multipath device, where the kernel drops the registration if one path is down");
        Files.delete(uuid);
        assertAnswer("the disk or its driver does not support reservations");
    }

    @Test
    void shouldTellThatADeviceIsMissing() {
        ReservationReport report = KernelReservation.of(devices.resolve("none")).register(1);
        assertEquals(Status.FAILED, report.status());
    }

    @Test
    void tellsAFailingDiskFromOneWithoutReservations() throws Exception {
        Path disk = Files.createFile(devices.resolve("disk"));
        KernelReservation reservation = new KernelReservation(disk, devices);
        assertEquals(Status.FAILED, reservation.answered("registering", 2).status());

        assumeFalse(Files.getFileStore(disk).type().equals("tmpfs"), "The temporary directory may lack direct I/O.");
        Files.write(disk, new byte[4096]);
        assertEquals(Status.UNSUPPORTED, reservation.answered("registering", 2).status());
    }
}
