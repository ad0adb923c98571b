package dev.liveset.runtime.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.OutageFacts;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.runtime.net.HeartbeatAddressesTest;
import dev.liveset.runtime.support.StateFiles;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResumeNotesTest {
    private static final PoolConfig POOL = HeartbeatAddressesTest.pool("127.0.0.1");
    private static final UUID BOOT = new UUID(1, 2);

    @ParameterizedTest
    @CsvSource({"true, 42", "false, 0"})
    void aDeadlineCountsOnlyIfItsWatchdogEndedEveryVm(boolean endsEveryVm, long expected, @TempDir Path directory) {
        ResumeRecord armed = new ResumeRecord();
        armed.deadlineNanos = 42;
        try (StateFiles files = open(directory)) {
            ResumeNotes notes = new ResumeNotes();
            notes.noteReach(endsEveryVm);
            notes.begin(files, POOL, BOOT, 1, armed);
        }

        try (StateFiles files = open(directory)) {
            assertEquals(expected, ResumeNotes.deadlineNanos(files, BOOT));
            assertEquals(0, ResumeNotes.deadlineNanos(files, new UUID(3, 4)));
        }
    }

    @Test
    void aWriteTakesBackTheSettledEntriesThatItLacks(@TempDir Path directory) {
        ResumeRecord former = new ResumeRecord();
        former.said.currentLiveset = 0b0011;
        former.facts.gone = 0b1100;
        former.facts.listed = 0b1100;
        former.facts.listsMembers = true;
        Effect.WriteSection write = new Effect.WriteSection();
        write.section.currentLiveset = 0b0001;
        write.section.excludedHosts = 0b1000;
        try (StateFiles files = open(directory)) {
            ResumeNotes notes = new ResumeNotes();
            notes.begin(files, POOL, BOOT, 1, former);
            notes.note(write);
        }

        try (StateFiles files = open(directory)) {
            OutageFacts inherited = ResumeNotes.read(files, POOL, BOOT).facts;
            assertEquals(0b1000, inherited.listed);
            assertFalse(inherited.listsMembers);
        }
    }

    private static StateFiles open(Path directory) {
        return StateDirectory.open(directory)
                .notingIn(directory, POOL.hosts().get(0).id());
    }
}
