package dev.liveset.member.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class LineTest {
    @Provide
    Arbitrary<String> text() {
        return Arbitraries.oneOf(
                        Arbitraries.strings().ofMaxLength(20),
                        Arbitraries.strings().ofMaxLength(20).withChars("\\\t\n\r tnr=ab-"))
                .map(text -> text.replaceAll("\\p{Cs}", ""));
    }

    @Property(tries = 300)
    void shouldCarryAnyTextThroughAReply(@ForAll("text") String one, @ForAll("text") String other) throws IOException {
        Line line = Line.of("kind")
                .with("a", one)
                .all("ab", List.of(other, one))
                .pairs("b", Map.of(one, other))
                .build();
        List<Line> lines = Replies.parse(Replies.of(List.of(line, line)) + "\n");

        assertEquals(2, lines.size());
        assertEquals("kind", lines.get(1).kind());
        assertEquals(one, lines.get(1).text("a"));
        assertEquals(List.of(other, one), lines.get(1).all("ab"));
        assertEquals(Map.of(one, other), lines.get(1).pairs("b"));
    }

    @Property(tries = 300)
    void shouldNoticeAReplyThatWasCutOff(@ForAll("text") String value, @ForAll @IntRange(min = 1, max = 60) int lost) {
        String reply =
                Replies.of(List.of(Line.of("fate").with("evidence", value).build()));
        assertThrows(IOException.class, () -> Replies.parse(reply.substring(0, Math.max(0, reply.length() - lost))));
    }
}
