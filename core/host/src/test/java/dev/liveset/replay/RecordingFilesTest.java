package dev.liveset.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordingFilesTest {
    @TempDir
    Path directory;

    /** The agent before is the one that crashed. */
    @Test
    void shouldKeepWhatTheAgentBeforeHasRecordedOfTheSameLife() throws Exception {
        begin(7);
        begin(7);
        begin(8);
        assertEquals(
                List.of(7L, 7L, 8L),
                RecordingFiles.in(directory).stream()
                        .map(RecordingFiles.Named::start)
                        .toList());
    }

    private List<Path> files() throws IOException {
        return RecordingFiles.in(directory).stream()
                .map(RecordingFiles.Named::path)
                .toList();
    }

    private void begin(long start) throws IOException {
        try (RecordingFiles files = new RecordingFiles(directory, start)) {
            Segment segment = new Segment(1, 64);
            segment.begin(() -> new byte[] {1});
            files.write(segment);
        }
    }

    @Test
    void shouldKeepTheLastTenMinutesThroughManyRestartsAndThenDropThem() throws Exception {
        for (int start = 1; start <= 6; start++) {
            begin(7);
        }
        for (int start = 8; start <= 13; start++) {
            begin(start);
        }
        assertEquals(12, files().size());

        List<Path> files = files();
        for (int i = 0; i < files.size(); i++) {
            Files.setLastModifiedTime(
                    files.get(i), FileTime.from(Instant.now().minusSeconds(360L * (files.size() - i))));
        }
        begin(13);
        assertEquals(files.subList(9, 12), files().subList(0, 3));
        assertEquals(4, files().size());
    }
}
