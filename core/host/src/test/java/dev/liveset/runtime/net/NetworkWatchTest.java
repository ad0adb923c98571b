package dev.liveset.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.HostSet;
import org.junit.jupiter.api.Test;

class NetworkWatchTest {
    private final NetworkWatch watch = new NetworkWatch(2, 3, 10);

    private void hear(int network, int host, long from, long to) {
        for (long now = from; now <= to; now++) {
            watch.onHeard(network, host, now);
        }
    }

    @Test
    void shouldNameAHostThatIsHeardOnOneNetworkOnlyUntilTheOtherIsBack() {
        hear(0, 1, 0, 10);
        assertEquals(HostSet.EMPTY, watch.silentOn(1, 10));
        hear(0, 1, 11, 11);
        assertEquals(HostSet.of(1), watch.silentOn(1, 11));
        assertEquals(HostSet.EMPTY, watch.silentOn(0, 11));
        hear(1, 1, 12, 12);
        assertEquals(HostSet.EMPTY, watch.silentOn(1, 12));
    }

    @Test
    void shouldBlameNoNetworkForAHostThatIsDownOrJustBack() {
        hear(0, 2, 0, 20);
        assertEquals(HostSet.EMPTY, watch.silentOn(1, 31));
        hear(0, 2, 100, 101);
        assertEquals(HostSet.EMPTY, watch.silentOn(1, 101));
    }
}
