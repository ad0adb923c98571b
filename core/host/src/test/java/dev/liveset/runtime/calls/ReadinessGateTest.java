package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.support.BoundedLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When a start counts as done, while the VM runs and its services come up. */
class ReadinessGateTest {
    private static final long LIMIT_NANOS = 60_000_000_000L;
    private static final VmRecord DB = VmRecord.agile(new VmId(0, 1), "db", 64, VmRecord.Protection.RESTART);

    private static final class Vms implements Hypervisor {
        private boolean isBroken;

        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            if (isBroken) {
                throw new IllegalStateException("no disk");
            }
        }

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    private final Vms vms = new Vms();
    private final AtomicLong clock = new AtomicLong();
    private final Set<VmId> wanted = new HashSet<>(Set.of(DB.vm()));
    private final List<Runnable> checks = new ArrayList<>();
    private final List<String> ended = new ArrayList<>();
    private boolean isReady;
    private boolean checkFails;

    private final ReadinessGate starts = new ReadinessGate(
            new BlockingHypervisor(vms),
            vm -> {
                if (checkFails) {
                    throw new AssertionError("a bug of the embedder");
                }
                return isReady;
            },
            LIMIT_NANOS,
            wanted::contains,
            body -> {}, // This test looks by itself.
            checks::add,
            clock::get,
            BoundedLog.unread((text, trouble) -> {}));

    private void start() {
        starts.start(DB, null, trouble -> ended.add(String.valueOf(trouble)));
    }

    private void check() {
        List.copyOf(checks).forEach(Runnable::run);
        checks.clear();
    }

    @Test
    void shouldAskAgainAfterACheckThatEndedInAnError() {
        start();
        checkFails = true;
        assertTrue(starts.look());
        check();
        assertTrue(starts.look());
        assertEquals(1, checks.size());
    }

    @Test
    void shouldEndAStartWhenTheVmIsReady() {
        start();
        for (int look = 0; look < 3; look++) {
            assertTrue(starts.look());
            assertTrue(starts.look(), "it is asked once at a time");
            assertEquals(1, checks.size());
            check();
        }
        assertEquals(List.of(), ended);
        isReady = true;
        starts.look();
        check();
        assertFalse(starts.look());
        assertEquals(List.of("null"), ended);
    }

    @Test
    void shouldNotWaitForACheckThatHangsLongerThanTheLimit() {
        start();
        starts.look();
        clock.set(LIMIT_NANOS - 1);
        assertTrue(starts.look());
        clock.set(LIMIT_NANOS);
        assertFalse(starts.look());
        assertEquals(List.of("null"), ended);
    }

    @Test
    void shouldLetAVmGoThatIsToStopOrToMove() {
        start();
        assertTrue(starts.look());
        wanted.clear();
        assertFalse(starts.look());
        assertEquals(List.of("null"), ended);
    }

    @Test
    void shouldTellAFailedStartAtOnce() {
        vms.isBroken = true;
        start();
        assertEquals(List.of("java.lang.IllegalStateException: no disk"), ended);
        assertFalse(starts.look());
    }
}
