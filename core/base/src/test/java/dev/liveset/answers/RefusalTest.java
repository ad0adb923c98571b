package dev.liveset.answers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Reason;
import org.junit.jupiter.api.Test;

class RefusalTest {
    @Test
    void shouldFindARefusalInALongerText() {
        assertEquals(
                Reason.NO_ROOM, Refusal.reasonIn("db: " + Refusal.HOST_FULL.of("h1", "db", 64) + " 1 of 2 were done."));
    }

    @Test
    void shouldNotTakeANameForARefusal() {
        assertEquals(Reason.WRONG_STATE, Refusal.reasonIn(Refusal.NOT_SHUT_DOWN.of("The pool has no host x.")));
    }

    @Test
    void shouldGiveOtherForTheWordsOfAnOlderMaster() {
        assertEquals(Reason.OTHER, Refusal.reasonIn("Nothing of the kind."));
    }
}
