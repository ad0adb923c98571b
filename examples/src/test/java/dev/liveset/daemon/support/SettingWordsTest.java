package dev.liveset.daemon.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SettingWordsTest {
    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }

    private static void assertRefused(String part, Executable parsing) {
        String message = assertThrows(LivesetException.class, parsing).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void shouldRefuseTwoValuesForOneSetting() {
        assertRefused("'labels' is set twice", () -> SettingWords.pairs(words("labels=+a=1 labels=+b=2")));
        assertRefused("'memory' is set twice", () -> SettingWords.ofNewVm(words("1 GiB memory=2GiB")));

        assertEquals(Map.of("labels", "+a=1,+b=2"), SettingWords.pairs(words("labels=+a=1,+b=2")));
        assertEquals(Map.of("order", "1"), SettingWords.pairs(words("order=1 order=1")));
    }

    @Test
    void shouldReadAUnitAfterASpace() {
        assertEquals(
                Map.of("memory", "1536 MiB", "delay", "30 s", "order", "1"),
                SettingWords.ofVm(words("memory=1.5 GiB delay=30 s order=1")));
    }

    @Test
    void shouldNotTakeAnyOtherWordForAUnit() {
        assertRefused("'web' has no value", () -> SettingWords.pairs(words("order=1 web")));
        assertRefused("'GiB' has no value", () -> SettingWords.pairs(words("labels=disk=4 GiB")));
    }

    @Test
    void shouldReadTheMemoryOfANewVmWithOrWithoutItsKey() {
        for (String line : List.of("2 GiB order=1", "order=1 2 GiB", "order=1 2G", "memory=2 GiB order=1")) {
            assertEquals(Map.of("memory", "2048 MiB", "order", "1"), SettingWords.ofNewVm(words(line)), line);
        }
        assertEquals(Map.of("order", "1"), SettingWords.ofNewVm(words("order=1")));
    }
}
