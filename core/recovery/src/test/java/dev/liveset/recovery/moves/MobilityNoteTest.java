package dev.liveset.recovery.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMobility;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class MobilityNoteTest {
    private static final Permit RUN = new Permit(3, 7, 2, 1);

    private static VmMobility stored(VmMobility mobility) {
        Attributes attributes = new Attributes(MobilityNote.KEY + "=" + MobilityNote.format(RUN, mobility));
        assertTrue(attributes.text().getBytes(StandardCharsets.UTF_8).length < 240, attributes::text);
        return MobilityNote.parse(attributes.get(MobilityNote.KEY), RUN);
    }

    @Test
    void shouldKeepTheHypervisorsWords() {
        VmMobility mobility = new VmMobility("a copy is at 50%, a+b=c", "%2C: \u30c7\u30d0\u30a4\u30b9");
        assertEquals(mobility, stored(mobility));
        assertEquals("2:3:7,a+job%2C+50%25,", MobilityNote.format(RUN, new VmMobility("a job, 50%.", "")));
        assertEquals("", MobilityNote.format(RUN, VmMobility.FREE));
    }

    @Test
    void shouldShortenLongWordsToOneLine() {
        VmMobility mobility = stored(new VmMobility("a\nb".repeat(500), "\ud83d\ude00".repeat(500)));
        assertTrue(mobility.busyWith().matches("(a b)+a?\\.\\.\\."), mobility::busyWith);
        assertEquals("\ud83d\ude00".repeat(32) + "...", mobility.obstacle());
    }

    @Test
    void shouldIgnoreANoteOfAnotherRunOrADamagedOne() {
        for (String note : List.of("2:3:6,job,", "1:3:7,job,", "2:3:7,job", ",,", "x")) {
            assertEquals(VmMobility.FREE, MobilityNote.parse(note, RUN), note);
        }
    }
}
