package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfirmedStopsTest {
    private static final VmId VM = new VmId(0, 1);

    /** Its stop returns at once, and the guest ends after some listings. The second listing fails. */
    private static final class PowerButton implements Hypervisor {
        int listings;

        @Override
        public Set<VmId> running() throws IOException {
            if (++listings == 2) {
                throw new IOException("no connection");
            }
            return listings < 4 ? Set.of(VM) : Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {}

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    private final PowerButton adapter = new PowerButton();
    private final Hypervisor confirmed = new ConfirmedStops(adapter);

    private static VmStop order(Duration within) {
        return new VmStop(VM, new Permit(64, 1, 0, 1), VmStop.Reason.MOVE, null, within);
    }

    @Test
    void shouldWaitUntilTheVmIsNoLongerListed() throws Exception {
        confirmed.shutDown(order(Duration.ofMinutes(1)), Duration.ofSeconds(45));

        assertEquals(4, adapter.listings);
    }

    @Test
    void shouldFailIfTheVmIsStillListedAtTheDeadline() {
        String why = assertThrows(IOException.class, () -> confirmed.stop(order(Duration.ofNanos(1))))
                .getMessage();

        assertTrue(why.contains("still lists the VM"), why);
    }
}
