package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The loop on a disk that allows concurrent calls. This host has index 0. */
class StatefileRequestsTest {
    private static final int READERS = 16;
    private static final Effect WRITE = new Effect.WriteManifest(Manifest.initial(0));

    private final PoolConfig pool = AgentComponents.pool(3, PoolConfig.Mode.STRICT);
    private final StatefileLoop loop = new StatefileLoop(pool, 0, 7);
    private final StatefileSnapshot snapshot = new StatefileSnapshot(3);
    private long nowNanos;

    @BeforeEach
    void readOnce() {
        snapshot.regionReaders = READERS;
        assertTrue(cycles());
        loop.startWriting();
    }

    private static Effect read(int host) {
        return new Effect.ReadRegion(host, RegionKind.MANIFEST);
    }

    private List<Effect> step(Effect... requests) {
        List.of(requests).forEach(loop::request);
        List<Effect> effects = new ArrayList<>();
        loop.beginWhenDue(nowNanos, false);
        if (loop.takeWrite() != null) {
            loop.onWritten(true);
        }
        loop.advance(effects);
        loop.advanceBesideCycles(nowNanos, effects);
        return effects;
    }

    private List<Effect> after(int host) {
        assertTrue(loop.onDoneBesideCycles(host));
        return step();
    }

    private boolean beginsCycle() {
        nowNanos += pool.timings().statefileIntervalNanos() * 9 / 8;
        return step().contains(Effect.ReadStatefile.INSTANCE);
    }

    private boolean cycles() {
        boolean hasBegun = beginsCycle();
        if (hasBegun) {
            loop.onRead(snapshot);
        }
        return hasBegun;
    }

    @Test
    void shouldKeepTheOrderOfOneRegionAndLetOthersPass() {
        assertEquals(List.of(read(1), read(2)), step(read(1), read(1), read(2)));
        assertEquals(List.of(), after(2));
        assertEquals(List.of(read(1)), after(1));
    }

    @Test
    void shouldReadAHostsTableOnlyAfterTheManifestThatVouchesForIt() {
        Effect table = new Effect.ReadRegion(1, RegionKind.MASTER);
        assertEquals(List.of(read(1)), step(read(1), table));
        assertEquals(List.of(table), after(1));
    }

    @Test
    void shouldAccessItsOwnRegionsOneAfterTheOther() {
        Effect table = new Effect.WriteTable(PoolTable.EMPTY, 1);
        assertEquals(List.of(table), step(table, WRITE, read(0)));
        assertEquals(List.of(WRITE), after(0));
        assertEquals(List.of(read(0)), after(0));
    }

    @Test
    void shouldLimitTheReadersAndKeepALaneForItsOwnRegions() {
        for (int host = 1; host < 64; host++) {
            loop.request(read(host));
        }
        assertEquals(READERS, step().size());
        assertEquals(List.of(WRITE), step(WRITE));
        assertEquals(List.of(read(READERS + 1)), after(5));
        assertEquals(List.of(), after(0));
    }

    @Test
    void shouldCycleBesideRequestsThatNeverRunOut() {
        step(read(1));
        for (int cycle = 0; cycle < 20; cycle++) {
            loop.request(read(1));
            assertTrue(cycles());
            assertEquals(List.of(read(1)), after(1));
        }
    }

    @Test
    void shouldStopTheCyclesWhileARegionWriteHangs() {
        step(WRITE);
        long limitNanos = nowNanos + pool.timings().statefileTimeoutNanos() / 2;
        for (int cycle = 0; cycle < 20; cycle++) {
            step(read(1));
            boolean hasCycled = cycles();
            assertEquals(nowNanos <= limitNanos, hasCycled);
            after(1);
        }
        assertEquals(List.of(Effect.ReadStatefile.INSTANCE), after(0));
    }

    @Test
    void shouldStartNothingBesideACycleThatHangs() {
        assertTrue(beginsCycle());
        assertEquals(List.of(read(1)), step(read(1)));
        nowNanos += 2 * pool.timings().statefileIntervalNanos();
        assertEquals(List.of(), step(read(2)));
    }

    @Test
    void shouldLetTheLanesEndBeforeItGoesOnInSingleFile() {
        step(WRITE);
        snapshot.regionReaders = 0;
        assertTrue(cycles());
        assertEquals(List.of(), step(read(0), read(1)));
        assertEquals(List.of(read(0)), after(0));
        assertFalse(loop.onDoneBesideCycles(0));
    }
}
