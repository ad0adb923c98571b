package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.io.libvirt.files.LibvirtPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TpmOwnerTest {
    @TempDir
    Path root;

    private Path file;

    @BeforeEach
    void createState() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        file = Files.createFile(
                Files.createDirectories(root.resolve("state/tpm2")).resolve("tpm2-00.permall"));
    }

    private Optional<String> mismatch() {
        return TpmOwner.mismatch(new LibvirtPaths(root, "qemu:///system"), root.resolve("state"));
    }

    private void configure(String settings) throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("etc/libvirt")).resolve("qemu.conf"), settings);
    }

    @Test
    void shouldNameTheIdThatAnotherHostHasGivenToSwtpm() throws IOException {
        Files.setAttribute(file, "unix:uid", 54_321);
        assertTrue(mismatch().orElseThrow().contains("54321, which is not swtpm's user (tss or swtpm)"));

        configure("#swtpm_user = \"+54321\"\n");
        assertTrue(mismatch().isPresent());
    }

    @Test
    void shouldAcceptTheConfiguredUserByNameOrId() throws IOException {
        Files.setAttribute(file, "unix:uid", 1);
        configure("swtpm_user = \"" + Files.getOwner(file).getName() + "\"\n");
        assertEquals(Optional.empty(), mismatch());

        configure("swtpm_user = \"+1\"\n");
        assertEquals(Optional.empty(), mismatch());
    }

    @Test
    void shouldAcceptStateThatRootHasCopiedOrThatIsMissing() throws IOException {
        assertEquals(Optional.empty(), mismatch());
        assertEquals(Optional.empty(), TpmOwner.mismatch(new LibvirtPaths(root, "qemu:///system"), root.resolve("no")));
    }
}
