package dev.liveset.io.libvirt.checks;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import org.junit.jupiter.api.Test;

class ReconnectionsTest {
    private static final VmId VM = new VmId(0, 1);

    private final Reconnections reconnections = new Reconnections();

    @Test
    void shouldWaitFromTheFirstCheckThatPassesAfterAnOutage() {
        reconnections.onFailed(VM, 0);

        assertTrue(reconnections.isPendingAfterPass(VM, SECONDS.toNanos(60)));
        assertTrue(reconnections.isPendingAfterPass(VM, SECONDS.toNanos(79)));
        assertFalse(reconnections.isPendingAfterPass(VM, SECONDS.toNanos(80)));
    }

    @Test
    void shouldNotWaitOnAHostThatHasSeenNoRecentOutage() {
        assertFalse(reconnections.isPendingAfterPass(VM, 0));
        reconnections.onFailed(VM, 0);
        assertFalse(reconnections.isPendingAfterPass(VM, SECONDS.toNanos(3600)));
    }
}
