package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfirmedStopsTest {
    private static final VmId VM = new VmId(0, 1);
    private static final VmId NEIGHBOR = new VmId(0, 2);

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

    /** Its guests end only by a stop. */
    private static final class Guests implements Hypervisor {
        private final Set<VmId> running = new HashSet<>(Set.of(VM, NEIGHBOR));

        @Override
        public Set<VmId> running() {
            return running;
        }

        @Override
        public void start(VmRecord vm, Permit permit) {}

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }

        @Override
        public boolean shutDown(VmStop order, Duration timeout) {
            return !running.contains(order.vm());
        }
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

    @Test
    void shouldConfirmTheEndOfOneVmWhileOthersRun() throws Exception {
        Guests guests = new Guests();

        new ConfirmedStops(guests).stop(order(Duration.ofNanos(1)));

        assertEquals(Set.of(NEIGHBOR), guests.running());
    }

    @Test
    void shouldNotCallAGuestEndedThatIgnoresTheShutdown() throws Exception {
        Guests guests = new Guests();
        Hypervisor hypervisor = new ConfirmedStops(guests);
        assertFalse(hypervisor.shutDown(order(Duration.ofNanos(1)), Duration.ZERO));

        guests.stop(order(Duration.ofNanos(1)));
        assertTrue(hypervisor.shutDown(order(Duration.ofNanos(1)), Duration.ZERO));
    }

    @Test
    void shouldNotConfirmAStopByAListingFromBeforeIt() throws Exception {
        adapter.listings = 3;
        assertEquals(List.of(), confirmed.look());

        adapter.listings = 0; // The VM has started since.
        assertThrows(IOException.class, () -> confirmed.stop(order(Duration.ofNanos(1))));
    }

    @Test
    void shouldLetAnotherThreadListAfterAFailedListing() {
        adapter.listings = 1;
        assertThrows(IOException.class, confirmed::look);

        assertEquals(
                1,
                assertTimeoutPreemptively(Duration.ofMinutes(1), () -> confirmed.look())
                        .size());
    }
}
