package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the claims of host 1 follow what its hypervisor lists. */
class MemberClaimsTest {
    private static final long EPOCH = Permit.epoch(1, 0);
    private static final Permit HERE = new Permit(EPOCH, 2, 1, RecoveryFixture.INCARNATION);
    private static final Permit ON_HOST_0 = new Permit(EPOCH, 1, 0, 5);
    private static final Permit OF_THE_FORMER_AGENT = new Permit(EPOCH, 1, 1, RecoveryFixture.INCARNATION - 1);
    private static final VmRecord VM =
            MasterFixture.vm(ONE, 512, Protection.RESTART).withDesired(true);

    private static void follow(RecoveryFixture fixture, long sequence, VmRecord record) {
        fixture.follow(0, Stored.table(EPOCH, sequence, true, 1, List.of(), List.of(record)));
    }

    private static void sees(RecoveryFixture fixture, VmState state) {
        fixture.sights = List.of(new VmSight(ONE, state, ""));
        fixture.pass(2000);
    }

    private static Claim claim(RecoveryFixture fixture) {
        return fixture.own.claims().get(0);
    }

    private static RecoveryFixture destination() {
        RecoveryFixture fixture = RecoveryFixture.movingLive(1, 3);
        follow(fixture, 1, VM.withAssignment(ON_HOST_0).withMove(HERE));
        return fixture;
    }

    @Test
    void shouldRememberThatAnIncomingVmArrivedAfterItIsGone() {
        RecoveryFixture fixture = destination();
        fixture.pass(2000);
        assertFalse(claim(fixture).arrived());
        sees(fixture, VmState.RUNNING);
        assertTrue(claim(fixture).arrived());
        sees(fixture, VmState.FAILED);
        assertTrue(claim(fixture).arrived());
        assertEquals(ClaimState.INCOMING, claim(fixture).state());
    }

    @Test
    void shouldTakeManyWritesOfOtherHostsInOnePassButFollowTheMasterAtOnce() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        List<VmRecord> vms = IntStream.range(0, RecoveryRules.MANY_VMS)
                .mapToObj(vm -> MasterFixture.vm(new VmId(9, vm), 512, Protection.RESTART))
                .toList();
        fixture.follow(0, Stored.table(EPOCH, 1, true, 1, List.of(), vms));
        fixture.pass(1000);
        long noted = fixture.mark.sequence(2);

        for (int write = 0; write < 100; write++) {
            fixture.view.regionSequence[2]++;
            fixture.settle();
        }
        assertEquals(noted, fixture.mark.sequence(2));
        fixture.leap(1);
        assertEquals(noted + 100, fixture.mark.sequence(2));

