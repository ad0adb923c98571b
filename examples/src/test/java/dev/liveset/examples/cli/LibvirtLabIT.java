package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.examples.ToolProcess;
import dev.liveset.examples.libvirt.LibvirtLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(200)
@Tag("slow")
class LibvirtLabIT {
    @TempDir
    Path directory;

    /** Skipped with the tool's own sentence where packages are missing. */
    @Test
    void shouldSurviveAPowerCutAndAMoveBehindThePoolsBackWithRealGuests() throws Exception {
        try (ToolProcess lab = ToolProcess.start(
                "lab",
                "--libvirt",
                "--steps",
                "1,4,7",
                "--state-dir",
                directory.resolve("lab").toString())) {
            int exit = lab.awaitExit(180);
            String refusal = String.join(" ", lab.errors());
            assumeTrue(exit != 2, refusal);
            assertEquals(0, exit, lab::output);
            assertTrue(lab.output().contains(" checks, 0 failed"), lab::output);
            new LibvirtLog(directory.resolve("lab/machines")).assertOnly("");
        }
    }
}
