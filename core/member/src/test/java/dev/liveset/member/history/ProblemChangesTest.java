package dev.liveset.member.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.view.Finding;
import dev.liveset.member.view.StoredEvent;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ProblemChangesTest {
    private final JournalLog journal = new JournalLog();
    private final ProblemChanges scanner = new ProblemChanges();

    private void scan(int times, Problem found) {
        for (int scan = 0; scan < times; scan++) {
            scanner.scan(journal, List.of(found), new UUID(1, 1), any -> true, 1_000)
                    .forEach(entry -> journal.record(0, entry, 1_000));
        }
    }

    private static Finding of(Code code) {
        return Finding.of(code, code.name(), "Fix it.");
    }

    private List<String> told() {
        return StoredEvent.of(journal.history()).stream()
                .map(JournalEvent::message)
                .toList();
    }

    @Test
    void shouldNotRaiseCausesThatTakeTurnsAgainAndAgain() {
        for (int round = 0; round < 30; round++) {
            scan(4, of(Code.VM_START_FAILING));
            scan(4, of(Code.VM_WAITING));
            scan(4, of(Code.VM_KEEPS_ENDING));
        }
        assertEquals(List.of("Problem: VM_START_FAILING", "Problem: VM_KEEPS_ENDING"), told());

        scan(60, of(Code.VM_START_FAILING));
        assertEquals(List.of("Problem: VM_START_FAILING"), told().subList(2, told().size()));
    }

    @Test
    void shouldReplaceAHostsSilenceWithItsOwnReasonButNotTheOtherWayRound() {
        for (VerdictCode cause : List.of(VerdictCode.HOST_REMOVED, VerdictCode.BOTH_LOST, VerdictCode.HOST_REMOVED)) {
            scan(100, Finding.of(Code.HOST_FAILED, cause.name(), "Fix it.").causedBy(cause, ""));
        }

        assertEquals(List.of("Problem: HOST_REMOVED", "Problem: BOTH_LOST"), told());
    }

    @Test
    void shouldRaiseTheAlertWhenAProblemThatWasNoneBecomesOne() {
        scan(5, of(Code.VM_UNFIT_HOSTS));
        scan(5, of(Code.VM_CANNOT_RESTART));

        assertEquals(
                List.of("Problem: VM_UNFIT_HOSTS", "Closed: VM_UNFIT_HOSTS", "Problem: VM_CANNOT_RESTART"), told());
    }

    @Test
    void shouldRaiseAPlannedProblemOnlyWhenItIsNoLongerPlanned() {
        scan(10, of(Code.OVERCOMMITTED).asPlanned());
        assertEquals(List.of(), told());

        scan(3, of(Code.OVERCOMMITTED));
        assertEquals(List.of("Problem: OVERCOMMITTED"), told());
    }

    @Test
    void shouldRaiseOnlyALastingProblemAndEndItWithItsLatestText() {
        JournalLog log = new JournalLog();
        long now = 1_000;
        ProblemChanges changes = new ProblemChanges();
        for (String found : List.of("brief", "", "one", "one", "one", "", "two", "", "", "")) {
            List<Problem> problems =
                    found.isEmpty() ? List.of() : List.of(Problem.of("fan", "x".repeat(2_000), found, "Fix it."));
            changes.scan(log, problems, new UUID(1, 1), any -> true, now).forEach(entry -> log.record(0, entry, now));
        }

        assertEquals(
                List.of("Problem: one", "Resolved: two"),
                StoredEvent.of(log.history()).stream()
                        .map(JournalEvent::message)
                        .toList());
    }
}
