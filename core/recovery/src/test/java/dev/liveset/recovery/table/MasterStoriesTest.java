package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.AllocatedBytes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The commands that the holder of the master lock (host 0) takes, and what it tells. */
class MasterStoriesTest {
    @Test
    void shouldTellOvercommitmentOnce() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(2, Protection.RESTART);
        fixture.command(new PoolCommand.SetHostFailuresToTolerate(1));
        fixture.pass(2000);
        assertEquals(List.of(), fixture.overcommitted);
        assertEquals(1, fixture.recovery.planExistsFor());
        fixture.leave(1);
        fixture.pass(3000);
        assertEquals(List.of(true), fixture.overcommitted);
        assertEquals(0, fixture.recovery.planExistsFor());
    }

    @Test
    void shouldTellOnceThatThePromiseDroppedAlsoWhereTheTargetStillHolds() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        fixture.command(new PoolCommand.SetHostFailuresToTolerate(1));
        fixture.pass(2000);
        assertEquals(2, fixture.recovery.planExistsFor());
        assertEquals(List.of("3 to 2"), fixture.drops, "without its VM every host could be lost");
        fixture.leave(2);
        fixture.pass(3000);
        assertEquals(1, fixture.recovery.planExistsFor());
        assertEquals(List.of("3 to 2", "2 to 1"), fixture.drops);
        assertEquals(List.of(), fixture.overcommitted);
    }

    @Test
    void shouldAnswerACommandOnlyOnceItIsDurable() {
        RecoveryFixture fixture = MasterFixture.elected(2);
        fixture.promise(1, List.of(), List.of());
        fixture.tableWritesHang = true;
        assertNull(fixture.command(new PoolCommand.EnableHa(true)));
        fixture.tableWritesHang = false;
        fixture.settle();
        assertEquals(Status.DONE, fixture.answers.get(1L).status());
        assertTrue(fixture.ownTable.haEnabled());
    }

    @Test
    void shouldNotKnowWhatBecameOfACommandWhenTheLockIsLost() {
        RecoveryFixture fixture = MasterFixture.elected(2);
        fixture.promise(1, List.of(), List.of());
        fixture.tableWritesHang = true;
        fixture.command(new PoolCommand.EnableHa(true));
        fixture.view.lockHolder = 1;
        fixture.settle();
        assertEquals(Status.UNKNOWN, fixture.answers.get(1L).status());
        CommandResult next = fixture.command(new PoolCommand.EnableHa(true));
        assertEquals(Status.NOT_MASTER, next.status());
        assertTrue(next.sentence().contains("host1"), next.sentence());
    }

    @Test
    void shouldRefuseWhatCannotBeDone() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(2, Protection.RESTART);
        refused(fixture, new PoolCommand.SetHostFailuresToTolerate(2));
        refused(fixture, new PoolCommand.RemoveVm(ONE));
        refused(fixture, new PoolCommand.StartVm(TWO, -1));
        refused(fixture, new PoolCommand.ShutdownVm(TWO));
        refused(fixture, new PoolCommand.MoveVm(ONE, 7));
        refused(fixture, new PoolCommand.ConfirmHostDead(1));
        VmRecord nameless = Stored.vm(TWO, "", 1, Protection.RESTART, 0, 0, -1L, 0, false, false, null, null);
        refused(fixture, new PoolCommand.DefineVm(nameless));
        VmRecord big = ordered(TWO, 4000, 1, 0);
        done(fixture, new PoolCommand.DefineVm(big));
    }

    @Test
    void shouldShutDownStopAndThenRemove() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(2, Protection.RESTART);
        Permit former = assignment(fixture, ONE);
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertFalse(record(fixture, ONE).desiredRunning());
        fixture.promise(1, List.of(), List.of(new Answer(ONE, former, Answer.Kind.STOPPED)));
        fixture.pass(2000);
        assertEquals(former, assignment(fixture, ONE), "it stays down");
        done(fixture, new PoolCommand.RemoveVm(ONE));
        assertEquals(List.of(), fixture.ownTable.vms());
    }

    @Test
    void shouldAllocateNothingWhenNothingChanged() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        fixture.pass(2000);
        for (int i = 0; i < 20_000; i++) {
            fixture.recovery.advance(fixture.view, fixture);
        }
        long before = AllocatedBytes.now();
        for (int i = 0; i < 10_000; i++) {
            fixture.recovery.advance(fixture.view, fixture);
        }
        assertTrue(AllocatedBytes.now() - before < 10_000, "allocates in an idle step");
    }
}