        fixture.follow(0, Stored.table(EPOCH, 2, true, 1, List.of(), vms));
        assertEquals(2, fixture.recovery.table().sequence());
    }

    @Test
    void shouldStopAVmThatHasArrivedBeforeItShutsDown() {
        RecoveryFixture fixture = destination();
        sees(fixture, VmState.RUNNING);
        fixture.recovery.evacuate();
        fixture.pass(100);
        assertEquals(HERE, claim(fixture).permit());
        assertEquals(1, fixture.stops.size());
    }

    @Test
    void shouldNoticeAMigrationThatItsOwnStopWouldHide() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        follow(fixture, 1, VM.withAssignment(HERE));
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        sees(fixture, VmState.RUNNING);
        fixture.recovery.evacuate();
        fixture.pass(10);
        fixture.sights = List.of(new VmSight(ONE, VmState.MIGRATED, ""));
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.pass(100);
        assertEquals(List.of(), fixture.own.answers());
        assertNotEquals(Claim.Migration.NONE, claim(fixture).migration());
    }

    @Test
    void shouldRecordAnArrivalOnlyOnceTheVmRuns() {
        RecoveryFixture fixture = destination();
        sees(fixture, VmState.ARRIVING);
        assertFalse(claim(fixture).arrived());
        sees(fixture, VmState.GONE);
        assertFalse(claim(fixture).arrived());
        sees(fixture, VmState.RUNNING);
        assertTrue(claim(fixture).arrived());
    }

    @Test
    void shouldNoticeThatAnotherToolMigratedAnIncomingVmOnwards() {
        RecoveryFixture fixture = destination();
        sees(fixture, VmState.RUNNING);
        fixture.peersList = false;
        sees(fixture, VmState.MIGRATED);
        assertEquals(ClaimState.UNKNOWN, claim(fixture).state());
        assertEquals(Claim.Migration.UNRESOLVED, claim(fixture).migration());
    }

    @Test
    void shouldKeepAMigratedVmsClaimWhileTheVmIsStillArrivingElsewhere() {
        RecoveryFixture fixture = RecoveryFixture.movingLive(1, 3);
        follow(fixture, 1, VM.withAssignment(HERE));
        fixture.running = Set.of(ONE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        Claim arriving = new Claim(
                ONE, new Permit(0, 0, 2, 5), ClaimState.UNKNOWN, Claim.Migration.NONE, true, Claim.Problem.NONE, 0);
        fixture.peer(2, 5, 2, true, EPOCH, List.of(arriving), List.of());
        sees(fixture, VmState.MIGRATED);
        fixture.pass(5000);
        assertEquals(Claim.Migration.UNRESOLVED, claim(fixture).migration());
        fixture.peer(2, 5, 3, true, EPOCH, List.of(Stored.inState(arriving, ClaimState.RUNNING)), List.of());
        fixture.pass(1000);
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldNotStopAVmThatCameHereWhileItsFormerHostMissesIt() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        follow(fixture, 1, VM.withAssignment(ON_HOST_0));
        fixture.peer(0, 5, 9, true, EPOCH, List.of(new Claim(ONE, ON_HOST_0, ClaimState.UNKNOWN)), List.of());
        fixture.running = Set.of(ONE);
        fixture.pass(20_000);
        assertEquals(ClaimState.RUNNING, claim(fixture).state());
        assertEquals(List.of(), fixture.stops);
    }

    @Test
    void shouldNotRestartABestEffortVmInPlace() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        VmRecord bestEffort = MasterFixture.vm(ONE, 512, Protection.BEST_EFFORT).withDesired(true);
        follow(fixture, 1, bestEffort.withAssignment(HERE));
        fixture.running = Set.of(ONE);
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        sees(fixture, VmState.FAILED);
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        assertEquals(1, fixture.starts.size());
        assertEquals(List.of(new Answer(ONE, HERE, Answer.Kind.STOPPED)), fixture.own.answers());
    }

    @Test
    void shouldStartAVmAgainRightAfterItsStop() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        follow(fixture, 1, VM.withAssignment(HERE));
        fixture.started(fixture.starts.get(0), CallOutcome.DONE);
        follow(fixture, 2, VM.withAssignment(HERE).withDesired(false));
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        Permit next = new Permit(EPOCH, 3, 1, RecoveryFixture.INCARNATION);
        follow(fixture, 3, VM.withAssignment(next));
        assertEquals(next, fixture.starts.get(1).permit());
    }

    @Test
    void shouldKeepAnInheritedClaimWhileTheFormerAgentsStartCanStillComplete() {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL);
        List<Claim> claims = List.of(new Claim(ONE, OF_THE_FORMER_AGENT, ClaimState.CLAIMED));
        long former = OF_THE_FORMER_AGENT.incarnation();
        fixture.own = Stored.manifest(1, former, 7, 0, RecoveryFixture.BOOT, false, 0, EPOCH, 4096, claims, List.of());
        fixture.peer(0, 5, 1, true, EPOCH, List.of(), List.of());
        fixture.join(0b11);
        follow(fixture, 1, VM.withAssignment(OF_THE_FORMER_AGENT));
        fixture.pass(1000);
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.pass(2000);
        assertEquals(1, fixture.own.claims().size());
        fixture.pass(RecoverySettings.LATE_START_NANOS / 1_000_000);
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(List.of(), fixture.starts, "the permit was issued to the former agent");
    }

    /** Other hosts conclude from this time that the manifest shows every VM that ran here then. */
    @Test
    void shouldPublishTheTimeOfAListOnlyOnceTheManifestShowsItsVms() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        fixture.pass(2000);
        long before = fixture.recovery.listedNanos();
        fixture.manifestWritesHang = true;
        fixture.running = Set.of(ONE);
        fixture.pass(2000);
        assertEquals(before, fixture.recovery.listedNanos());
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertTrue(fixture.recovery.listedNanos() > before);
    }

    /** Without the claim, the master would start the VM elsewhere while this host's start may still succeed. */
    @Test
    void shouldKeepTheClaimOfAStartInProgressWhenItLeaves() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        follow(fixture, 1, VM.withAssignment(HERE));
        assertEquals(1, fixture.starts.size());

        fixture.view.online = false;
        fixture.view.leaves = true;
        fixture.pass(1000);

        assertEquals(List.of(), fixture.own.answers());
        assertEquals(ClaimState.CLAIMED, claim(fixture).state());
    }

    @Test
    void shouldCompareBothHalvesOfABootId() {
        Manifest manifest = Stored.manifest(1, 9, 7, 3, 4, false, 0, EPOCH, 4096, List.of(), List.of());
        assertTrue(manifest.sameBoot(3, 4));
        assertFalse(manifest.sameBoot(2, 4));
        assertFalse(manifest.sameBoot(3, 5));
    }

    @Test
    void shouldNotStartAVmWhenDisarmedBeforeItsClaimIsDurable() {
        RecoveryFixture fixture = RecoveryFixture.online(1, 3, RecoveryRules.ALL);
        follow(fixture, 1, VM);
        fixture.manifestWritesHang = true;
        follow(fixture, 2, VM.withAssignment(HERE));
        assertEquals(1, fixture.recovery.manifest().claims().size());
        fixture.view.watchdogTimeoutMillis = 0;
        fixture.manifestWritesHang = false;
        fixture.pass(1000);
        assertEquals(List.of(), fixture.starts);
        assertEquals(List.of(new Answer(ONE, HERE, Answer.Kind.REFUSED)), fixture.own.answers());
    }
}
