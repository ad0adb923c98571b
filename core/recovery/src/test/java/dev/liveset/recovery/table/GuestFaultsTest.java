package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.answers;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claims;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmSight.DiskError;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.local.VmCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** VMs that fail while their host is alive. The fixture's host is the master. */
class GuestFaultsTest {
    private final RecoveryFixture pool = MasterFixture.acting(3);

    private void sees(VmId vm, VmState state, long memoryMib, DiskError error) {
        pool.sights = List.of(new VmSight(vm, state, "", memoryMib, error));
        pool.pass(2_000);
    }

    private RecoveryFixture.Call lastStart() {
        return pool.starts.get(pool.starts.size() - 1);
    }

    @Test
    void shouldNotOfferTheMemoryOfAForeignDomain() {
        sees(TWO, VmState.RUNNING, 4_000, DiskError.NONE);
        assertEquals(96, pool.own.memoryMib());
        MasterFixture.start(pool, vm(ONE, 512, Protection.RESTART), 0);
        assertNotEquals(0, assignment(pool, ONE).host());

        sees(TWO, VmState.HALTED, 0, DiskError.NONE);
        assertEquals(4_096, pool.own.memoryMib());
    }

    @Test
    void shouldCorrectTheSizeOfAVmThatIsLargerThanItsRecord() {
        MasterFixture.run(pool, vm(ONE, 512, Protection.RESTART), 0);
        sees(ONE, VmState.RUNNING, 256, DiskError.NONE);
        assertEquals(512, record(pool, ONE).memoryMib(), "the operator may have allowed for overhead");
        sees(ONE, VmState.RUNNING, 2_048, DiskError.NONE);
        assertEquals(2_048, record(pool, ONE).memoryMib());
    }

    @Test
    void shouldTakeNoVmWhileTheHypervisorIsSilent() {
        pool.running = null;
        pool.pass(12_000);
        assertTrue(pool.own.fitness().unresponsive());
        MasterFixture.start(pool, vm(ONE, 512, Protection.RESTART), 0);
        assertNotEquals(0, assignment(pool, ONE).host());
        claims(pool, ONE, ClaimState.RUNNING);
        assertTrue(refused(pool, new PoolCommand.MoveVm(ONE, 0)).contains("hypervisor does not respond"));

        pool.running = Set.of();
        pool.pass(2_000);
        assertFalse(pool.own.fitness().unresponsive());
    }

    @Test
    void shouldUseUpNoAttemptOnALockedDisk() {
        MasterFixture.start(pool, vm(ONE, 512, Protection.RESTART), 0);
        Permit first = assignment(pool, ONE);
        for (int attempt = 1; attempt <= 20; attempt++) {
            assertEquals(attempt, pool.starts.size());
            pool.recovery.onVmLocked(ONE, lastStart().id(), "Failed to get \"write\" lock, attempt " + attempt);
            pool.pass(2_500);
        }
        assertEquals(first, assignment(pool, ONE));
        assertEquals(Claim.Problem.DISK_LOCKED, pool.own.claims().get(0).problem());
        assertEquals(
                1,
                pool.news.stream()
                        .filter(news -> news.sentence().contains("lock"))
                        .count());

        pool.running = Set.of(ONE);
        pool.started(lastStart(), CallOutcome.DONE);
        assertEquals(Claim.Problem.NONE, pool.own.claims().get(0).problem());
    }

    @ParameterizedTest
    @CsvSource({"DONE, false, 1", "FAILED, false, 0", "FAILED, true, 0"})
    void shouldReportAPowerCutOnlyIfTheVmHasStarted(CallOutcome outcome, boolean isLocked, long reports) {
        MasterFixture.start(pool, vm(ONE, 512, Protection.RESTART), 0);
        if (isLocked) {
            pool.recovery.onVmLocked(ONE, lastStart().id(), "Failed to get \"write\" lock");
        } else {
            pool.started(lastStart(), outcome);
        }
        done(pool, new PoolCommand.ShutdownVm(ONE, true));
        for (int waited = 0; pool.stops.isEmpty() && waited < 40; waited++) {
            pool.pass(250);
        }
        pool.stopped(pool.stops.get(0), CallOutcome.DONE);

        assertEquals(
                reports,
                pool.news.stream()
                        .filter(news -> news.sentence().contains("power was cut"))
                        .count());
    }

    @Test
    void shouldRecognizeLockMessages() {
        for (String message : List.of(
                "qemu-system-x86_64: -blockdev {}: Failed to get \"write\" lock",
                "Failed to get shared \"write\" lock",
                "its program ended with 1 and said: Is another process using the image [/srv/db.qcow2]?",
                "resource busy: Lockspace resource '/srv/db.qcow2' is locked")) {
            assertTrue(new VmNotStartedException(message).isDiskLocked(), message);
        }
        assertTrue(new VmNotStartedException("wrapped", VmNotStartedException.diskLocked("lease")).isDiskLocked());
        assertFalse(new VmNotStartedException("Cannot access storage file '/srv/lock.qcow2'").isDiskLocked());
        assertFalse(new VmNotStartedException("Failed to lock byte 100: No locks available").isDiskLocked());
    }

