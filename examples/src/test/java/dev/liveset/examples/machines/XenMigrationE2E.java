package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.machines.Timeline.Entry;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guest is PVH, because Debian's Xen lacks the shadow paging that the live migration of a PV guest needs. */
@Tag("release")
class XenMigrationE2E extends XenMachinesTest {
    XenMigrationE2E() {
        super(true);
    }

    @Test
    void shouldMigrateTheRunningGuest() {
        Timeline timeline = pool().timeline();
        Machine from = guestHost();
        Machine to = pool().machines().get(1 - pool().machines().indexOf(from));
        double begun = timeline.now();
        pool().move(VM, to);
        Entry moved = timeline.await(
                "the guest has moved",
                begun,
                2 * GUEST_SECONDS,
                entry -> entry.is(from.name(), VM + " moved to " + to.name()));
        allIsWellAgain();

        assertEquals(Set.of(), pool().vmsStartedSince(begun), timeline::transcript);
        assertEquals(Set.of(), pool().resetSince(begun), timeline::transcript);
        MeasuredTimes.note(String.format(Locale.ROOT, "Live migration on Xen: %.1f s", moved.seconds() - begun));
    }
}
