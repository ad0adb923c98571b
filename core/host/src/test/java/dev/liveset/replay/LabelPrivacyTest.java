package dev.liveset.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.failover.PlannerVm;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.table.LabelList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LabelPrivacyTest {
    private static final String LABELS = LabelList.LABELS.parse("tenant=Südbank,gpu=a100");

    @Test
    void shouldRecordNoValueOfALabel() {
        Object state = List.of(
                new Attributes("", LABELS, LABELS, ""), PlannerVm.named("vm", 1).withLabels(LabelList.pairs(LABELS)));

        byte[] covered = new ImageWriter(new Pseudonyms()).write(state);

        assertFalse(new String(covered, ISO_8859_1).matches("(?s).*(dbank|a100).*"));
    }

    @Test
    void shouldKeepWhatDecidesPlacementAndRoom() {
        Pseudonyms pseudonyms = new Pseudonyms();
        Map<String, String> host = LabelList.pairs(pseudonyms.coverLabels(LABELS));

        assertEquals(8, host.get("tenant").length());
        assertEquals("gpu=" + host.get("gpu"), pseudonyms.coverLabels("gpu=a100"));
        assertNotEquals("gpu=" + host.get("gpu"), pseudonyms.coverLabels("gpu=h100"));
    }
}
