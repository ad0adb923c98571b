package dev.liveset.io.machine;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchdogRefusalsTest {
    @Test
    void refusesAnUnknownProcessorBeforeOpeningTheDevice(@TempDir Path directory) {
        String refusal = assertThrows(
                        LivesetException.class, () -> LinuxWatchdogDevice.open(directory.resolve("missing"), "ppc64le"))
                .getMessage();
        assertTrue(refusal.contains("processor ppc64le"), refusal);
    }

    @Test
    void advisesASecondDeviceBesideOtherClusterSoftware() {
        assertTrue(new DeviceHolder(1, "wdmd").words().contains("second watchdog"));
        assertTrue(new DeviceHolder(1, "sbd").words().contains("second watchdog"));
    }
}
