package dev.liveset.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PacketLossTest {
    private final PacketLoss loss = new PacketLoss();
    private long sequence;

    private void arrive(int packets, int step) {
        for (int i = 0; i < packets; i++) {
            sequence += step;
            loss.onHeard(1, 7, sequence);
        }
    }

    @Test
    void shouldEndAHeavyLossAfterTwentyPacketsInARow() {
        arrive(21, 10);
        assertEquals(90, loss.percent(1));
        arrive(18, 1);
        assertEquals(90, loss.percent(1));
        arrive(1, 1);
        assertEquals(0, loss.percent(1));
    }

    @Test
    void shouldNotTakeOneOutageForALossyLink() {
        arrive(1, 1);
        arrive(1, 500);
        assertEquals(0, loss.percent(1));
    }
}
