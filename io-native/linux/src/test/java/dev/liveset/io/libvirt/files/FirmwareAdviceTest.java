package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.liveset.io.libvirt.StartProblem;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice for a TPM with a path of its own, which needs a newer libvirt than the other tests have. */
class FirmwareAdviceTest {
    /** /proc is not among the local file systems, so it stands in for the share. */
    private static final String SHARE = "/proc/share";

    @TempDir
    Path root;

    private List<StartProblem> obstacles(String source) throws IOException {
        return new FirmwareState(Path.of(SHARE), root, false)
                .obstacles(Xml.parse(
                        "the VM",
                        "<domain><name>db</name><uuid>1</uuid><devices><tpm><backend type='emulator' persistent_state='yes'>"
                                + "<source type='dir' path='" + source + "'/></backend></tpm></devices></domain>"));
    }

    private int copyAsAdvised(String before) throws Exception {
        String command = obstacles(root + "/my tpm").get(0).fix().replaceFirst(".*?: (.*) ; then .*", "$1");
        return new ProcessBuilder("sh", "-c", before + command.replace(SHARE, root.toString()))
                .directory(root.toFile())
                .start()
                .waitFor();
    }

    @Test
    void shouldCopyTheWholeStateEvenAfterACopyThatWasCutShort() throws Exception {
        String secret = "secret".repeat(1000);
        Files.writeString(Files.createDirectory(root.resolve("my tpm")).resolve("key"), secret);
        assumeFalse(obstacles(root + "/my tpm").isEmpty(), "needs a local temporary directory");

        assertNotEquals(0, copyAsAdvised("ulimit -f 1; "));
        assertEquals(0, copyAsAdvised(""));

        assertEquals(secret, Files.readString(root.resolve("1.tpm/key")));
        assertEquals(List.of(), obstacles(SHARE + "/1.tpm"));
    }
}
