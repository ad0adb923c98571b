package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.THREE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.die;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.VmId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** VMs of a later order wait for those of an earlier one, and not for ever. */
class StartOrderStoriesTest {
    @Test
    void shouldStartALaterOrderOnlyWhenTheEarlierOneRunsAndItsPauseIsOver() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, ordered(ONE, 512, 1, 2000), 1);
        fixture.pass(2000);
        run(fixture, ordered(TWO, 1024, -1, 0), 1);
        fixture.leave(1);
        fixture.pass(5000);
        assertEquals(
                List.of(ONE),
                fixture.starts.stream().map(RecoveryFixture.Call::vm).toList());
        fixture.running = Set.of(ONE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.pass(1500);
        assertEquals(1, fixture.starts.size(), "the pause is not over");
        fixture.pass(1000);
        assertEquals(TWO, fixture.starts.get(1).vm());
    }

    @Test
    void shouldNotLetAVmThatCannotStartHoldUpLaterOrders() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        start(fixture, ordered(ONE, 9000, 1, 0), -1);
        start(fixture, ordered(TWO, 1024, 2, 0), -1);
        fixture.pass(500);
        assertNull(assignment(fixture, ONE));
        assertNotEquals(null, assignment(fixture, TWO));
        assertEquals(1, fixture.failures.size());
    }

    @Test
    void shouldHoldALaterOrderForAMinuteAtMostWhenAnEarlierStartHangs() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        for (VmId id : List.of(ONE, TWO)) {
            run(fixture, ordered(id, 64, (int) id.low(), 0), 1);
        }
        die(fixture, 1);
        assertEquals(0, assignment(fixture, ONE).host());
        fixture.pass(59_900);
        assertEquals(1, assignment(fixture, TWO).host());
        fixture.leap(100);
        assertEquals(0, assignment(fixture, TWO).host());
    }

    @Test
    void shouldGoOnWithTheNextOrderAtTheEndOfThePause() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, ordered(ONE, 64, 1, 2000), 1);
        fixture.pass(2000);
        run(fixture, ordered(TWO, 64, 2, 0), 1);
        run(fixture, ordered(THREE, 32, 1, 0), 1);
        die(fixture, 1);
        assertEquals(
                Set.of(ONE, THREE),
                Set.of(fixture.starts.get(0).vm(), fixture.starts.get(1).vm()));
        fixture.running = Set.of(ONE, THREE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.started(fixture.starts.get(1), CallOutcome.DONE);
        fixture.pass(1900);
        assertEquals(1, assignment(fixture, TWO).host());
        fixture.leap(100);
        assertEquals(0, assignment(fixture, TWO).host());
    }
}