    @Test
    void shouldDoubleThePauseAfterEachRoundOfFailedStarts() {
        MasterFixture.start(pool, MasterFixture.allowedOn(vm(ONE, 512, Protection.RESTART), 0b010), 1);
        List<Integer> pauses = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            Permit failed = assignment(pool, ONE);
            answers(pool, ONE, Answer.Kind.FAILED);
            int seconds = 0;
            for (; seconds < 600 && assignment(pool, ONE).equals(failed); seconds += 10) {
                pool.leap(10_000);
            }
            pauses.add(seconds);
        }
        assertEquals(List.of(30, 60, 120, 240, 300, 300), pauses);
    }

    @Test
    void shouldLetLaterVmsStartAfterAMinuteOfRetries() {
        MasterFixture.start(pool, MasterFixture.allowedOn(MasterFixture.ordered(ONE, 512, 1, 0), 0b010), 1);
        answers(pool, ONE, Answer.Kind.FAILED);
        MasterFixture.start(pool, MasterFixture.ordered(TWO, 512, 2, 0), -1);
        int seconds = 0;
        for (; seconds < 600 && assignment(pool, TWO) == null; seconds += 10) {
            pool.leap(10_000);
            answers(pool, ONE, Answer.Kind.FAILED);
        }
        assertEquals(60, seconds);
    }

    @Test
    void shouldSendAnUnprotectedVmBackIfItCannotStartWhereItWasMoved() {
        MasterFixture.run(pool, vm(ONE, 512, Protection.UNPROTECTED), 1);
        Permit before = assignment(pool, ONE);
        done(pool, new PoolCommand.MoveVm(ONE, 2));
        pool.promise(2, List.of(new Claim(ONE, record(pool, ONE).move(), ClaimState.INCOMING)), List.of());
        pool.promise(1, List.of(), List.of(new Answer(ONE, before, Answer.Kind.STOPPED)));
        assertEquals(2, assignment(pool, ONE).host());

        answers(pool, ONE, Answer.Kind.FAILED);
        assertEquals(1, assignment(pool, ONE).host());
        claims(pool, ONE, ClaimState.RUNNING);
        assertEquals(VmRecord.Hold.NONE, record(pool, ONE).hold());
    }

    @Test
    void shouldNotMoveAVmWhoseStorageIsFull() {
        MasterFixture.run(pool, vm(ONE, 512, Protection.RESTART), 0);
        sees(ONE, VmState.PAUSED, 0, DiskError.FULL);
        pool.pass(90_000);
        assertEquals(Claim.Problem.DISK_FULL, pool.own.claims().get(0).problem());
        assertEquals(VmRecord.Hold.NONE, record(pool, ONE).hold());

        sees(ONE, VmState.PAUSED, 0, DiskError.LOST);
        pool.pass(62_000);
        assertEquals(VmRecord.Hold.RESCUE, record(pool, ONE).hold());
        assertEquals(List.of(), pool.stops, "no host has said that it has the disk");
    }

    @Test
    void shouldResetForAHangOnceARescuerHasAccepted() {
        RecoveryFixture two = MasterFixture.acting(2);
        MasterFixture.run(two, vm(ONE, 512, Protection.RESTART), 0);
        two.sights = List.of(new VmSight(ONE, VmState.RUNNING, "").withHangingDisk());
        two.pass(63_000);
        two.promise(1, List.of(new Claim(ONE, record(two, ONE).move(), ClaimState.INCOMING)), List.of());
        two.pass(8_000);
        assertEquals(Set.of(ONE), two.resetsFor);
        assertEquals(1, assignment(two, ONE).host());
        assertEquals(List.of(), two.stops);
    }

    @Test
    void shouldNotTakeATruncatedMessageForADamagedManifest() {
        MasterFixture.start(pool, MasterFixture.allowedOn(vm(ONE, 512, Protection.UNPROTECTED), 0b001), 0);
        for (int attempt = 0; attempt < VmCalls.MAX_FAILURES; attempt++) {
            pool.recovery.onVmStarted(ONE, lastStart().id(), CallOutcome.FAILED, "x".repeat(500));
            pool.pass(2_000);
        }
        pool.own = pool.own.withAnswers(List.of(pool.own.answers().get(0).withWords("x".repeat(236))));
        long sequence = pool.own.sequence();
        pool.pass(60_000);
        assertEquals(sequence, pool.own.sequence());
    }
}
