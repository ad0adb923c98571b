package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.die;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.start;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RECOVERY.md, <i>While HA is off</i>: hosts without a watchdog take VMs, and no VM gets a second host by that. */
class HaOffTest {
    private static final long EPOCH = Permit.epoch(1, 0);

    private final RecoveryFixture fixture = MasterFixture.acting(2);

    /** Host 1 has no watchdog any more. */
    private void isNotArmed(long incarnation, List<Claim> claims) {
        Manifest last = fixture.peers.get(1);
        fixture.peersMayClaim = true;
        fixture.peer(1, incarnation, last.sequence() + 1, false, fixture.ownTable.epoch(), claims, last.answers());
        fixture.settle();
    }

    private void isLostBeforeItClaims() {
        done(fixture, new PoolCommand.EnableHa(false));
        isNotArmed(5, List.of());
        start(fixture, vm(ONE, 512, Protection.RESTART), 1);
        assertEquals(1, assignment(fixture, ONE).host());
        die(fixture, 1);
        done(fixture, new PoolCommand.EnableHa(true));
        fixture.pass(60_000);
    }

    @Test
    void shouldLetTheWatchdogsRestUntilHaIsOnAgain() {
        assertFalse(fixture.recovery.watchdogsRest());
        done(fixture, new PoolCommand.EnableHa(false));
        assertTrue(fixture.recovery.watchdogsRest());
        assertTrue(fixture.own.haOff(), "so the next agent does not arm the watchdog first");
        done(fixture, new PoolCommand.EnableHa(true));
        assertFalse(fixture.recovery.watchdogsRest());
        assertFalse(fixture.own.haOff());
    }

    @Test
    void shouldGiveVmsToAHostWithoutAWatchdogOnlyWhileHaIsOff() {
        isNotArmed(5, List.of());
        start(fixture, vm(ONE, 512, Protection.RESTART), 1);
        fixture.pass(5500); // It is given a moment to arm its watchdog.
        assertEquals(0, assignment(fixture, ONE).host());
        done(fixture, new PoolCommand.EnableHa(false));
        start(fixture, vm(TWO, 512, Protection.RESTART), 1);
        assertEquals(1, assignment(fixture, TWO).host());
    }

    @Test
    void shouldGiveAVmToNobodyElseWhileALostHostMayStillClaimIt() {
        isLostBeforeItClaims();
        assertEquals(1, assignment(fixture, ONE).host(), "it may have frozen before it claimed the VM");
        assertTrue(fixture.failures.get(0).contains("confirm that the host is off"), fixture.failures::toString);
        done(fixture, new PoolCommand.ConfirmHostDead(1));
        fixture.pass(1_000);
        assertEquals(0, assignment(fixture, ONE).host());
    }

    @Test
    void shouldGiveTheVmOnWhenALaterAgentOfThatHostHasNotTakenItOver() {
        isLostBeforeItClaims();
        isNotArmed(6, List.of());
        fixture.pass(1_000);
        assertEquals(0, assignment(fixture, ONE).host());
    }

    private static RecoveryFixture unarmedMember(boolean haOff) {
        RecoveryFixture member = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        member.view.watchdogTimeoutMillis = 0;
        VmRecord given = vm(ONE, 512, Protection.RESTART)
                .withDesired(true)
                .withAssignment(new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION));
        member.follow(
                0,
                new PoolTable(
                        EPOCH,
                        1,
                        !haOff,
                        1,
                        List.of(),
                        List.of(given),
                        haOff,
                        PoolIntent.NONE,
                        Attributes.NONE,
                        List.of()));
        member.pass(500);
        return member;
    }

    @Test
    void shouldTakeAVmWithoutAWatchdogOnlyWhileHaIsOff() {
        assertEquals(1, unarmedMember(true).starts.size());
        RecoveryFixture refusing = unarmedMember(false);
        assertEquals(0, refusing.starts.size());
        assertEquals(Answer.Kind.REFUSED, refusing.own.answers().get(0).kind());
    }

    @Test
    void shouldSayThatItClaimsNothingMoreBeforeItLeaves() {
        RecoveryFixture member = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        assertTrue(member.own.mayClaim());
        member.view.online = false;
        member.view.leaves = true;
        member.view.watchdogTimeoutMillis = 0;
        member.listsHang = true;
        member.settle();
        assertFalse(member.own.mayClaim());
        assertFalse(member.recovery.durablyDisarmed(), "another tool may move a VM here at the last moment");
        member.listsHang = false;
        member.settle();
        assertTrue(member.recovery.durablyDisarmed());
    }

    @Test
    void shouldStartUnarmedOnlyAfterAReadThatBeganWhenTheClaimWasDurable() {
        RecoveryFixture member = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        member.view.watchdogTimeoutMillis = 0;
        VmRecord given = vm(ONE, 512, Protection.RESTART)
                .withDesired(true)
                .withAssignment(new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION));
        member.follow(
                0,
                new PoolTable(
                        EPOCH,
                        1,
                        false,
                        1,
                        List.of(),
                        List.of(given),
                        true,
                        PoolIntent.NONE,
                        Attributes.NONE,
                        List.of()));
        assertEquals(1, member.own.claims().size());

        member.view.reads++;
        member.leap(5_000);
        assertEquals(List.of(), member.starts, "that read may have fetched the sections before a long pause");

        member.view.reads++;
        member.leap(500);
        assertEquals(1, member.starts.size());
    }

    @Test
    void shouldTrustAnUnarmedManifestOnlyIfItWasReadAfterTheRemovalWasWritten() {
        done(fixture, new PoolCommand.EnableHa(false));
        isNotArmed(5, List.of());
        fixture.view.writtenLiveset = 0b11;
        die(fixture, 1);
        fixture.pass(2_000);
        assertEquals(StopProof.UNKNOWN, fixture.recovery.stopProof(1, fixture.view, fixture));

        fixture.view.writtenLiveset = 0b01;
        fixture.pass(1_000);
        assertEquals(StopProof.LEFT, fixture.recovery.stopProof(1, fixture.view, fixture));
    }
}
