package dev.liveset.tools.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VmDiskTest {
    @TempDir
    Path directory;

    @Test
    void shouldAcceptInstancesThatFollowEachOther() throws IOException {
        assertEquals(List.of(), overlaps("a h1 1.00", "a h1 1.05", "b h2 1.05", "c h1 1.10", "c h1 1.15"));
    }

    @Test
    void shouldSayHowLongTwoInstancesRanAtOnce() throws IOException {
        assertEquals(
                List.of("vm.disk ran on h1 and on h2 at once for 0.50 s"),
                overlaps("a h1 1.00", "b h2 1.50", "a h1 2.00", "b h2 2.50"));
    }

    @Test
    void shouldNoticeAnInstanceThatWroteOnlyOnce() throws IOException {
        assertEquals(
                List.of("vm.disk ran on h1 and on h2 at once for 0.01 s"),
                overlaps("a h1 1.00", "b h2 1.02", "a h1 1.05"));
    }

    @Test
    void shouldNoticeAnOverlapWithinOneTickOfTheClock() throws IOException {
        assertEquals(
                1, overlaps("a h1 1.00", "b h2 1.05", "a h1 1.05", "b h2 1.10").size());
    }

    @Test
    void shouldNoticeAnInstanceThatWritesAgainAfterAPause() throws IOException {
        // It read the clock before the pause.
        assertEquals(
                1, overlaps("a h1 1.00", "b h2 9.00", "a h1 1.05", "b h2 9.05").size());
    }

    private List<String> overlaps(String... lines) throws IOException {
        return new VmDisk(Files.write(directory.resolve("vm.disk"), List.of(lines))).overlaps();
    }
}
