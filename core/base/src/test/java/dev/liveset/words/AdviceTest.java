package dev.liveset.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdviceTest {
    @Test
    void shouldFindTheAdviceInTheSentencesOfEarlierReleases() {
        Map.of(
                        "Repair that, or start the VM anyway.", Advice.START_ANYWAY,
                        "Mount the share, or protect the VM anyway if it should use that file", Advice.PROTECT_ANYWAY,
                        "For each of them, set maintenance=restart to restart it", Advice.ALLOW_RESTART,
                        "The start check has the fix", Advice.SEE_START_CHECK,
                        "To accept that for this once, begin the maintenance anyway.", Advice.BEGIN_ANYWAY,
                        "Rebalance the pool.", Advice.REBALANCE,
                        "If the storage runs on these hosts, use the majority policy.", Advice.USE_MAJORITY)
                .forEach((sentence, advice) -> assertEquals(Optional.of(advice), Advice.in(sentence)));
        assertEquals(Optional.empty(), Advice.in("Name the latest disks, and start the VM anyway."));
    }
}
