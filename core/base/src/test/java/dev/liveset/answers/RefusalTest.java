package dev.liveset.answers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Reason;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class RefusalTest {
    @Test
    void shouldFindARefusalInALongerText() {
        assertEquals(
                Reason.NO_ROOM,
                Refusal.reasonIn("db: " + Refusal.HOST_FULL.of("h1", "db", 64).sentence() + " 1 of 2 were done."));
    }

    @Test
    void shouldNotTakeANameForARefusal() {
        assertEquals(
                Reason.WRONG_STATE,
                Refusal.reasonIn(
                        Refusal.NOT_SHUT_DOWN.of("The pool has no host x.").sentence()));
    }

    @Test
    void shouldGiveOtherForTheWordsOfAnOlderMaster() {
        assertEquals(Reason.OTHER, Refusal.reasonIn("Nothing of the kind."));
    }

    /** Hosts and clients of 0.7.0 find the reason by these words. */
    @ParameterizedTest
    @CsvFileSource(
            resources = {"refusals-0.4.0.txt", "refusals-0.5.0.txt", "refusals-0.6.0.txt", "refusals-0.7.0.txt"},
            delimiter = '|')
    void shouldKeepEachReleasedSentence(Refusal refusal, Reason reason, String sentence) {
        Object[] blanks =
                Collections.nCopies(sentence.split("%s", -1).length - 1, "%s").toArray();

        assertEquals(new Why(reason, sentence), refusal.of(blanks));
        assertEquals(reason, Refusal.reasonIn(sentence));
    }
}
