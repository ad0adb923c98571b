package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A protected VM disappears from host 1. It may be restarted there only if no other host can be running it. */
class MissingVmTest {
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final Permit PERMIT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION);
    private static final VmRecord VM =
            MasterFixture.vm(ONE, 512, Protection.RESTART).withDesired(true).withAssignment(PERMIT);
    private static final Claim FOUND_ON_HOST_2 = new Claim(ONE, new Permit(0, 0, 2, 5), ClaimState.RUNNING);

    private final RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
    private long sequence;

    /** The VM has been missing for a second or two, and no other host has listed its VMs since. */
    @BeforeEach
    void loseTheVm() {
        follow(VM);
        fixture.running = Set.of(ONE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        fixture.pass(2000);
        fixture.peersList = false;
        fixture.running = Set.of();
        fixture.pass(2000);
    }

    private void follow(VmRecord record, ConfirmedDead... confirmed) {
        fixture.follow(0, Stored.table(EPOCH, ++sequence, true, 1, List.of(confirmed), List.of(record)));
    }

    private void listsItsVms(int host) {
        fixture.view.listedNanos[host] = fixture.view.nowNanos;
    }

    private void loseHost2(boolean armed, Claim... claims) {
        fixture.peer(2, 5, 2, armed, EPOCH, List.of(claims), List.of());
        fixture.leave(2);
    }

    /** Lets the master list its VMs, so that only host 2 can prevent the restart. */
    private boolean isRestarted() {
        listsItsVms(0);
        fixture.pass(2000);
        return fixture.starts.size() > 1;
    }

    @Test
    void shouldReportItOnceAfterThirtySeconds() {
        fixture.pass(27_000);
        assertEquals(List.of(), fixture.news);
        fixture.pass(3000);
        assertInstanceOf(PoolNews.Missing.class, fixture.news.get(0));
        fixture.pass(60_000);
        assertEquals(1, fixture.news.size());
        assertEquals(1, fixture.starts.size());
    }

    @Test
    void shouldRestartItWhenTheLostHostWasFenced() {
        loseHost2(true, FOUND_ON_HOST_2);
        assertTrue(isRestarted());
    }

    @Test
    void shouldWaitUntilTheLostHostIsProvenSilent() {
        listsItsVms(2);
        fixture.view.liveset = HostSet.without(fixture.view.liveset, 2);
        fixture.view.leftNanos[2] = fixture.view.nowNanos;
        assertFalse(isRestarted());
        fixture.view.silentHosts = HostSet.of(2);
        assertTrue(isRestarted());
    }

    @Test
    void shouldWaitUntilTheManifestOfTheLostHostCanBeRead() {
        fixture.unreadable.add(2);
        loseHost2(true);
        assertFalse(isRestarted());
        fixture.unreadable.clear();
        assertTrue(isRestarted());
    }

    @Test
    void shouldWaitForConfirmationWhenTheLostHostWasNotArmed() {
        loseHost2(false);
        assertFalse(isRestarted());
        follow(VM, new ConfirmedDead(0, 5));
        assertFalse(isRestarted(), "another host was confirmed off");
        follow(VM, new ConfirmedDead(2, 4));
        assertFalse(isRestarted(), "an earlier incarnation was confirmed off");
        follow(VM, new ConfirmedDead(2, 5));
        assertTrue(isRestarted());
    }

    @Test
    void shouldRestartItWhenAnUnarmedHostListedItsVmsWithoutItAndLeft() {
        listsItsVms(2);
        loseHost2(false);
        assertTrue(isRestarted());
    }

    @Test
    void shouldNotRestartItWhenAnUnarmedHostClaimedItAndLeft() {
        listsItsVms(2);
        loseHost2(false, FOUND_ON_HOST_2);
        assertFalse(isRestarted());
    }

    @Test
    void shouldRestartItWhenTheUnarmedHostIsRemovedFromThePool() {
        loseHost2(false);
        assertFalse(isRestarted());
        fixture.view.vacant = HostSet.of(2);
        assertTrue(isRestarted());
    }

    /** The master renews the permit when an operator starts the VM. */
    @Test
    void shouldSearchAgainUnderANewPermit() {
        loseHost2(false);
        fixture.pass(10_000);
        assertFalse(isRestarted());
        follow(VM.withAssignment(new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION)));
        fixture.pass(2000);
        assertEquals(1, fixture.starts.size(), "the master has not listed its VMs since the new permit");
        assertTrue(isRestarted());
    }

    @Test
    void shouldLeaveItToAHostOnWhichItIsStillArriving() {
        fixture.peer(2, 5, 2, true, EPOCH, List.of(Stored.inState(FOUND_ON_HOST_2, ClaimState.UNKNOWN)), List.of());
        listsItsVms(2);
        assertFalse(isRestarted());
        assertEquals(List.of(new Answer(ONE, PERMIT, Answer.Kind.STOPPED)), fixture.own.answers());
    }
}
