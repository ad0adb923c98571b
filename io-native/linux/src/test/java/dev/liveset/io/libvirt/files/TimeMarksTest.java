package dev.liveset.io.libvirt.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameter is the number of seconds by which the writer's clock is ahead. */
class TimeMarksTest {
    @TempDir
    Path directory;

    private long nowNanos;

    private void pass(int seconds) {
        nowNanos += Duration.ofSeconds(seconds).toNanos();
    }

    private void date(String mark, int skew) throws IOException {
        Files.setLastModifiedTime(
                directory.resolve(mark),
                FileTime.from(Instant.now().plusSeconds(skew).plusNanos(nowNanos)));
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 0, 3600})
    void shouldCountAListForAsLongAsItIsRenewed(int skew) throws IOException {
        TimeMarks marks = new TimeMarks(directory, () -> nowNanos);
        marks.listPlainDomains("beta", "disks");
        for (int renewals = 0; renewals < 3; renewals++) {
            date("plain/beta", skew);
            assertEquals(Map.of("beta", "disks"), marks.plainDomains());
            pass(59);
            assertEquals(Map.of("beta", "disks"), marks.plainDomains());
        }
        pass(1);
        assertEquals(Map.of(), marks.plainDomains());
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 0, 3600})
    void shouldCountTheStartOfAHostThatHasDiedForFiveMinutes(int skew) throws IOException {
        TimeMarks marks = new TimeMarks(directory, () -> nowNanos);
        VmId vm = new VmId(0, 1);
        assertFalse(marks.isStarting(vm));
        marks.beginStart(vm);
        date(vm + ".starting", skew);
        assertTrue(marks.isStarting(vm));
        pass(300);
        assertFalse(marks.isStarting(vm));
    }

    @Test
    void shouldNoteSavedMemoryAsTheFirstMarkOfAPool() throws IOException {
        TimeMarks marks = new TimeMarks(directory.resolve(".marks"));
        VmId vm = new VmId(0, 1);
        marks.noteSaved(vm, "run");
        assertTrue(marks.isSaved(vm, "run"));
        assertFalse(marks.isSaved(vm, "next run"));
    }
}
