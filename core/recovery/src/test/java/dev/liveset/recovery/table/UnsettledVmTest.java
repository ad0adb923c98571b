package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claim;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the master does with a VM that ran on host 1 and is now missing, moving, or on another host. */
class UnsettledVmTest {
    private static final Claim FOUND_ON_HOST_2 = new Claim(ONE, new Permit(0, 0, 2, 5), ClaimState.RUNNING);

    private final RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
    private final Claim source = claim(fixture, ONE, ClaimState.RUNNING);

    private void setArmed(int host, boolean armed, Claim... claims) {
        Manifest last = fixture.peers.get(host);
        fixture.peer(host, 5, last.sequence() + 1, armed, last.promisedEpoch(), List.of(claims), last.answers());
        fixture.settle();
    }

    private void sourceStopsIt() {
        fixture.promise(1, List.of(), List.of(new Answer(ONE, source.permit(), Answer.Kind.STOPPED)));
    }

    /** Moves the VM to host 2, up to the point where the source must release it. */
    private Permit beginMove() {
        done(fixture, new PoolCommand.MoveVm(ONE, 2));
        Permit move = record(fixture, ONE).move();
        fixture.promise(2, List.of(new Claim(ONE, move, ClaimState.INCOMING)), List.of());
        assertEquals(move, assignment(fixture, ONE));
        return move;
    }

