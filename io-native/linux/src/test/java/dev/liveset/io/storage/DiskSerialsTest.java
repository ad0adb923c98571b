package dev.liveset.io.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSerialsTest {
    @TempDir
    Path directory;

    private DiskSerials serials;

    @BeforeEach
    void setUp() {
        serials = new DiskSerials(directory.resolve("block"), directory.resolve("dev"));
    }

    private void disk(String name, String file, String content) throws IOException {
        Path path = directory.resolve("block").resolve(name).resolve(file);
        Files.createDirectories(path.getParent());
        Files.write(path, content.getBytes(StandardCharsets.ISO_8859_1));
    }

    private void link(String name, String device) throws IOException {
        Path target = directory.resolve("dev").resolve(device);
        Path links = directory.resolve("dev/disk/by-id");
        Files.createDirectories(links);
        if (!Files.exists(target)) {
            Files.createFile(target);
        }
        Files.createSymbolicLink(links.resolve(name), target);
    }

    private Path device(String name) {
        return directory.resolve("dev").resolve(name);
    }

    private String refusal(String serial) {
        return assertThrows(LivesetException.class, () -> serials.find(serial)).getMessage();
    }

    @Test
    void shouldFindEachKindOfDiskWhereItsDriverTellsTheNumber() throws IOException {
        disk("vda", "serial", "sf");
        disk("nvme0n1", "device/serial", "S4EW  \n");
        disk("sda", "device/vpd_pg80", "\0\u0080\0\u0008  WD-1234");
        disk("loop0", "size", "0");
        assertEquals(device("vda"), serials.find("sf"));
        assertEquals(device("nvme0n1"), serials.find("S4EW"));
        assertEquals(device("sda"), serials.find("WD-1234"));
    }

    @Test
    void shouldFindADiskThatOnlyALinkNames() throws IOException {
        link("scsi-MODEL_360a98", "dm-3");
        link("scsi-MODEL_360a98-part1", "dm-4");
        assertEquals(device("dm-3").toRealPath(), serials.find("360a98"));
    }

    @Test
    void shouldCountADiskOnceThatIsFoundInTwoWays() throws IOException {
        link("virtio-sf", "vda");
        disk("vda", "serial", "sf");
        assertEquals(device("vda").toRealPath(), serials.find("sf").toRealPath());
    }

    @Test
    void shouldNameTheDisksThereAreWhenNoneFits() throws IOException {
        assertTrue(refusal("sf").contains("no disk of this machine reports one"), refusal("sf"));
        disk("vda", "serial", "root\u001b[2J");
        disk("vdb", "serial", "sf2");
        String sentence = refusal("sf");
        assertTrue(sentence.startsWith("No disk has the serial number 'sf'; "), sentence);
        assertTrue(sentence.contains("'sf2' (" + device("vdb") + ")"), sentence);
        assertTrue(sentence.contains("'root.[2J'"), "a disk's name does not steer the terminal: " + sentence);
    }

    @Test
    void shouldChooseNeitherOfTwoDisksWithOneNumber() throws IOException {
        disk("sda", "serial", "sf");
        disk("sdb", "serial", "sf");
        String sentence = refusal("sf");
        assertTrue(sentence.contains(device("sda") + ", " + device("sdb")), sentence);
        assertTrue(sentence.contains("give the path"), sentence);
    }
}
