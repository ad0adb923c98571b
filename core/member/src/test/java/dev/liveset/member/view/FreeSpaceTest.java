package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
    private static List<Integer> problems(long totalMib, Integer... freeMib) {
        FreeSpace space = new FreeSpace(Path.of("state"));
        return Stream.of(freeMib)
                .map(free -> space.problems((long) free << 20, totalMib << 20).size())
                .toList();
    }

    @Test
    void warnsBeforeTheDiskIsFullAndUntilItHasClearlyRecovered() {
        assertEquals(List.of(0, 1, 1, 0), problems(500_000, 1_100, 1_000, 1_100, 1_300));
    }

    @Test
    void acceptsASmallDiskThatHasATenthFree() {
        assertEquals(List.of(0, 1), problems(500, 60, 40));
    }
}
