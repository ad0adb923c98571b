package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedDisksTest {
    @Test
    void shouldKeepTheOtherPathsOfAnImageOnlyWhileItsShareHangs(@TempDir Path directory) throws IOException {
        Path image = Files.createFile(directory.toRealPath().resolve("db.img"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), image);
        GuardedDisks former = resolved(link);
        GuardedDisks hung = new GuardedDisks("db");
        hung.addUnreachable(disk(link));
        GuardedDisks second = resolved(image);
        assertTrue(second.conflictWith(hung.textReplacing(former.text())).isPresent());
        assertTrue(second.conflictWith(hung, hung.replacing(former)).isPresent());

        GuardedDisks moved = resolved(Files.createFile(directory.resolve("new.img")));
        assertFalse(second.conflictWith(moved.textReplacing(former.text())).isPresent());
    }

    private static GuardedDisks resolved(Path image) throws IOException {
        GuardedDisks disks = new GuardedDisks("db");
        disks.add(disk(image), image, true);
        return disks;
    }

    private static Disk disk(Path image) throws IOException {
        return Disk.of(Xml.parse(
                        "db",
                        "<domain><devices><disk type='file' device='disk'><source file='" + image
                                + "'/><target dev='vda'/></disk></devices></domain>"))
                .get(0);
    }
}
