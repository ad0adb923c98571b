package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A pool that accepts hosts without a watchdog. The simulator does not cover this setting. */
class UnarmedHostsTest {
    private static final VmRecord VM = MasterFixture.vm(ONE, 512, Protection.RESTART);

    /** Host 0 is the master and has assigned the VM to host 1, which is not armed and has not claimed it yet. */
    private static RecoveryFixture assignedToAnUnarmedHost() {
        RecoveryFixture fixture = new RecoveryFixture(0, 2, true, RecoveryRules.ALL);
        fixture.peer(1, 5, 1, false, 0, List.of(), List.of());
        fixture.join(0b11);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        done(fixture, new PoolCommand.EnableHa(true));
        MasterFixture.start(fixture, VM, 1);
        assertEquals(1, assignment(fixture, ONE).host());
        return fixture;
    }

    /** Without that read, claims.pml finds a run in which a paused host starts a VM after its removal. */
    @Test
    void shouldStartAVmWithoutAWatchdogOnlyAfterAReadThatFollowsItsClaim() {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, true, RecoveryRules.ALL);
        fixture.peer(0, 5, 1, true, 0, List.of(), List.of());
        fixture.join(0b11);
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.settle();
        long epoch = Permit.epoch(1, 0);
        VmRecord assigned = VM.withDesired(true).withAssignment(new Permit(epoch, 1, 1, RecoveryFixture.INCARNATION));
        fixture.follow(0, Stored.table(epoch, 1, true, 1, List.of(), List.of(assigned)));
        assertEquals(List.of(), fixture.starts);

        fixture.pass(500);

        assertEquals(1, fixture.starts.size());
    }

    /** The host may be frozen between reading the permit and writing its claim. */
    @Test
    void shouldNotReassignAnUnansweredPermitUntilItsHostIsConfirmedOff() {
        RecoveryFixture fixture = assignedToAnUnarmedHost();
        MasterFixture.die(fixture, 1);
        fixture.pass(30_000);
        assertEquals(1, assignment(fixture, ONE).host());
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        fixture.pass(1000);
        assertEquals(0, assignment(fixture, ONE).host());
    }

    @Test
    void shouldMoveAVmOffAnUnarmedHostOnlyAfterThatHostHasStoppedIt() {
        RecoveryFixture fixture = assignedToAnUnarmedHost();
        MasterFixture.claims(fixture, ONE, ClaimState.RUNNING);
        Permit source = assignment(fixture, ONE);
        done(fixture, new PoolCommand.MoveVm(ONE, 0));
        fixture.pass(5000);
        assertNotEquals(source, assignment(fixture, ONE));
        assertEquals(List.of(), fixture.starts);
        fixture.promise(1, List.of(), List.of(new Answer(ONE, source, Answer.Kind.STOPPED)));
        fixture.pass(1000);
        assertEquals(1, fixture.starts.size());
    }
}
