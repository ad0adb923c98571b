package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Rule E8. */
class AgentStartTest {
    private static final VmId ONE = new VmId(0, 1);
    private static final VmId TWO = new VmId(0, 2);
    private static final Permit PERMIT = new Permit(Permit.epoch(2, 0), 1, 1, 9);

    private static RecoveryFixture fixture(long boot, boolean armed, Claim... claims) {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL);
        fixture.own = Stored.manifest(
                1, 9, 7, 0, boot, armed, armed ? 2000 : 0, Permit.epoch(2, 0), 4096, List.of(claims), List.of());
        return fixture;
    }

    @Test
    void shouldNotBeReadyBeforeItsManifestIsDurable() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, true);
        assertFalse(fixture.recovery.readyToJoin());
        fixture.manifestWritesHang = true;
        fixture.settle();
        assertFalse(fixture.recovery.readyToJoin());
        fixture.manifestWritesHang = false;
        fixture.settle();
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(RecoveryFixture.INCARNATION, fixture.own.incarnation());
        assertFalse(fixture.own.armed());
    }

    @Test
    void shouldSayThatItWaitsForTheHypervisor() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, true);
        fixture.listsHang = true;
        fixture.pass(5000);
        assertFalse(fixture.recovery.readyToJoin());
        assertEquals("", fixture.recovery.whyNotReady(), "every start waits for a listing");

        fixture.recovery.onVmsListed(null);
        assertTrue(fixture.recovery.whyNotReady().startsWith("The hypervisor does not answer"));

        fixture.listsHang = false;
        fixture.pass(5000);
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals("", fixture.recovery.whyNotReady());
    }

    @Test
    void shouldVoidTheClaimsOfAFormerBootButKeepThePromise() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, true, new Claim(ONE, PERMIT, ClaimState.RUNNING));
        fixture.settle();
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(Permit.epoch(2, 0), fixture.own.promisedEpoch());
    }

    @Test
    void shouldWaitForAPersonWhenItsFormerMachineRanVmsWithoutAWatchdog() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, false, new Claim(ONE, PERMIT, ClaimState.RUNNING));
        fixture.view.onOtherMachine = true;
        fixture.pass(5000);
        assertFalse(fixture.recovery.readyToJoin());
        assertEquals(1, fixture.warnings.size());
        assertEquals(9, fixture.own.incarnation(), "nothing may be written");
        fixture.tables.put(0, Stored.table(5, 1, true, 1, List.of(new ConfirmedDead(1, 9)), List.of()));
        fixture.pass(2000);
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldWaitForAPersonWhenTheManifestOfItsFormerMachineIsLost() {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL, true);
        fixture.own = null;
        fixture.ownTable = Stored.table(Permit.epoch(1, 1), 1, true, 1, List.of(), List.of());
        fixture.view.onOtherMachine = true;
        fixture.view.incarnation[1] = 9;
        fixture.tables.put(0, Stored.table(5, 1, true, 1, List.of(new ConfirmedDead(1, 8)), List.of()));
        fixture.pass(30_000);
        assertFalse(fixture.recovery.readyToJoin(), "said of an earlier life");
        fixture.tables.put(0, Stored.table(5, 2, true, 1, List.of(new ConfirmedDead(1, 9)), List.of()));
        fixture.pass(2000);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldTakeAPersonsWordItselfBecauseThereMayBeNoMaster() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, false, new Claim(ONE, PERMIT, ClaimState.RUNNING));
        fixture.view.onOtherMachine = true;
        PoolCommand word = new PoolCommand.ConfirmHostDead(1);
        assertEquals(CommandResult.Status.NOT_MASTER, fixture.command(word).status(), "nobody has asked for it yet");
        fixture.pass(5000);
        assertEquals(
                CommandResult.Status.NOT_MASTER,
                fixture.command(new PoolCommand.ConfirmHostDead(0)).status(),
                "of another host");
        assertEquals(
                CommandResult.Status.NOT_MASTER,
                fixture.command(new PoolCommand.ConfirmHostDead(1, 8)).status(),
                "of an earlier life");
        assertFalse(fixture.recovery.readyToJoin());
        assertEquals(CommandResult.OK, fixture.command(word));
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldNotTakeAMachineWithoutAHardwareIdForTheSame() {
        for (boolean armed : new boolean[] {true, false}) {
            RecoveryFixture fixture =
                    fixture(RecoveryFixture.BOOT - 1, armed, new Claim(ONE, PERMIT, ClaimState.RUNNING));
            fixture.view.hardwareUnknown = true;
            fixture.settle();
            fixture.pass(fixture.view.timings.watchdogTimeoutNanos() / 1_000_000);
            assertFalse(fixture.recovery.readyToJoin());
            fixture.pass(5000);
            assertEquals(armed, fixture.recovery.readyToJoin(), "without a watchdog only a person can tell");
        }
    }

    @Test
    void shouldTrustTheBootIdOfAnUnarmedEmbedderWhoseReleaseRecordedNoMachine() {
        for (int machine : new int[] {0, RecoveryFixture.MACHINE + 1}) {
            RecoveryFixture fixture = new RecoveryFixture(1, 2, true, RecoveryRules.ALL);
            List<Claim> claims = List.of(new Claim(ONE, PERMIT, ClaimState.RUNNING));
            fixture.own = new Manifest(
                    1,
                    9,
                    7,
                    0,
                    RecoveryFixture.BOOT - 1,
                    false,
                    0,
                    0,
                    4096,
                    claims,
                    List.of(),
                    machine,
                    true,
                    false,
                    List.of(),
                    0,
                    false,
                    false,
                    Manifest.Fitness.FIT);
            fixture.view.hardwareUnknown = true;
            fixture.pass(5000);
            assertEquals(machine == 0, fixture.recovery.readyToJoin());
        }
    }

    @Test
    void shouldWaitUntilAWatchdogHasEndedItsFormerMachine() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, true, new Claim(ONE, PERMIT, ClaimState.RUNNING));
        fixture.view.onOtherMachine = true;
        fixture.settle();
        fixture.pass(fixture.view.timings.watchdogTimeoutNanos() / 1_000_000);
        assertFalse(fixture.recovery.readyToJoin(), "it may fire late");
        fixture.pass(1000);
        assertTrue(fixture.recovery.readyToJoin());
        assertTrue(fixture.warnings.isEmpty());
    }

    @Test
    void shouldKnowItsFormerMachineByTheManifestWhenTheSectionIsTorn() {
        for (int machine : new int[] {RecoveryFixture.MACHINE, RecoveryFixture.MACHINE + 1}) {
            RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, false);
            List<Claim> claims = List.of(new Claim(ONE, PERMIT, ClaimState.RUNNING));
            fixture.own = new Manifest(
                    1,
                    9,
                    7,
                    0,
                    RecoveryFixture.BOOT - 1,
                    false,
                    0,
                    0,
                    4096,
                    claims,
                    List.of(),
                    machine,
                    true,
                    false,
                    List.of(),
                    0,
                    false,
                    false,
                    Manifest.Fitness.FIT);
            fixture.pass(5000);
            assertEquals(machine == RecoveryFixture.MACHINE, fixture.recovery.readyToJoin());
        }
    }

    @Test
    void shouldTakeOverTheClaimsOfTheSameBootAndWhatRuns() {
        RecoveryFixture fixture = fixture(
                RecoveryFixture.BOOT,
                false,
                new Claim(ONE, PERMIT, ClaimState.RUNNING),
                new Claim(new VmId(0, 3), PERMIT, ClaimState.CLAIMED),
                new Claim(new VmId(0, 4), PERMIT, ClaimState.INCOMING));
        fixture.running = Set.of(ONE, TWO);
        fixture.pass(4000);
        assertEquals(
                List.of(
                        new Claim(ONE, PERMIT, ClaimState.RUNNING),
                        new Claim(new VmId(0, 3), PERMIT, ClaimState.UNKNOWN),
                        new Claim(new VmId(0, 4), PERMIT, ClaimState.INCOMING)),
                fixture.own.claims());
        Permit none = new Permit(0, 0, 1, RecoveryFixture.INCARNATION);
        assertEquals(
                List.of(new Claim(TWO, none, ClaimState.RUNNING, Claim.Migration.NONE, true, Claim.Problem.NONE, 0)),
                fixture.own.foreign());
    }

    @Test
    void shouldNotSucceedAnAgentThatDiedArmedOnTheSameBoot() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, true);
        fixture.pass(3000);
        assertFalse(fixture.recovery.readyToJoin());
        assertEquals(1, fixture.warnings.size());
        assertEquals(9, fixture.own.incarnation(), "nothing may be written");
    }

    @Test
    void shouldNotUseAnIncarnationAgain() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, false);
        Manifest former = fixture.own;
        fixture.own = Stored.manifest(
                1, RecoveryFixture.INCARNATION, 7, 0, 5, false, 0, 0, 4096, former.claims(), former.answers());
        fixture.pass(3000);
        assertFalse(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldNotTakeAnUnreadableManifestForAnEmptyOne() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, false);
        fixture.own = null;
        fixture.pass(3000);
        assertFalse(fixture.recovery.readyToJoin());
        assertEquals(1, fixture.warnings.size());
    }

    @Test
    void shouldWriteALostManifestAnewOnceTheMachineHasRebooted() {
        RecoveryFixture fixture = rebooted();
        fixture.own = null;
        fixture.ownTable = PoolTable.EMPTY;
        fixture.view.incarnation[1] = 9;
        fixture.view.regionSequence[1] = 8;
        fixture.settle();
        assertTrue(fixture.recovery.readyToJoin());
        assertEquals(RecoveryFixture.INCARNATION, fixture.own.incarnation());
        assertEquals(List.of(), fixture.own.claims());
        assertTrue(fixture.warnings.isEmpty());
    }

    @Test
    void aHostWithoutRegionsLearnsFromTheOthersThatItWasTheLastMaster() {
        RecoveryFixture fixture = rebooted();
        fixture.own = null;
        fixture.peer(0, 5, 1, true, Permit.epoch(3, 1), List.of(), List.of());
        fixture.pass(3000);

        assertEquals(Permit.epoch(3, 1), fixture.own.promisedEpoch());
        assertEquals(null, fixture.ownTable, "an empty table would hide the loss");
    }

    private static RecoveryFixture rebooted() {
        return new RecoveryFixture(1, 2, false, RecoveryRules.ALL, true);
    }

    @Test
    void shouldReadAgainWhatIsOlderThanItsTrailerNames() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, true);
        fixture.view.incarnation[1] = 9;
        fixture.view.regionSequence[1] = 8;
        fixture.pass(2000);
        assertFalse(fixture.recovery.readyToJoin());
        fixture.own = Stored.manifest(1, 9, 8, 0, RecoveryFixture.BOOT, false, 0, 0, 4096, List.of(), List.of());
        fixture.pass(2000);
        assertTrue(fixture.recovery.readyToJoin());
        assertTrue(fixture.warnings.isEmpty());
    }

    @Test
    void shouldWriteAnEmptyTableOnceInItsLife() {
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL);
        fixture.settle();
        assertEquals(PoolTable.EMPTY, fixture.ownTable);
        RecoveryFixture later = fixture(RecoveryFixture.BOOT - 1, false);
        later.own = Stored.manifest(
                1, 9, 7, 0, RecoveryFixture.BOOT - 1, false, 0, Permit.epoch(4, 1), 4096, List.of(), List.of());
        later.settle();
        assertEquals(null, later.ownTable, "its own was the newest, for all it knows");
    }

    @Test
    void shouldAskAgainEverySecondForWhatItDoesNotGet() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, false);
        fixture.unreadable.add(1);
        fixture.listsHang = true;
        fixture.settle();
        assertEquals(5, fixture.readsAsked.size(), "three of them look for a mark of maintenance");
        fixture.leap(999);
        assertEquals(5, fixture.readsAsked.size());
        fixture.leap(1);
        assertEquals(7, fixture.readsAsked.size());
        assertEquals(1, fixture.listsAsked, "the first list is still under way");
        fixture.unreadable.clear();
        fixture.listsHang = false;
        fixture.leap(1000);
        fixture.leap(1000);
        assertTrue(fixture.recovery.readyToJoin());
    }

    @Test
    void shouldFinishAStopThatTheFormerAgentHadBegun() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, false, new Claim(ONE, PERMIT, ClaimState.STOPPING));
        fixture.running = Set.of(ONE);
        fixture.settle();
        assertEquals(List.of(new Claim(ONE, PERMIT, ClaimState.UNKNOWN)), fixture.own.claims());
        comeOnline(fixture);
        assertEquals(List.of(VmStop.Reason.SHUTDOWN), fixture.stopReasons);
        assertEquals(ONE, fixture.stops.get(0).vm());
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.leap(1000);
        assertEquals(1, fixture.own.claims().size(), "the stop may have been meant for a start that is still running");
        fixture.pass(RecoverySettings.LATE_START_NANOS / 1_000_000);
        assertEquals(List.of(), fixture.own.claims());
        assertEquals(List.of(new Answer(ONE, PERMIT, Answer.Kind.STOPPED)), fixture.own.answers());
    }

    @Test
    void shouldStopAgainWhatAStartOfTheFormerAgentMayStillBring() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, false, new Claim(ONE, PERMIT, ClaimState.STOPPING));
        fixture.running = Set.of(ONE);
        fixture.settle();
        comeOnline(fixture);
        fixture.stopped(fixture.stops.get(0), CallOutcome.DONE);
        fixture.leap(1000);
        assertEquals(1, fixture.own.claims().size(), "it is still being started");
        assertEquals(2, fixture.stops.size());
        fixture.running = Set.of();
        fixture.stopped(fixture.stops.get(1), CallOutcome.DONE);
        fixture.pass(RecoverySettings.LATE_START_NANOS / 1_000_000);
        assertEquals(List.of(), fixture.own.claims());
    }

    @Test
    void shouldRestartUnderItsDurableClaimWhatRanUnderTheFormerAgent() {
        RecoveryFixture fixture = fixture(
                RecoveryFixture.BOOT,
                false,
                new Claim(ONE, PERMIT, ClaimState.RUNNING),
                new Claim(TWO, PERMIT, ClaimState.RUNNING));
        fixture.running = Set.of(ONE);
        fixture.settle();
        comeOnline(fixture);
        fixture.follow(0, Stored.table(Permit.epoch(2, 0), 1, true, 1, List.of(), List.of(wanted(ONE), wanted(TWO))));
        assertEquals(List.of(), fixture.starts, "whether the second ran, this agent does not know");
        assertEquals(TWO, fixture.stops.get(0).vm());
        fixture.running = Set.of();
        fixture.pass(2500);
        assertEquals(
                List.of(ONE),
                fixture.starts.stream().map(RecoveryFixture.Call::vm).toList());
    }

    private static void comeOnline(RecoveryFixture fixture) {
        fixture.view.online = true;
        fixture.view.liveset = 0b11;
        fixture.view.watchdogTimeoutMillis = 2000;
        fixture.view.incarnation[1] = RecoveryFixture.INCARNATION;
        fixture.settle();
    }

    private static VmRecord wanted(VmId vm) {
        return MasterFixture.vm(vm, 512, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(PERMIT);
    }

    @Test
    void shouldKeepTheAnswersThatTheFormerAgentGave() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT, false);
        Answer answer = new Answer(ONE, PERMIT, Answer.Kind.FAILED);
        fixture.own = Stored.manifest(1, 9, 7, 0, RecoveryFixture.BOOT, false, 0, 0, 4096, List.of(), List.of(answer));
        fixture.settle();
        assertEquals(RecoveryFixture.INCARNATION, fixture.own.incarnation());
        assertEquals(List.of(answer), fixture.own.answers());
    }

    @Test
    void shouldClaimNoMoreThanTheDiskWasFormattedFor() {
        RecoveryFixture fixture = fixture(RecoveryFixture.BOOT - 1, true);
        Set<VmId> many = new TreeSet<>();
        for (int i = 1; i <= 9; i++) {
            many.add(new VmId(0, i));
        }
        fixture.running = many;
        fixture.pass(4000);
        assertEquals(8, fixture.own.foreign().size());
        assertTrue(fixture.recovery.readyToJoin());
    }
}
