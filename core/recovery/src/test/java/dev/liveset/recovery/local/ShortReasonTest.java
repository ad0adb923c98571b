package dev.liveset.recovery.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShortReasonTest {
    @Test
    void shouldCutALongReasonBetweenWords() {
        assertEquals("delete /srv/db", OwnManifest.shortened("delete /srv/db"));
        assertEquals(
                "delete ... (the rest is in that host's log)",
                OwnManifest.shortened("delete /srv/" + "ä".repeat(110) + " and start again"));
    }
}
