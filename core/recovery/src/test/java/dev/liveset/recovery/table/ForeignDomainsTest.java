package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Domains that are not the pool's, and hosts that hold up only their own VMs. */
class ForeignDomainsTest {
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final Claim FOUND = new Claim(TWO, new Permit(0, 0, 2, 5), ClaimState.RUNNING);

    /** Host 2 is out without a watchdog. */
    private static void leaves(RecoveryFixture fixture, List<Claim> claims, List<Claim> foreign) {
        long epoch = fixture.ownTable.epoch();
        fixture.peers.put(
                2,
                new Manifest(
                        2,
                        5,
                        50,
                        0,
                        2,
                        false,
                        0,
                        epoch,
                        4096,
                        claims,
                        List.of(),
                        0,
                        false,
                        false,
                        foreign,
                        0,
                        true,
                        false,
                        Manifest.Fitness.FIT));
        fixture.view.regionSequence[2] = 50;
        MasterFixture.die(fixture, 2);
    }

    @Test
    void shouldRestartAVmPastAnUnarmedHostThatRunsAnother() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, Protection.RESTART);
        leaves(fixture, List.of(FOUND), List.of()); // as earlier releases list a foreign domain
        MasterFixture.die(fixture, 1);
        assertEquals(0, assignment(fixture, ONE).host());
    }

    @Test
    void shouldNotStartAVmThatWasDefinedWhileItRunsOnAHostThatLeft() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        leaves(fixture, List.of(), List.of(FOUND));
        MasterFixture.start(fixture, MasterFixture.vm(TWO, 512, Protection.RESTART), 0);
        fixture.pass(10_000);
        assertNull(assignment(fixture, TWO));
        assertTrue(fixture.failures.get(0).contains("confirm that host2"), fixture.failures.get(0));
        done(fixture, new PoolCommand.ConfirmHostDead(2));
        assertEquals(0, assignment(fixture, TWO).host());
    }

    private static RecoveryFixture bootsWithATwin(List<VmRecord> table) {
        RecoveryFixture fixture = new RecoveryFixture(1, 3, false, RecoveryRules.ALL);
        fixture.peer(2, 5, 1, true, EPOCH, List.of(FOUND), List.of());
        fixture.tables.put(0, Stored.table(EPOCH, 1, true, 1, List.of(), table));
        fixture.view.writing = 0b100;
        fixture.running = Set.of(TWO);
        fixture.pass(5000);
        return fixture;
    }

    @Test
    void shouldNotStopAForeignDomainThatAnotherHostHasToo() {
        RecoveryFixture fixture = bootsWithATwin(List.of());
        assertEquals(List.of(), fixture.stops);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldStopASecondCopyOfAPoolVmAtBoot() {
        RecoveryFixture fixture = bootsWithATwin(List.of(MasterFixture.vm(TWO, 512, Protection.RESTART)));
        assertEquals(TWO, fixture.stops.get(0).vm());
    }

    @Test
    void shouldRecordAVmAsGoneWhenItsUnarmedHostIsRemovedFromThePool() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        MasterFixture.run(fixture, MasterFixture.vm(ONE, 512, Protection.RESTART), 2);
        leaves(fixture, fixture.peers.get(2).claims(), List.of());
        fixture.view.vacant = 0b100;
        fixture.pass(5000);
        assertTrue(MasterFixture.record(fixture, ONE).gone());
        done(fixture, new PoolCommand.StartVm(ONE, 0));
        assertEquals(ONE, fixture.starts.get(0).vm());
    }

    @Test
    void shouldNeitherWaitForAVacantPlaceNorAskForItsConfirmation() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 3, RecoveryRules.ALL);
        fixture.view.vacant = 0b100;
        fixture.unreadable.add(2);
        fixture.leave(2);
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        MasterFixture.start(fixture, MasterFixture.vm(ONE, 512, Protection.RESTART), 0);
        assertEquals(ONE, fixture.starts.get(0).vm());
    }
}
