package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DiskCounters;
import dev.liveset.io.libvirt.binding.DiskCounters.Requests;
import dev.liveset.recovery.VmSight.DiskError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuestErrorsTest implements GuestErrors.Qemu {
    private static final VmId VM = new VmId(0, 1);
    private static final String DISK = "virtio-disk0";
    private static final String NODE = "libvirt-1-format";
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int FLUSH = 2;

    @TempDir
    Path directory;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long[] done = {50, 50, 50};
    private long[] failed = new long[3];
    private long now;
    private long lastRequest;
    private long session = 1;
    private int questions;
    private boolean isInPool = true;
    private boolean isPaused;
    private boolean refuses;
    private boolean isDead;
    private Map<String, String> mark = Map.of();
    private GuestErrors errors;

    @Override
    public Map<String, String> mark(VmId vm) {
        return mark;
    }

    @Override
    public void replaceMark(VmId vm, Map<String, String> lasting) {
        mark = lasting;
    }

    @Override
    public void beginRead(VmId vm, DiskCounters disk) {
        if (isDead) {
            failUnheard(READ); // QEMU sends no event for its own request.
        } else {
            serve(READ);
        }
    }

    @Override
    public Map<String, DiskCounters> counters(VmId vm) throws IOException {
        questions++;
        if (refuses) {
            throw new IOException("cannot acquire state change lock");
        }
        return Map.of(DISK, new DiskCounters(DISK, NODE, requests(done), requests(failed), lastRequest));
    }

    private static Requests requests(long[] counts) {
        return new Requests(counts[READ], counts[WRITE], counts[FLUSH]);
    }

    @BeforeEach
    void boot() throws IOException {
        Files.createDirectories(directory.resolve("run/libvirt"));
        startAgent();
    }

    private void startAgent() {
        errors = new GuestErrors(this, () -> Optional.of(vm -> isInPool), directory, tasks::add, () -> now);
        pass(3);
    }

    private DiskError pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            errors.onLook(Set.of(VM), isPaused ? Set.of() : Set.of(VM), session);
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            now += 1_000_000_000L;
        }
        return errors.of(VM);
    }

    private void serve(int kind) {
        done[kind]++;
        lastRequest = ++now;
    }

    private void failUnheard(int kind) {
        failed[kind]++;
        lastRequest = ++now;
    }

    private void fail(int kind) {
        failUnheard(kind);
        errors.onError(VM, NODE, false, 0);
    }

    /** Only the mark goes along. */
    private void migrate() {
        errors.onLook(Set.of(), Set.of(), session);
        done = new long[3];
        failed = new long[3];
        isDead = false;
    }

    @ParameterizedTest
    @ValueSource(ints = {READ, WRITE, FLUSH})
    void shouldKeepALastingErrorAcrossMigrationsUntilTheGuestRecovers(int kind) {
        isDead = true;
        fail(kind);
        pass(10);

        migrate();
        assertEquals(DiskError.LOST, pass(100));
        startAgent();
        assertEquals(DiskError.LOST, pass(100));
        migrate();
        assertEquals(DiskError.LOST, pass(100));

        serve(kind);
        assertEquals(DiskError.NONE, pass(3));
        migrate();
        assertEquals(DiskError.NONE, pass(100));
    }

    /** Any change of the mark aborts a migration. */
    @ParameterizedTest
    @ValueSource(ints = {WRITE, FLUSH})
    void shouldKeepTheMarkWhileACacheServesReadsBetweenTheErrors(int kind) {
        fail(kind);
        pass(10);
        Map<String, String> first = mark;

        serve(READ);
        assertEquals(DiskError.LOST, pass(5));
        assertEquals(first, mark);

        fail(kind);
        pass(5);
        assertEquals(first, mark);
    }

    @Test
    void shouldKeepAFullDiskAcrossAMigration() {
        failUnheard(WRITE);
        errors.onError(VM, NODE, true, 0);
        pass(10);

        migrate();

        assertEquals(DiskError.FULL, pass(100));
    }

    @Test
    void shouldSpareAGuestThatRecoversOnArrivalAndThenIdles() {
        fail(WRITE);
        pass(10);

        migrate();
        serve(WRITE);

        assertEquals(DiskError.NONE, pass(100));
        assertEquals(Map.of(), mark);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldHoldAMigrationBackOnlyUntilAnErrorPassesOrIsMarked(boolean passes) {
        assertFalse(errors.hasUnmarkedError(VM));
        fail(WRITE);
        pass(1);
        assertTrue(errors.hasUnmarkedError(VM));

        if (passes) {
            serve(WRITE);
        }
        pass(10);

        assertFalse(errors.hasUnmarkedError(VM));
        assertEquals(passes, mark.isEmpty());
    }

    @Test
    void shouldAskAboutAnIdleGuestOnlyOnce() {
        assertEquals(DiskError.NONE, pass(300));
        assertEquals(1, questions);
    }

    @ParameterizedTest
    @ValueSource(ints = {READ, WRITE, FLUSH})
    void shouldReportAGuestThatGivesUpAfterOneError(int kind) {
        serve(kind);
        isDead = true;
        fail(kind);
        assertEquals(DiskError.NONE, pass(4));
        assertEquals(DiskError.LOST, pass(10));
        isDead = false;
        assertEquals(DiskError.LOST, pass(100));

        serve(kind);
        assertEquals(DiskError.NONE, pass(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {READ, WRITE, FLUSH})
    void shouldSpareAGuestThatRetriesBeforeItIsAskedAndThenIdles(int kind) {
        fail(kind);
        serve(kind);

        assertEquals(DiskError.NONE, pass(100));
        assertEquals(3, questions);
    }

    @ParameterizedTest
    @ValueSource(ints = {WRITE, FLUSH})
    void shouldNotTakeWhatACacheServesForRecovery(int kind) {
        fail(kind);
        for (int second = 0; second < 10; second++) {
            serve(kind - 1);
            pass(1);
        }
        assertEquals(DiskError.LOST, pass(5));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4})
    void shouldSpareAGuestThatIdlesAfterAFailedReadIfTheDiskIsBackInTime(int seconds) {
        isDead = true;
        fail(READ);
        pass(seconds);
        isDead = false;

        assertEquals(DiskError.NONE, pass(100));
    }

    @ParameterizedTest
    @ValueSource(ints = {WRITE, FLUSH})
    void shouldReportAGuestThatNeverRepeatsAFailedWrite(int kind) {
        fail(kind);

        assertEquals(DiskError.LOST, pass(100));
    }

    @ParameterizedTest
    @ValueSource(ints = {WRITE, FLUSH})
    void shouldNotTakeAnEarlierWriteAndACachedReadForARetry(int kind) {
        serve(kind);
        isDead = true;
        fail(kind);
        serve(READ);

        assertEquals(DiskError.LOST, pass(100));
    }

    @Test
    void shouldSpareAGuestThatRecoversFromABurstOfErrorsAndThenIdles() {
        fail(WRITE);
        fail(WRITE);
        serve(WRITE);

        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldSpareAGuestWhoseRetryOvertakesTheEvent() {
        failUnheard(READ);
        serve(READ);
        errors.onError(VM, NODE, false, 1);

        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldNotBlameADiskForTheErrorOfAMedium() {
        errors.onError(VM, "libvirt-2-format", false, 0);

        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldReportErrorsThatQemuIgnoresAndCountsAsDone() {
        for (int second = 0; second < 10; second++) {
            serve(WRITE);
            errors.onError(VM, NODE, false, 0);
            pass(1);
        }
        assertEquals(DiskError.LOST, errors.of(VM));
    }

    @ParameterizedTest
    @ValueSource(strings = {NODE, "#block12"})
    void shouldNeverTakeAFullDiskForALostOne(String node) {
        failUnheard(WRITE);
        errors.onError(VM, node, true, 0);
        assertEquals(DiskError.FULL, pass(100));

        startAgent();
        assertEquals(DiskError.NONE, pass(100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFindAnErrorFromWhileNothingListened(boolean isNewAgent) {
        isDead = true;
        failUnheard(READ);
        if (isNewAgent) {
            startAgent();
        } else {
            session++;
        }
        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldSpareAnIdleGuestWhoseReadHasFailedWhileNothingListened() {
        failUnheard(READ);
        startAgent();

        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldSpareAGuestThatHasRecoveredJustBeforeTheAgentEnds() {
        fail(WRITE);
        serve(WRITE);
        pass(1);
        startAgent();

        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldSpareAnIdleGuestWithAnErrorFromBeforeTheUpgrade() throws IOException {
        Files.delete(directory.resolve("run/libvirt/liveset/" + VM + ".errors"));
        failUnheard(WRITE);
        startAgent();
        assertEquals(DiskError.NONE, pass(100));

        fail(WRITE);
        assertEquals(DiskError.LOST, pass(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {READ, WRITE, FLUSH})
    void shouldReportAnIdleGuestThatLostItsDiskBeforeTheUpgrade(int kind) throws IOException {
        Files.delete(directory.resolve("run/libvirt/liveset/" + VM + ".errors"));
        failUnheard(kind);
        isDead = true;
        startAgent();
        assertEquals(DiskError.LOST, pass(10));

        startAgent();
        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldCountOnlyTheErrorsAfterAGuestsProtection() {
        errors.onLook(Set.of(), Set.of(), session);
        isInPool = false;
        fail(WRITE);
        pass(30);
        isInPool = true;
        pass(30);
        startAgent();
        assertEquals(DiskError.NONE, pass(100));

        failUnheard(WRITE);
        startAgent();
        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldTellTheNextAgentOnlyOfErrorsThatHavePassed() {
        fail(WRITE);
        pass(10);
        startAgent();
        assertEquals(DiskError.LOST, pass(10));

        serve(WRITE);
        pass(3);
        startAgent();
        assertEquals(DiskError.NONE, pass(100));
    }

    @Test
    void shouldForgetTheErrorsOfAFormerProcess() {
        fail(WRITE);
        pass(10);
        done = new long[] {3, 0, 0};
        failed = new long[3];

        assertEquals(DiskError.NONE, pass(3));
    }

    @Test
    void shouldKeepAnErrorFromBeforeTheFirstListing() {
        errors.onLook(Set.of(), Set.of(), session);
        fail(WRITE);
        errors.onLook(Set.of(), Set.of(), session);

        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldNotCountWhileAnOperatorHasPausedTheGuest() {
        fail(WRITE);
        isPaused = true;
        assertEquals(DiskError.NONE, pass(100));
        isPaused = false;
        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldSpareAnIdleGuestWhoseFailedWriteQemuHasRepeatedAfterAPause() {
        failUnheard(WRITE);
        isPaused = true;
        errors.onPausedByError(VM);
        pass(5);
        isPaused = false;
        serve(WRITE);
        pass(5);

        startAgent();
        assertEquals(DiskError.NONE, pass(10));

        fail(WRITE);
        assertEquals(DiskError.LOST, pass(10));
    }

    @Test
    void shouldAskAgainAfterARefusal() {
        refuses = true;
        fail(WRITE);
        assertEquals(DiskError.NONE, pass(15));
        assertEquals(3, questions);

        refuses = false;
        assertEquals(DiskError.LOST, pass(15));
    }

    @Test
    void shouldLeaveADomainOutsideThePoolAlone() {
        isInPool = false;
        startAgent();
        fail(READ);

        assertEquals(DiskError.NONE, pass(10));
        assertEquals(1, questions);
    }
}
