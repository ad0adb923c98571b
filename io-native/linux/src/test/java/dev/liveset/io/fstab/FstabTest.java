package dev.liveset.io.fstab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FstabTest {
    @Test
    void shouldFindAMissingMountOnlyAboveTheFile(@TempDir Path root) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc")).resolve("fstab"),
                "nas:/a /srv/a nfs hard 0 0\nnas:/b /srv/b nfs hard 0 0\n");
        Files.writeString(
                Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"),
                "30 1 0:40 / /srv/a rw - nfs nas:/a rw\n");
        assertTrue(Fstab.lacksMount(root, Path.of("/srv/b/db.img")));
        assertFalse(Fstab.lacksMount(root, Path.of("/srv/a/db.img")));
        assertFalse(Fstab.lacksMount(root, Path.of("/srv/big/swap.img")));
    }
}
