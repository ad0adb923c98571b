package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claim;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the master on host 0 moves a VM, and what becomes of a move when one of its hosts is lost (E6). */
class MoveStoriesTest {
    @Test
    void shouldMoveInOrder() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Claim source = claim(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        assertEquals(2, move.host());
        assertEquals(source.permit(), assignment(fixture, ONE));
        fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        assertEquals(move, assignment(fixture, ONE), "turned");
        fixture.promise(1, List.of(Stored.inState(source, ClaimState.STOPPING)), List.of());
        assertEquals(move, assignment(fixture, ONE));
        fixture.promise(1, List.of(), List.of(new Answer(ONE, source.permit(), Answer.Kind.STOPPED)));
        assertNull(record(fixture, ONE).move());
        assertEquals(2, assignment(fixture, ONE).host());
        assertNotEquals(move, assignment(fixture, ONE));
    }

    @Test
    void shouldLetTheDestinationDecideWhenTheSourceIsLost() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        fixture.command(new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        fixture.leave(1);
        fixture.pass(500);
        fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        assertEquals(2, assignment(fixture, ONE).host());
        assertNull(record(fixture, ONE).move());
    }

    @Test
    void shouldLeaveTheVmWithItsSourceWhenTheDestinationIsLost() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Claim source = claim(fixture, ONE, ClaimState.RUNNING);
        fixture.command(new PoolCommand.MoveVm(ONE, 2));
        fixture.leave(2);
        fixture.pass(500);
        assertNull(record(fixture, ONE).move());
        assertEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldGiveTheVmBackToItsSourceWhenTheDestinationIsLostAfterTheMoveTurned() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Claim source = claim(fixture, ONE, ClaimState.RUNNING);
        fixture.command(new PoolCommand.MoveVm(ONE, 2));
        fixture.promise(2, List.of(new Claim(ONE, record(fixture, ONE).move(), ClaimState.INCOMING)), List.of());
        fixture.leave(2);
        fixture.pass(500);
        fixture.promise(1, List.of(source), List.of());
        assertEquals(1, assignment(fixture, ONE).host());
        assertNull(record(fixture, ONE).move());
    }

    @Test
    void shouldLeaveTheVmWithItsSourceWhenTheDestinationRefusesItAfterTheMoveTurned() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        assertEquals(move, assignment(fixture, ONE), "turned");
        fixture.promise(2, List.of(), List.of(new Answer(ONE, move, Answer.Kind.REFUSED)));
        fixture.pass(500);
        assertEquals(1, assignment(fixture, ONE).host());
        assertNull(record(fixture, ONE).move());
    }

    @Test
    void shouldStartTheVmElsewhereWhenTheDestinationRefusesItAfterTheSourceLetGo() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Claim source = claim(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        fixture.promise(1, List.of(Stored.inState(source, ClaimState.STOPPING)), List.of());
        fixture.promise(2, List.of(), List.of(new Answer(ONE, move, Answer.Kind.REFUSED)));
        fixture.promise(1, List.of(), List.of(new Answer(ONE, source.permit(), Answer.Kind.STOPPED)));
        fixture.pass(500);
        assertNull(record(fixture, ONE).move());
        assertNotEquals(2, assignment(fixture, ONE).host());
        assertNotEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldAwaitTheDestinationOfAMoveThatAShutdownCalledOff() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(4, Protection.RESTART);
        Claim source = claim(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        fixture.promise(1, List.of(), List.of(new Answer(ONE, source.permit(), Answer.Kind.STOPPED)));
        assertEquals(move, record(fixture, ONE).move(), "host 2 may be about to claim it");
        fixture.command(new PoolCommand.StartVm(ONE, 3));
        fixture.pass(500);
        assertEquals(source.permit(), assignment(fixture, ONE));
        fixture.promise(2, List.of(), List.of(new Answer(ONE, move, Answer.Kind.REFUSED)));
        assertNull(record(fixture, ONE).move());
        done(fixture, new PoolCommand.StartVm(ONE, 3));
        fixture.pass(500);
        assertEquals(3, assignment(fixture, ONE).host());
    }

    @Test
    void shouldNotTurnTheMoveOfAVmWhoseSourceHasNotTakenUpItsPermit() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        done(fixture, new PoolCommand.DefineVm(MasterFixture.vm(ONE, 512, Protection.RESTART)));
        Claim found = new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING);
        fixture.promise(1, List.of(found), List.of());
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        Permit given = assignment(fixture, ONE);
        assertEquals(1, given.host(), "it is left where it runs");
        fixture.command(new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        if (move != null) {
            fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        }
        fixture.promise(1, List.of(), List.of());
        assertEquals(
                1, assignment(fixture, ONE).host(), "its permit may be on the way to host 1, which is free to start");
        assertEquals(given, assignment(fixture, ONE));
    }

    @Test
    void shouldOrderAMoveAnewThatItsDestinationRefusedAFormerMaster() {
        long former = Permit.epoch(7, 1);
        Permit runs = new Permit(former, 1, 1, 5);
        Permit ordered = new Permit(former, 2, 2, 5);
        RecoveryFixture fixture = movingUnderAFormerMaster(former, runs, ordered, -1L);
        Permit anew = new Permit(fixture.ownTable.epoch(), 1, 2, 5);
        assertEquals(anew, MasterFixture.record(fixture, ONE).move(), "the order was answered");
        assertEquals(runs, MasterFixture.record(fixture, ONE).assignment());
        fixture.promise(2, List.of(), List.of(new Answer(ONE, anew, Answer.Kind.REFUSED)));
        fixture.pass(500);
        assertNull(MasterFixture.record(fixture, ONE).move(), "it does not want it");
    }

    @Test
    void shouldNotOrderAMoveAnewToAHostThatIsNoLongerAllowed() {
        long former = Permit.epoch(7, 1);
        Permit ordered = new Permit(former, 2, 2, 5);
        RecoveryFixture fixture = movingUnderAFormerMaster(former, new Permit(former, 1, 1, 5), ordered, 0b011);
        assertNull(MasterFixture.record(fixture, ONE).move());
    }

    /** Host 1 runs it, and host 2 refuses to take it from there, for the master has changed. */
    private static RecoveryFixture movingUnderAFormerMaster(long former, Permit runs, Permit ordered, long allowed) {
        VmRecord moving = MasterFixture.allowedOn(MasterFixture.vm(ONE, 512, VmRecord.Protection.RESTART), allowed)
                .withDesired(true)
                .withAssignment(runs)
                .withMove(ordered);
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.tables.put(1, Stored.table(former, 20, true, 0, List.of(), List.of(moving)));
        fixture.tables.put(2, PoolTable.EMPTY);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(new Claim(ONE, runs, ClaimState.RUNNING)), List.of());
        fixture.promise(2, List.of(), List.of(new Answer(ONE, ordered, Answer.Kind.REFUSED)));
        fixture.pass(500);
        return fixture;
    }
}
