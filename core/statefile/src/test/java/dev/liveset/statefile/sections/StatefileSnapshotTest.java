package dev.liveset.statefile.sections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.statefile.SectionStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What one read of the statefile says about the incarnations of host 0. A host must never use a number twice. */
class StatefileSnapshotTest {
    private static final long KEY = BootRecord.key(1, 1);

    private final StatefileSnapshot read = new StatefileSnapshot(3);

    private void remembers(int writer, long key, long incarnation) {
        BootRecord ended = new BootRecord(key, 1, incarnation, BootRecord.End.WATCHDOG, false);
        read.status[writer] = SectionStatus.VALID;
        read.section[writer].history = new BootHistory(1, 1, BootHistory.Status.ARMED, List.of(ended));
    }

    @Test
    void shouldTakeTheHighestIncarnationThatAnySectionMentions() {
        read.status[0] = SectionStatus.VALID;
        read.section[0].incarnation = 5;
        remembers(2, KEY, 4);
        assertEquals(5, read.newestIncarnation(0, KEY));

        remembers(1, KEY, 7);
        assertEquals(7, read.newestIncarnation(0, KEY));
    }

    @Test
    void shouldIgnoreTheHistoryOfOtherHosts() {
        remembers(1, BootRecord.key(1, 2), 9);
        assertEquals(0, read.newestIncarnation(0, KEY));
    }

    /** A snapshot is reused, so such a section still holds the values of an earlier read. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"VALID", "NEVER_WRITTEN"})
    void shouldBelieveNoSectionThatIsUnusable(SectionStatus status) {
        read.section[0].incarnation = 8;
        remembers(1, KEY, 9);
        remembers(2, KEY, 3);
        read.status[0] = status;
        read.status[1] = status;

        assertEquals(3, read.newestIncarnation(0, KEY));
    }
}
