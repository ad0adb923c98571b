package dev.liveset.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShellWordsTest {
    @Test
    void shouldQuoteACommandSoThatItCanBePasted() {
        assertEquals("liveset confirm-dead beta", ShellWords.command("confirm-dead", "beta"));
        assertEquals("liveset confirm-dead 'rack 1; b'", ShellWords.command("confirm-dead", "rack 1; b"));
        assertEquals("liveset host on -- -b", ShellWords.command("host", "on", "-b"));
    }
}
