package dev.liveset.runtime.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptDisksTest {
    @Test
    void shouldCloseTheDisksOfEachAgentOnceWhenTheyAreReplaced() {
        List<String> closed = new ArrayList<>();
        KeptDisks kept = new KeptDisks();

        kept.keep(() -> closed.add("first"));
        assertEquals(List.of(), closed);
        kept.keep(() -> closed.add("second"));
        assertEquals(List.of("first"), closed);
        kept.keep(null);
        kept.keep(null);
        assertEquals(List.of("first", "second"), closed);
    }
}
