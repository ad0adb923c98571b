package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShellWordsTest {
    @Test
    void shouldCiteACommandSoThatItCanBePasted() {
        assertEquals("'liveset confirm-dead beta'", ShellWords.cited("confirm-dead", "beta"));
        assertEquals("\"liveset confirm-dead 'rack 1; b'\"", ShellWords.cited("confirm-dead", "rack 1; b"));
        assertEquals("'liveset host on -- -b'", ShellWords.cited("host", "on", "-b"));
    }
}
