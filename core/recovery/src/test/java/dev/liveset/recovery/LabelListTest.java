package dev.liveset.recovery;

import static dev.liveset.recovery.table.LabelList.LABELS;
import static dev.liveset.recovery.table.LabelList.RESOURCES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.LivesetException;
import dev.liveset.recovery.table.LabelList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LabelListTest {
    private static String after(String... changes) {
        String list = "";
        for (String change : changes) {
            list = LabelList.apply(list, change.equals("none") ? LabelList.CLEAR : LABELS.parse(change));
        }
        return LabelList.format(list);
    }

    @Test
    void shouldReplaceAllPairsUnlessEachHasASign() {
        assertEquals("c=3", after("a=1,b=2", "c=3"));
        assertEquals("b=2,c=3", after("a=1, b=2", "+c=3,-a,-unknown"));
        assertEquals("", after("a=1", "-a"));
        assertEquals("b=", after("a=1", "none", "+b="));
    }

    @Test
    void shouldReadAnyValueAsItWasWritten() {
        Random random = new Random(1);
        String[] parts = {" ", ",", "=", "%", "%41", "+", "-", "\n", "\u2028", "\u0085", "ü", "😀", "none", "\\", "0"};
        for (int round = 0; round < 2000; round++) {
            StringBuilder value = new StringBuilder();
            random.ints(random.nextInt(8), 0, parts.length).forEach(part -> value.append(parts[part]));
            Map<String, String> labels = Map.of("a", value.toString(), "ab", "x");

            String written = LabelList.format(LABELS.of(labels));

            assertFalse(written.matches("(?sU).*\\s.*"), written);
            assertEquals(labels, LabelList.pairs(LABELS.parse(written)));
        }
    }

    @Test
    void shouldFindOnlyWholeKeys() {
        Map<String, String> labels = LabelList.pairs(LABELS.parse("ab=c=d,e=50%"));

        assertEquals("c=d", labels.get("ab"));
        assertEquals("50%", labels.get("e"));
        assertNull(labels.get("a"));
        assertNull(labels.get("ab=c"));
    }

    @Test
    void shouldRefuseWhatItCouldOnlyGuess() {
        for (String bad : List.of("a", "a=1,", "a=1,+b=2", "-a=1", "a=1,a=2", "a b=1", "=1", "a=%00", "a=%ff", "+")) {
            assertThrows(LivesetException.class, () -> LABELS.parse(bad), bad);
        }
        for (String bad : List.of("cpus=-1", "cpus=1.5", "cpus=", "cpus=1000000000", "memory=1")) {
            assertThrows(LivesetException.class, () -> RESOURCES.parse(bad), bad);
        }
    }

    @Test
    void shouldCountTheLimitWithoutEscapes() {
        VmSpec.Builder vm = VmSpec.builder(new UUID(1, 1), "web").memoryMib(1).label("a", " ".repeat(318));

        assertEquals(318, vm.build().labels().get("a").length());
        assertThrows(LivesetException.class, () -> vm.label("b", "").build());
    }

    @Test
    void shouldTakeAnAmountOfZeroForNone() {
        assertEquals(Map.of("cpus", 4L), LabelList.amounts(RESOURCES.parse("cpus=04,gpu=0")));
        assertEquals("", LabelList.apply(RESOURCES.parse("gpu=1"), RESOURCES.patch("gpu", "0")));
    }
}