    @Test
    void shouldRenewThePermitWhenAnOperatorStartsAMissingVm() {
        MasterFixture.claims(fixture, ONE, ClaimState.UNKNOWN);
        fixture.pass(5000);
        assertEquals(source.permit(), assignment(fixture, ONE));
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        assertEquals(1, assignment(fixture, ONE).host());
        assertNotEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldNotRenewThePermitOfAMissingVmThatAnotherHostClaims() {
        MasterFixture.claims(fixture, ONE, ClaimState.UNKNOWN);
        fixture.promise(2, List.of(FOUND_ON_HOST_2), List.of());
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        assertEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldNotRenewThePermitOfAMissingVmOnAnUnarmedHost() {
        setArmed(1, false, Stored.inState(source, ClaimState.UNKNOWN));
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        assertEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldRefuseToMoveAVmThatIsMissingOrShuttingDown() {
        MasterFixture.claims(fixture, ONE, ClaimState.UNKNOWN);
        assertTrue(refused(fixture, new PoolCommand.MoveVm(ONE, 2)).contains("is unknown"));
        MasterFixture.claims(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertTrue(refused(fixture, new PoolCommand.MoveVm(ONE, 2)).contains("may still run"));
    }

    @Test
    void shouldAdoptAVmWhereAnotherToolMovedItOnceThatHostIsArmed() {
        setArmed(2, false, FOUND_ON_HOST_2);
        sourceStopsIt();
        fixture.pass(2000);
        assertEquals(source.permit(), assignment(fixture, ONE));
        setArmed(2, true, FOUND_ON_HOST_2);
        assertEquals(2, assignment(fixture, ONE).host());
    }

    @Test
    void shouldAdoptAnUnprotectedVmWhereAnotherToolMovedIt() {
        RecoveryFixture unprotected = MasterFixture.runningOnHostOne(3, Protection.UNPROTECTED);
        unprotected.promise(2, List.of(FOUND_ON_HOST_2), List.of());
        MasterFixture.answers(unprotected, ONE, Answer.Kind.STOPPED);
        assertEquals(2, assignment(unprotected, ONE).host());
    }

    @Test
    void shouldShutDownAVmThatTurnsUpElsewhereRightAfterItsShutdown() {
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        sourceStopsIt();
        fixture.pass(29_000);
        fixture.promise(2, List.of(FOUND_ON_HOST_2), List.of());
        assertEquals(2, assignment(fixture, ONE).host(), "host 2 stops it under this permit");
    }

    @Test
    void shouldLeaveAVmAloneThatTurnsUpLongAfterItsShutdown() {
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        sourceStopsIt();
        fixture.pass(31_000);
        fixture.promise(2, List.of(FOUND_ON_HOST_2), List.of());
        assertEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldRefuseToStartAVmWhoseUnarmedHostWasLostDuringItsShutdown() {
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        setArmed(1, false, source);
        MasterFixture.die(fixture, 1);
        assertTrue(refused(fixture, new PoolCommand.StartVm(ONE, 2)).contains("confirm"));
    }

    @Test
    void shouldReportThatALostUnarmedHostBlocksTheRestart() {
        setArmed(2, false, FOUND_ON_HOST_2);
        MasterFixture.die(fixture, 2);
        sourceStopsIt();
        fixture.pass(2000);
        assertEquals(source.permit(), assignment(fixture, ONE));
        assertEquals(1, fixture.failures.size());
        assertTrue(fixture.failures.get(0).contains("confirm that host2"), fixture.failures::toString);
    }

    @Test
    void shouldNotWaitForAPreferredHostThatIsOut() {
        MasterFixture.die(fixture, 2);
        MasterFixture.start(fixture, MasterFixture.vm(MasterFixture.TWO, 512, Protection.RESTART), 2);
        assertNotEquals(2, assignment(fixture, MasterFixture.TWO).host());
    }

    @Test
    void shouldNotDisturbAMoveWhenAnOperatorStartsTheVm() {
        beginMove();
        VmRecord moving = record(fixture, ONE);
        done(fixture, new PoolCommand.StartVm(ONE, 0));
        assertEquals(moving, record(fixture, ONE));
    }

    @Test
    void shouldEndAMoveAfterAShutdownOnlyWhenTheDestinationHasAnswered() {
        Permit move = beginMove();
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        sourceStopsIt();
        assertEquals(move, record(fixture, ONE).move());
        fixture.promise(2, List.of(), List.of(new Answer(ONE, move, Answer.Kind.REFUSED)));
        assertNull(record(fixture, ONE).move());
        assertEquals(List.of(), fixture.starts);
    }

    @Test
    void shouldWaitWhileTheSourceOfAFailedMoveSearchesForTheVm() {
        Permit move = beginMove();
        fixture.promise(1, List.of(Stored.inState(source, ClaimState.UNKNOWN)), List.of());
        MasterFixture.die(fixture, 2);
        fixture.pass(5000);
        assertEquals(move, assignment(fixture, ONE));
        sourceStopsIt();
        fixture.pass(500);
        assertNull(record(fixture, ONE).move());
        assertNotEquals(2, assignment(fixture, ONE).host());
    }

    @Test
    void shouldRepeatAFormerMastersShutdownOnlyWhileTheVmStillRuns() {
        Permit former = new Permit(Permit.epoch(7, 1), 1, 2, 5);
        VmRecord halted = MasterFixture.vm(ONE, 512, Protection.RESTART).withAssignment(former);
        RecoveryFixture master = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        master.tables.put(1, Stored.table(former.epoch(), 20, true, 0, List.of(), List.of(halted)));
        master.tables.put(2, PoolTable.EMPTY);
        master.view.lockHolder = 0;
        master.settle();
        master.promise(1, List.of(), List.of());
        master.promise(2, List.of(), List.of(new Answer(ONE, former, Answer.Kind.STOPPED)));
        assertEquals(former, assignment(master, ONE));
        List<Answer> refusal = List.of(new Answer(ONE, former, Answer.Kind.REFUSED));
        master.promise(2, List.of(), refusal);
        assertEquals(former, assignment(master, ONE));
        master.promise(2, List.of(FOUND_ON_HOST_2), refusal);
        assertEquals(master.ownTable.epoch(), assignment(master, ONE).epoch());
    }

    @Test
    void shouldNotRestartAStoppedVmWhileALostHostsManifestIsUnreadable() {
        fixture.unreadable.add(2);
        MasterFixture.die(fixture, 2);
        sourceStopsIt();
        fixture.pass(2000);
        assertEquals(source.permit(), assignment(fixture, ONE));
        fixture.unreadable.clear();
        fixture.pass(1000);
        assertNotEquals(source.permit(), assignment(fixture, ONE));
    }

    @Test
    void shouldNeitherReassignNorMoveAVmThatItsHostHasNotClaimedYet() {
        MasterFixture.start(fixture, MasterFixture.vm(MasterFixture.TWO, 512, Protection.RESTART), 2);
        VmRecord assigned = record(fixture, MasterFixture.TWO);
        done(fixture, new PoolCommand.StartVm(MasterFixture.TWO, 1));
        assertTrue(
                refused(fixture, new PoolCommand.MoveVm(MasterFixture.TWO, 1)).contains("on its way to host host2"));
        assertEquals(assigned, record(fixture, MasterFixture.TWO));
    }
}
