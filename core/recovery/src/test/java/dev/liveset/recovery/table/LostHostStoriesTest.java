package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claim;
import static dev.liveset.recovery.table.MasterFixture.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of the VM on a host that is lost, or that answered: of the master on host 0. */
class LostHostStoriesTest {
    @Test
    void shouldRestartTheProtectedVmOfAFencedHostElsewhere() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        assertEquals(1, former.host());
        fixture.leave(1);
        fixture.pass(1000);
        Permit next = assignment(fixture, ONE);
        assertNotEquals(1, next.host());
        assertTrue(next.notOlderThan(former));
        assertEquals(List.of(), fixture.failures);
    }

    @Test
    void shouldNotRestartWhileTheHostIsOutButNotProvenSilent() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.view.liveset &= ~2L;
        fixture.view.leftNanos[1] = fixture.view.nowNanos;
        fixture.pass(5000);
        assertEquals(former, assignment(fixture, ONE));
    }

    @Test
    void shouldWaitForAPersonsWordWhenTheHostWasLastSeenUnarmed() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.peer(
                1, 5, 9, false, fixture.ownTable.epoch(), List.of(claim(fixture, ONE, ClaimState.RUNNING)), List.of());
        fixture.settle();
        fixture.leave(1);
        fixture.pass(5000);
        assertEquals(former, assignment(fixture, ONE));
        assertEquals(1, fixture.failures.size());
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        fixture.pass(500);
        assertNotEquals(1, assignment(fixture, ONE).host());
    }

    /** A host that is cut off from the network looks dead to a person who can only ping it. */
    @Test
    void shouldNotBelieveThatAHostIsOffWhileItWrites() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.peer(
                1, 5, 9, false, fixture.ownTable.epoch(), List.of(claim(fixture, ONE, ClaimState.RUNNING)), List.of());
        fixture.settle();
        fixture.leave(1);
        fixture.view.writing = 0b111;
        fixture.command(new PoolCommand.ConfirmHostDead(1));
        fixture.pass(5000);
        assertEquals(former, assignment(fixture, ONE));

        fixture.view.writing = 0b101;
        fixture.pass(500);
        assertEquals(former, assignment(fixture, ONE), "a refused word does not count later");
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        fixture.pass(500);
        assertNotEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldForgetAPersonsWordWhenTheHostShowsANewIncarnation() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        fixture.leave(1);
        fixture.command(new PoolCommand.ConfirmHostDead(1));
        assertEquals(1, fixture.ownTable.confirmedDead().size());
        fixture.view.incarnation[1] = 6;
        fixture.pass(500);
        assertEquals(List.of(), fixture.ownTable.confirmedDead());
    }

    @Test
    void shouldNotBelieveSilenceOfTheFormerIncarnationForOneThatIsJoining() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.peer(
                1, 5, 9, false, fixture.ownTable.epoch(), List.of(claim(fixture, ONE, ClaimState.RUNNING)), List.of());
        fixture.settle();
        fixture.leave(1);
        fixture.peer(
                1, 6, 1, true, fixture.ownTable.epoch(), List.of(claim(fixture, ONE, ClaimState.RUNNING)), List.of());
        fixture.pass(3000);
        assertEquals(former, assignment(fixture, ONE));
    }

    @Test
    void shouldWaitWhileTheManifestOfALostHostIsUnknown() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        Manifest last = fixture.peers.put(1, null);
        fixture.leave(1);
        fixture.pass(3000);
        assertEquals(former, assignment(fixture, ONE));
        fixture.peers.put(1, last);
        fixture.pass(1000);
        assertNotEquals(former, assignment(fixture, ONE));
        assertEquals(List.of(), fixture.warnings);
    }

    @Test
    void shouldTellOnceThatLateWritesHideWhatALostHostWroteLast() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        Manifest newest = fixture.peers.get(1);
        fixture.peer(1, newest.incarnation(), 3, true, newest.promisedEpoch(), newest.claims(), newest.answers());
        fixture.view.regionSequence[1] = newest.sequence() + 1;
        fixture.leave(1);
        fixture.pass(9500);
        assertEquals(List.of(), fixture.warnings);
        fixture.pass(30_000);
        assertEquals(former, assignment(fixture, ONE));
        assertEquals(1, fixture.warnings.size());
        assertEquals(
                true, fixture.warnings.get(0).contains("may be running on host host1,"), fixture.warnings.toString());
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        fixture.pass(500);
        assertNotEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldRestartABestEffortVmOnceAndAnUnprotectedOneNever() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(2, Protection.BEST_EFFORT);
        fixture.leave(1);
        fixture.pass(500);
        assertEquals(0, assignment(fixture, ONE).host());
        RecoveryFixture other = MasterFixture.runningOnHostOne(2, Protection.UNPROTECTED);
        Permit former = assignment(other, ONE);
        other.leave(1);
        other.pass(2000);
        assertEquals(former, assignment(other, ONE));
        done(other, new PoolCommand.StartVm(ONE, -1));
        other.pass(500);
        assertEquals(0, assignment(other, ONE).host());
    }

    @Test
    void shouldTryAnotherHostAfterAFailedStart() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.promise(1, List.of(), List.of(new Answer(ONE, former, Answer.Kind.FAILED)));
        fixture.pass(500);
        assertNotEquals(1, assignment(fixture, ONE).host());
        assertEquals(1, fixture.failures.size());
    }

    @Test
    void shouldLeaveAVmAloneWhoseHostHasNotAnswered() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        fixture.promise(1, List.of(), List.of());
        fixture.pass(3000);
        assertEquals(former, assignment(fixture, ONE));
    }
}
