package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.TestPool;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StatefileWritersTest {
    private static final PoolConfig POOL = TestPool.ofSize(64, PoolConfig.Mode.STRICT);

    private final ImageVdi disk = ImageVdi.formatted(POOL, 1);
    private int sequence;
    private long waitedMillis;

    private void heartbeat(PoolConfig pool, int host, int watchdogMillis) {
        HostSection section = new HostSection();
        section.sequence = ++sequence;
        section.watchdogTimeoutMillis = watchdogMillis;
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, host), 7, disk)) {
            store.writeSection(section);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Watches in virtual time, and runs the action once when so much of it has passed. */
    private void watch(Duration atLeast, long afterMillis, Runnable action) throws IOException {
        waitedMillis = 0;
        StatefileWriters.requireNone(disk, atLeast, millis -> {
            waitedMillis += millis;
            if (waitedMillis == afterMillis) {
                action.run();
            }
        });
    }

    @Test
    void shouldNotWaitOnADiskThatNoHostHasUsed() throws IOException {
        watch(Duration.ofMinutes(1), 0, () -> {});
        assertEquals(0, waitedMillis);
    }

    @Test
    void shouldSeeAHostOfAnyPoolAtAnyPlace() {
        for (PoolConfig pool : List.of(POOL, TestPool.interop())) {
            int last = pool.hostCount() - 1;
            heartbeat(pool, last, 0);
            LivesetException refused = assertThrows(
                    LivesetException.class, () -> watch(Duration.ZERO, 2_000, () -> heartbeat(pool, last, 0)));
            assertTrue(refused.getMessage().contains("host number " + pool.hostCount()), refused::getMessage);
            assertEquals(2_000, waitedMillis);
        }
    }

    @Test
    @Tag("slow")
    void shouldWaitAsLongAsAStalledHostCanSurvive() throws IOException {
        heartbeat(POOL, 0, 85_000);
        assertThrows(LivesetException.class, () -> watch(Duration.ofSeconds(1), 80_000, () -> heartbeat(POOL, 0, 0)));
        watch(Duration.ofSeconds(1), 0, () -> {});
        assertEquals(10_000, waitedMillis);
        watch(Duration.ofSeconds(75), 0, () -> {});
        assertEquals(75_000, waitedMillis);
    }

    @Test
    void shouldSeeAHostThatStartsMeanwhileBesideABadBlockAndAWipedGlobalSection() throws IOException {
        Arrays.fill(disk.bytes, 0, 4096, (byte) 0);
        disk.badPages.add(2);
        watch(Duration.ZERO, 0, () -> {});
        assertThrows(LivesetException.class, () -> watch(Duration.ZERO, 1_000, () -> heartbeat(POOL, 5, 0)));
    }

    @Test
    void shouldNotTakeADiskThatFailsForAQuietOne() {
        heartbeat(POOL, 0, 0);
        assertThrows(IOException.class, () -> watch(Duration.ZERO, 1_000, () -> disk.badPages.addAll(List.of(0, 1))));
    }
}
