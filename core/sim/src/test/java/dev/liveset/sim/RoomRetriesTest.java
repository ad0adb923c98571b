package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmMove;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When h3 dies, its VM of 40 GiB fits only after a migration between h1 and h2. */
@Tag("slow")
class RoomRetriesTest extends PoolFixture {
    private String trouble = "";
    private int tries;

    private void begin(boolean isPlacedByHand, String setting) {
        pool = TestPool.of(3)
                .asShipped()
                .eachHost((host, member) -> member.vms(new MigratingHypervisor(host, this::checkMove), 65_536));
        done(operations().tolerate(0));
        done(operations().autoRebalance(isPlacedByHand));
        start("large", 40, "h3");
        for (int number = 0; number < 4; number++) {
            start("vm" + number, 16, "h" + (1 + number % 2), setting);
        }
        done(operations().autoRebalance(true));
        pool.play("power-off h3").runUntil(() -> at("large").isEmpty());
    }

    private void checkMove(VmMove move) throws IOException {
        tries++;
        if (trouble.equals("busy")) {
            throw new VmBusyException("a backup is running");
        } else if (!trouble.isEmpty()) {
            throw new IOException("the connection was refused");
        }
    }

    private void awaitRoom() {
        pool.runUntil(() -> !at("large").isEmpty(), Duration.ofMinutes(4));
    }

    @ParameterizedTest
    @CsvSource({"refused, 1", "refused, 12", "busy, 2"})
    void shouldTryAgainWithinMinutes(String why, int minutes) {
        begin(false, "stays-put=no");
        trouble = why;
        pass(30 + 60 * minutes);
        assertEquals("", at("large"));
        assertTrue(tries > 0 && tries <= 4 * (1 + minutes / 2), tries + " tries");

        trouble = "";
        awaitRoom();
    }

    @Test
    void shouldMoveAVmThatWasPlacedByHand() {
        begin(true, "stays-put=no");
        awaitRoom();
        assertEquals(1, tries);
    }

    @Test
    void shouldStillLeaveAVmThatStaysPut() {
        begin(false, "stays-put=yes");
        pass(300);
        assertEquals(0, tries);
    }
}
