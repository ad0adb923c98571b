package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When the master moves a VM that runs on host 1 to its preferred host 2. */
class FailbackTest {
    private final RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, VmRecord.Protection.RESTART);

    private void set(String attributes) {
        done(
                fixture,
                PoolCommand.edit(
                        record(fixture, ONE).withAttributes(new Attributes(attributes)), Set.of(VmSetting.ATTRIBUTES)));
    }

    private void assertMovesOnlyAfter(int seconds) {
        fixture.pass(seconds * 1000L - 3000);
        assertNull(record(fixture, ONE).move());
        fixture.pass(7000);
        assertEquals(2, record(fixture, ONE).move().host());
    }

    @Test
    void shouldLeaveAVmWithoutFailbackWhereItIs() {
        set("prefer=2");
        fixture.pass(60_000);
        assertNull(record(fixture, ONE).move());
    }

    @Test
    void shouldWaitUntilThePreferredHostHasBeenAvailableForAWhile() {
        done(fixture, PoolCommand.editHost(2, Attributes.NONE.with(Attribute.CORDONED, true)));
        set("prefer=2 failback=yes");
        fixture.pass(60_000);
        done(fixture, PoolCommand.editHost(2, Attributes.NONE.with(Attribute.CORDONED, false)));
        assertMovesOnlyAfter(30);
    }

    @Test
    void shouldWaitLongerAfterARefusedMove() {
        set("prefer=2 failback=yes");
        assertMovesOnlyAfter(30);
        fixture.promise(
                2, List.of(), List.of(new Answer(ONE, record(fixture, ONE).move(), Answer.Kind.REFUSED)));
        assertMovesOnlyAfter(57);
    }

    @Test
    void shouldNotOverfillThePreferredHost() {
        MasterFixture.run(fixture, MasterFixture.vm(MasterFixture.TWO, 4000, VmRecord.Protection.RESTART), 2);
        set("prefer=2 failback=yes");
        fixture.pass(60_000);
        assertNull(record(fixture, ONE).move());
    }

    @Test
    void shouldWaitLongerAfterAFailbackThatDidNotLast() {
        set("prefer=2 failback=yes");
        assertMovesOnlyAfter(30);
        completeMove(1, 2);
        fixture.pass(3000);
        done(fixture, new PoolCommand.MoveVm(ONE, 1));
        completeMove(2, 1);
        assertMovesOnlyAfter(54);
    }

    private void completeMove(int from, int to) {
        VmRecord moving = record(fixture, ONE);
        fixture.promise(to, List.of(new Claim(ONE, moving.move(), ClaimState.INCOMING)), List.of());
        fixture.promise(from, List.of(), List.of(new Answer(ONE, moving.assignment(), Answer.Kind.STOPPED)));
        MasterFixture.claims(fixture, ONE, ClaimState.RUNNING);
    }
}
