package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A VM moves from host 1 to host 2. */
class InterruptedMoveTest {
    private static final long EPOCH = Permit.epoch(1, 0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShutAGuestDownCleanlyOnceItHasArrived(boolean isPoolOff) {
        RecoveryFixture fixture = RecoveryFixture.movingLive(2, 3);
        Permit move = new Permit(EPOCH, 2, 2, RecoveryFixture.INCARNATION);
        VmRecord moving = MasterFixture.vm(ONE, 512, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(move)
                .withMove(move);
        fixture.follow(0, table(1, moving));
        fixture.sights = List.of(new VmSight(ONE, VmState.ARRIVING, ""));
        fixture.pass(2000);

        fixture.follow(0, table(2, isPoolOff ? moving.withHold(VmRecord.Hold.OFF) : moving.withDesired(false)));
        fixture.pass(2000);
        assertEquals(List.of(), fixture.stopReasons);

        fixture.sights = List.of(new VmSight(ONE, VmState.RUNNING, ""));
        fixture.pass(2000);
        assertEquals(List.of(VmStop.Reason.SHUTDOWN), fixture.stopReasons);
    }

    @Test
    void shouldSendAVmBackToItsSourceInTheNextTerm() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, VmRecord.Protection.UNPROTECTED);
        MasterFixture.done(fixture, new PoolCommand.MoveVm(ONE, 2));
        VmRecord moving = record(fixture, ONE);
        List<Claim> incoming = List.of(new Claim(ONE, moving.move(), ClaimState.INCOMING));
        fixture.promise(2, incoming, List.of());

        fixture.view.lockHolder = -1;
        fixture.pass(1000);
        fixture.view.lockHolder = 0;
        fixture.pass(1000);
        fixture.promise(2, incoming, List.of());
        fixture.promise(1, List.of(), List.of(new Answer(ONE, moving.assignment(), Answer.Kind.STOPPED)));
        MasterFixture.answers(fixture, ONE, Answer.Kind.FAILED);
        assertEquals(1, record(fixture, ONE).assignment().host());

        MasterFixture.claims(fixture, ONE, ClaimState.RUNNING);
        assertEquals(Set.of("failed"), record(fixture, ONE).attributes().keys());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStartAVmThatCrashedOnTheWayOnlyIfItsUnarmedSourceLeftCleanly(boolean isClean) {
        RecoveryFixture fixture = RecoveryFixture.movingLive(2, 3);
        Permit move = new Permit(EPOCH, 2, 2, RecoveryFixture.INCARNATION);
        VmRecord wanted =
                MasterFixture.vm(ONE, 512, VmRecord.Protection.RESTART).withDesired(true);
        fixture.peer(0, 5, 1, true, EPOCH, List.of(), List.of());
        fixture.follow(0, table(1, wanted.withAssignment(move).withMove(move)));
        fixture.peersMayClaim = !isClean;
        fixture.peer(1, 5, 9, false, EPOCH, List.of(), List.of());
        fixture.pass(2000);
        fixture.leave(1);
        fixture.peersList = false;
        fixture.pass(1000);

        fixture.follow(0, table(2, wanted.withAssignment(new Permit(EPOCH, 3, 2, RecoveryFixture.INCARNATION))));
        fixture.peer(0, 5, 99, true, EPOCH, List.of(), List.of());
        fixture.pass(2000);
        fixture.view.listedNanos[0] = fixture.view.nowNanos;
        fixture.pass(2000);
        assertEquals(isClean ? 1 : 0, fixture.starts.size());
    }

    private static PoolTable table(long sequence, VmRecord record) {
        return Stored.table(EPOCH, sequence, true, 0, List.of(), List.of(record));
    }
}
