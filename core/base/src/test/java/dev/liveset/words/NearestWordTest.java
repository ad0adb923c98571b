package dev.liveset.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NearestWordTest {
    private static final List<String> KNOWN = List.of("reserved", "enabled", "alive", "order", "vms");

    private static void means(String word, String known) {
        assertEquals(Optional.ofNullable(known), NearestWord.of(word, KNOWN), word);
    }

    @Test
    void shouldFindWhatWasMeantByASlipAnotherSpellingOrAnotherToolsWord() {
        means("resreved", "reserved");
        means("Reserved_MiB", "reserved");
        means("reserve", "reserved");
        means("disabled", "enabled");
        means("vm", "vms");
        means("Ordr", "order");
    }

    @Test
    void shouldNotGuessAtAnotherWord() {
        means("vcpus", null);
        means("gpu", null);
        means("colour", null);
        assertEquals("known are a, b", NearestWord.hint("colour", List.of("a", "b")));
    }
}
