package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.THREE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.allowedOn;
import static dev.liveset.recovery.table.MasterFixture.answers;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claims;
import static dev.liveset.recovery.table.MasterFixture.die;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.start;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which VMs the master starts again, where, and when. */
class RestartStoriesTest {
    @Test
    void shouldRestartNothingByItselfWhileHaIsDisabled() {
        for (Protection protection : Protection.values()) {
            RecoveryFixture fixture = MasterFixture.acting(2);
            run(fixture, vm(ONE, 512, protection), 1);
            done(fixture, new PoolCommand.EnableHa(false));
            Permit former = assignment(fixture, ONE);
            fixture.leave(1);
            fixture.pass(2000);
            assertEquals(former, assignment(fixture, ONE), protection::toString);
        }
    }

    @Test
    void shouldRestartAProtectedVmThatStoppedByItselfAtOnceAndNoOther() {
        for (Protection protection : Protection.values()) {
            RecoveryFixture fixture = MasterFixture.acting(2);
            run(fixture, allowedOn(vm(ONE, 512, protection), 0b10), 1);
            Permit former = assignment(fixture, ONE);
            answers(fixture, ONE, Answer.Kind.STOPPED);
            fixture.settle();
            assertEquals(
                    protection == Protection.RESTART, !former.equals(assignment(fixture, ONE)), protection::toString);
        }
    }

