package dev.liveset.runtime.verdicts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.runtime.state.StateDirectory;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.sim.SimPools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host 1 of three, which has told in its state directory how its lives ended. */
class QuarantineTest {
    private static final long MINUTE = 60_000;
    private static final long BEGAN = 1_000_000 * MINUTE;

    private static final List<HostId> SLOTS = SimPools.fast(3).idsOf(0b111);

    @TempDir
    Path directory;

    private final List<String> lines = new ArrayList<>();

    private void ends(long minute, VerdictCode code, int toldBy) throws IOException {
        Verdict verdict = new Verdict(code, 1, List.of());
        lines.add(VerdictLines.encode(new StoredVerdict(toldBy, BEGAN + minute * MINUTE, verdict)));
        Files.write(directory.resolve("verdicts"), lines);
    }

    private void check(long minute) {
        try (StateFiles files = StateDirectory.open(directory)) {
            Quarantine.check(files, 1, SLOTS, BEGAN + minute * MINUTE);
        }
    }

    @Test
    void shouldStayOutForADayAfterFiveFencesWithinAnHour() throws IOException {
        for (int fence = 0; fence < 5; fence++) {
            check(fence * 10 + 1);
            ends(fence * 10 + 2, VerdictCode.STATEFILE_LOST, 1);
            ends(fence * 10 + 3, VerdictCode.STARTED, 1);
        }
        LivesetException refused = assertThrows(LivesetException.class, () -> check(50));
        assertEquals(LivesetException.Code.INVALID_LOCALHOST_STATE, refused.code());
        assertThrows(LivesetException.class, () -> check(42 + 24 * 60 - 1));
        assertDoesNotThrow(() -> check(42 + 24 * 60));
    }

    @Test
    void shouldComeBackAfterFencesThatLieFurtherApart() throws IOException {
        for (int fence = 0; fence < 8; fence++) {
            ends(fence * 16L, VerdictCode.NETWORK_LOST, 1);
        }
        assertDoesNotThrow(() -> check(130));
    }

    @Test
    void shouldCountNeitherWhatAPersonWantedNorWhatOthersTell() throws IOException {
        for (int end = 0; end < 5; end++) {
            ends(end, VerdictCode.OPERATOR, 1);
            ends(end, VerdictCode.NO_LAST_WORDS, 1);
            ends(end, VerdictCode.STATEFILE_LOST, 2);
        }
        assertDoesNotThrow(() -> check(6));
    }

    @Test
    void shouldNotCountWhatAHostInShadowModeWouldHaveDone() throws IOException {
        try (StateFiles files = StateDirectory.open(directory)) {
            VerdictStore verdictStore = new VerdictStore(
                    files,
                    SLOTS,
                    BoundedLog.unread((text, trouble) -> {}),
                    () -> BEGAN,
                    DaemonThreads.pool("book", 1, VerdictStore.MAX_WAITING));
            VerdictRecorder news = new VerdictRecorder(SimPools.fast(3), 1, verdictStore);
            for (int end = 0; end < 5; end++) {
                news.wouldHaveFenced(new Verdict(VerdictCode.HEALTH_CHECK_FAILED, 1, List.of()), "");
            }
            assertEquals(0, verdictStore.healthResets(1));
            verdictStore.about(1).forEach(told -> lines.add(VerdictLines.encode(told)));
            verdictStore.close();
        }
        assertEquals(5, lines.size());
        Files.write(directory.resolve("verdicts"), lines);
        assertDoesNotThrow(() -> check(1));
    }

    @Test
    void shouldComeWithoutVerdictsOrWithDamagedOnes() throws IOException {
        assertDoesNotThrow(() -> check(0));
        Files.write(directory.resolve("verdicts"), new byte[] {(byte) 0xFF, 0, '\n', 1});
        assertDoesNotThrow(() -> check(0));
    }
}
