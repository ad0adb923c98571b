package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DomainEndsTest {
    private static final VmId VM = new VmId(1, 2);
    private static final int STARTED = 2;
    private static final int RESUMED = 4;
    private static final int STOPPED = 5;
    private static final int SHUTDOWN = 6;

    private long nowNanos;
    private final DomainEnds ends = new DomainEnds(() -> nowNanos, vm -> {});

    /** What libvirt 9 with QEMU 7.2 tells for each cause: the detail of SHUTDOWN, or -1 for none, and of STOPPED. */
    @ParameterizedTest
    @CsvSource({
        "the guest's own poweroff, 1, 0, HALTED, stopped (shutdown)",
        "virsh destroy,            2, 1, STOPPED, stopped (destroyed)",
        "QEMU killed by signal 9, -1, 5, FAILED, stopped (failed)",
        "QEMU ended by signal 15,  2, 0, STOPPED, stopped (shutdown)",
        "migrated away,           -1, 3, MIGRATED, stopped (migrated)",
        "the guest's panic,       -1, 2, FAILED, stopped (crashed)",
        "virsh save,              -1, 4, SAVED, stopped (saved)",
        "an unknown reason,       -1, 9, GONE, stopped (for reason 9)",
    })
    void shouldTellEndsApart(String cause, int shutdown, int stopped, VmState state, String words) {
        if (shutdown >= 0) {
            ends.onEvent(VM, SHUTDOWN, shutdown);
        }
        ends.onEvent(VM, STOPPED, stopped);
        assertEquals(List.of(new DomainEnds.End(new VmSight(VM, state, words + ", event 1"), 0)), ends.recent(), cause);
    }

    @Test
    void shouldForgetAnEndWhenTheVmStartsAgain() {
        ends.onEvent(VM, STOPPED, 5);
        ends.onEvent(VM, STARTED, 0);
        assertTrue(ends.recent().isEmpty());
    }

    @Test
    void shouldKeepTheEndThatCameAfterTheOneToForget() {
        ends.onEvent(VM, STOPPED, 5);
        DomainEnds.End former = ends.recent().iterator().next();
        nowNanos++;
        ends.onEvent(VM, STARTED, 0);
        ends.onEvent(VM, STOPPED, 5);
        ends.forget(former);
        assertEquals(1, ends.recent().size());
        assertNotEquals(former.sight(), ends.recent().iterator().next().sight());
    }

    /** It goes on where it came from. */
    @Test
    void shouldNotCallItACrashWhenAVmDoesNotArrive() {
        ends.onEvent(VM, STARTED, 1);
        ends.onEvent(VM, STOPPED, 5);
        assertEquals(VmState.GONE, ends.recent().iterator().next().sight().state());
        ends.onEvent(VM, STARTED, 1);
        ends.onEvent(VM, RESUMED, 1);
        ends.onEvent(VM, STOPPED, 5);
        assertEquals(VmState.FAILED, ends.recent().iterator().next().sight().state());
    }

    @Test
    void shouldTellAnEndForFiveMinutes() {
        ends.onEvent(VM, STOPPED, 5);
        nowNanos = 300_000_000_000L;
        assertEquals(1, ends.recent().size());
        nowNanos++;
        assertTrue(ends.recent().isEmpty());
    }

    @Test
    void shouldKeepOnlyTheLatestOfVeryMany() {
        for (int i = 0; i < 5_000; i++) {
            ends.onEvent(new VmId(9, i), STOPPED, 5);
        }
        assertEquals(1_000, ends.recent().size());
        assertTrue(ends.recent().stream().anyMatch(end -> end.sight().vm().low() == 4_999));
        assertFalse(ends.recent().stream().anyMatch(end -> end.sight().vm().low() == 0));
    }
}
