package dev.liveset.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"1 3 2 4, 0", "4 2 3 1, 0", "2 1 1 4 3 3, 0", "2 1 1 4, 25"})
    void shouldNotTakeAnOvertakenPacketForALostOne(String order, int percent) {
        arrive(1, 1);
        for (; sequence < 100; sequence += 4) {
            Stream.of(order.split(" ", -1)).forEach(at -> loss.onHeard(1, 7, sequence + Long.parseLong(at)));
        }
        assertEquals(percent, loss.percent(1));
    }
}