    @Test
    void shouldTellAFailedStartOfAnUnprotectedVmAndLeaveItDown() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        start(fixture, vm(ONE, 512, Protection.UNPROTECTED), 1);
        Permit former = assignment(fixture, ONE);
        answers(fixture, ONE, Answer.Kind.FAILED);
        fixture.pass(40_000);
        assertEquals(former, assignment(fixture, ONE));
        assertEquals(List.of("its start failed on host host1"), fixture.failures);
    }

    @Test
    void shouldTryAgainWhenTheHostRefusedThePermitOfAnOperatorsStart() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        start(fixture, vm(ONE, 512, Protection.UNPROTECTED), 1);
        answers(fixture, ONE, Answer.Kind.REFUSED);
        assertNotEquals(1, assignment(fixture, ONE).host());
        assertEquals(List.of(), fixture.failures);
    }

    @Test
    void shouldNotStartAnUnprotectedVmAgainWhoseHostRestarted() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        run(fixture, vm(ONE, 512, Protection.UNPROTECTED), 1);
        Permit former = assignment(fixture, ONE);
        Answer refused = new Answer(ONE, former, Answer.Kind.REFUSED);
        fixture.peer(1, 6, 1, true, fixture.ownTable.epoch(), List.of(), List.of(refused));
        fixture.settle();
        fixture.pass(2000);
        assertEquals(former, assignment(fixture, ONE), "the new agent of the host refuses what its former life ran");
    }

    /** The VM that may run on host 1 only is answered there, and ordered there again after so long and no sooner. */
    private static RecoveryFixture triedAgainAfter(long millis, Answer.Kind kind) {
        RecoveryFixture fixture = MasterFixture.acting(2);
        start(fixture, allowedOn(vm(ONE, 512, Protection.RESTART), 0b10), 1);
        Permit former = assignment(fixture, ONE);
        answers(fixture, ONE, kind);
        fixture.pass(millis - 100);
        assertEquals(former, assignment(fixture, ONE));
        fixture.leap(100);
        assertEquals(former.sequence() + 1, assignment(fixture, ONE).sequence());
        return fixture;
    }

    @Test
    void shouldNotTryAHostAgainForHalfAMinuteOnWhichTheStartFailed() {
        RecoveryFixture fixture = triedAgainAfter(30_000, Answer.Kind.FAILED);
        assertEquals(1, fixture.failures.size(), "told once");
    }

    @Test
    void shouldTryAHostAgainASecondAfterItRefused() {
        triedAgainAfter(1_000, Answer.Kind.REFUSED);
    }

    @Test
    void shouldNotHoldAgainstAHostThatItRefusedAFormerMaster() {
        Permit former = new Permit(Permit.epoch(7, 1), 4, 1, 5);
        assertEquals(1, hostAfter(former, Answer.Kind.REFUSED));
        assertNull(hostAfter(former, Answer.Kind.FAILED), "a failed start says something of the host");
        Permit earlierLife = new Permit(Permit.epoch(7, 1), 4, 1, 4);
        assertEquals(1, hostAfter(earlierLife, Answer.Kind.FAILED));
    }

    /** Where the new master puts a VM that may run on host 1 only and was answered there; null when it waits. */
    private static Integer hostAfter(Permit former, Answer.Kind kind) {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        VmRecord wanted = allowedOn(vm(ONE, 512, Protection.RESTART), 0b10)
                .withDesired(true)
                .withAssignment(former);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of(wanted)));
        fixture.peer(1, 5, 2, true, Permit.epoch(7, 1), List.of(), List.of(new Answer(ONE, former, kind)));
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of(new Answer(ONE, former, kind)));
        Permit next = assignment(fixture, ONE);
        return next.equals(former) ? null : next.host();
    }

    @Test
    void shouldForgetAFailureOnceTheVmRunsElsewhere() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        start(fixture, allowedOn(vm(ONE, 512, Protection.RESTART), 0b110), 1);
        answers(fixture, ONE, Answer.Kind.FAILED);
        assertEquals(2, assignment(fixture, ONE).host());
        claims(fixture, ONE, ClaimState.RUNNING);
        assertEquals(1, fixture.failures.size());
        die(fixture, 2);
        assertEquals(1, assignment(fixture, ONE).host());
        answers(fixture, ONE, Answer.Kind.FAILED);
        fixture.settle();
        assertEquals(2, fixture.failures.size(), "another failure is another piece of news");
    }

    @Test
    void shouldKeepAVmWhoseHostIsUnarmedThereWhereThePoolAcceptsThat() {
        RecoveryFixture fixture = new RecoveryFixture(0, 3, true, RecoveryRules.ALL);
        fixture.settle();
        fixture.view.online = true;
        fixture.view.liveset = HostSet.firstHosts(3);
        fixture.view.incarnation[0] = RecoveryFixture.INCARNATION;
        fixture.peer(1, 5, 1, false, 0, List.of(), List.of());
        fixture.peer(2, 5, 1, true, 0, List.of(), List.of());
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        fixture.promise(2, List.of(), List.of());
        done(fixture, new PoolCommand.EnableHa(true));
        run(fixture, vm(ONE, 512, Protection.RESTART), 1);
        run(fixture, vm(TWO, 512, Protection.RESTART), 2);
        run(fixture, vm(THREE, 3000, Protection.RESTART), 1);
        answers(fixture, ONE, Answer.Kind.STOPPED);
        assertEquals(1, assignment(fixture, ONE).host(), "hosts 0 and 2 have more room");
        answers(fixture, TWO, Answer.Kind.REFUSED);
        assertEquals(0, assignment(fixture, TWO).host(), "an armed host is like any other");
        fixture.leave(1);
        fixture.pass(3000);
        assertEquals(1, assignment(fixture, ONE).host(), "nothing of an unarmed host is restarted elsewhere by itself");
        assertTrue(fixture.failures.get(0).contains("confirm that the host is off"), fixture.failures::toString);
    }

    @Test
    void shouldLetAProtectedVmGoBeforeABestEffortOneWhateverTheirOrder() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        run(fixture, vm(TWO, 3000, Protection.BEST_EFFORT), 2);
        VmRecord last = ordered(ONE, 3000, 9, 0);
        run(fixture, last, 1);
        fixture.view.liveset = 0b001;
        fixture.view.silentHosts = 0b110;
        fixture.view.leftNanos[1] = fixture.view.nowNanos;
        fixture.view.leftNanos[2] = fixture.view.nowNanos;
        fixture.pass(1000);
        assertEquals(0, assignment(fixture, ONE).host());
        assertEquals(2, assignment(fixture, TWO).host());
    }

    @Test
    void shouldStartABestEffortVmThatAnOperatorWantsAndAHostRefused() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        start(fixture, vm(ONE, 512, Protection.BEST_EFFORT), 1);
        answers(fixture, ONE, Answer.Kind.REFUSED);
        assertNotEquals(1, assignment(fixture, ONE).host());
    }

    @Test
    void shouldTellTroubleAnewWhenItBecomesMasterAgain() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 9000, Protection.RESTART)));
        done(fixture, new PoolCommand.StartVm(ONE, -1));
        fixture.pass(2000);
        assertEquals(1, fixture.failures.size());
        fixture.view.lockHolder = -1;
        fixture.settle();
        fixture.view.lockHolder = 0;
        fixture.pass(500);
        fixture.promise(1, List.of(), List.of());
        fixture.pass(1000);
        assertEquals(2, fixture.failures.size());
    }
}
