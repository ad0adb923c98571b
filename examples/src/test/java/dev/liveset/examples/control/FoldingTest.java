package dev.liveset.examples.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FoldingTest {
    @Test
    void shouldBreakASentenceBetweenItsWordsAndLoseNone() {
        String sentence = "! " + "Host beta is not in the pool. ".repeat(9).strip();
        String folded = Folding.of(sentence + "\n\nshort");
        assertTrue(folded.lines().allMatch(line -> line.length() <= Folding.COLUMNS), folded);
        assertEquals(sentence + "\n\nshort", folded.replace("\n  ", " "));
    }

    @Test
    void shouldKeepASuggestedCommandOnOneLine() {
        String advice = "Its watchdog was not armed, so its VMs wait. Make sure of that, and say so:";
        String command = "liveset confirm-dead " + "a-long-name-".repeat(6) + " --yes";
        assertEquals(advice + "\n  " + command, Folding.of(advice + " " + command));
        assertEquals("Say so:\n  " + command, Folding.of("Say so: " + command));
        assertEquals("Say so: liveset ha on", Folding.of("Say so: liveset ha on"));
    }

    @Test
    void shouldLeaveRowsOfTablesAndLongWordsWhole() {
        String row = "web  runs  " + "beta ".repeat(20) + " 64 MiB";
        assertEquals(row, Folding.of(row));
        String path = "/" + "x".repeat(100);
        assertEquals("  " + path + "\n  is gone", Folding.of("  " + path + " is gone"));
        assertEquals("See\n  " + path, Folding.of("See " + path));
    }
}
