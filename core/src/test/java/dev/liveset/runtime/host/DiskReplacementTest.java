package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.VmId;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.ManifestFile;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.codec.formats.TableFile;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.Stored;
import dev.liveset.runtime.state.NewDiskFile;
import dev.liveset.runtime.state.SavedRegions;
import dev.liveset.sim.SimPools;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three of four hosts run, and lose their statefile. The fourth one has left cleanly unless a test says otherwise. */
class DiskReplacementTest {
    private static final PoolTable TABLE = Stored.table(
            65, 9, true, 1, List.of(), List.of(VmRecord.agile(new VmId(0, 1), "web", 64, VmRecord.Protection.RESTART)));

    private final PoolConfig pool = SimPools.fast(4);
    private final ChangeFixture fixture = new ChangeFixture(pool, 3);
    private final ChangeFixture.Disk old = fixture.disks.get("");
    private final StatefilePlace place = fixture.newDisk("new", 200);

    DiskReplacementTest() throws IOException {}

    @BeforeEach
    void fillTheStatefile() throws IOException {
        try (StatefileStore absent = new StatefileStore(new PoolCodec(pool, 3), 7, old)) {
            HostSection section = new HostSection();
            section.trailer = true;
            section.incarnation = 7;
            section.regionSequence = 3;
            absent.writeManifest(manifest(3));
            absent.writeSection(section);
        }
        fixture.h(2).store.writeTable(TABLE, 4);
        fixture.h(3).store.writeManifest(manifest(2));
        fixture.excluded = 0b1000;
        fixture.run(3);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static Manifest manifest(int host) {
        return Stored.manifest(host, 7, 3, 1, 2, true, 4000, 0, 512, List.of(), List.of());
    }

    private CompletableFuture<CommandResult> loseAndAsk() {
        old.fails = true;
        fixture.run(2);
        return fixture.h(1).ask(pool.withStatefile(place));
    }

    private Object onNewDisk(int host, RegionKind kind) {
        try (StatefileStore store = new StatefileStore(new PoolCodec(pool, 0), 7, fixture.disks.get("new"))) {
            return store.readRegion(host, kind).content();
        }
    }

    private static boolean hasLeft(ChangeFixture.Member member) {
        return NewDiskFile.VOTE.read(member.files, member.running) != null;
    }

    private void assertRefusedAndBackOnTheOldDisk(CompletableFuture<CommandResult> answer, String words) {
        CommandResult result = fixture.await(answer);
        assertEquals(CommandResult.Status.REFUSED, result.status());
        assertTrue(result.sentence().contains(words), result::sentence);
        old.fails = false;
        fixture.members.forEach(member -> member.deaf = false);
        fixture.run(10);
        for (ChangeFixture.Member member : fixture.members) {
            assertTrue(member.readable);
            assertFalse(hasLeft(member));
            assertEquals(pool.edition(), member.afterReboot().edition());
        }
    }

    @Test
    void shouldCarryTheTableAndAllManifestsToALargerDisk() {
        assertEquals(CommandResult.OK, fixture.await(loseAndAsk()));
        fixture.awaitHandOver();

        assertEquals(TABLE, onNewDisk(1, RegionKind.MASTER));
        assertEquals(manifest(2), onNewDisk(2, RegionKind.MANIFEST));
        assertEquals(manifest(3), onNewDisk(3, RegionKind.MANIFEST));
        for (ChangeFixture.Member member : fixture.members) {
            assertEquals(place, member.handedOver.edition().statefile());
            assertEquals(member.handedOver.edition(), member.afterReboot().edition());
        }
    }

    @Test
    void shouldEndNoAgentBeforeAllMembersHaveReportedTheNewDiskInTheirHeartbeats() {
        assertEquals(CommandResult.OK, fixture.await(loseAndAsk()));
        fixture.run(2);
        fixture.members.forEach(member -> assertNull(member.handedOver));
        fixture.awaitHandOver();
    }

    @Test
    void shouldNeverUseTheOldDiskAgainAndShowAbsentHostsTheWay() {
        assertEquals(CommandResult.OK, fixture.await(loseAndAsk()));
        old.fails = false;
        byte[] before = old.bytes.clone();
        fixture.awaitHandOver();
        assertArrayEquals(before, old.bytes);
        assertThrows(LivesetException.class, () -> NewDiskFile.requireCurrent(fixture.h(2).files, pool, true));

        fixture.members.forEach(member -> member.start(member.handedOver));
        fixture.run(3);
        assertEquals(
                place, PoolEditions.follow(pool, fixture::newestOn).edition().statefile());
    }

    @Test
    void shouldUseTheNewDiskOnlyWhenEveryMemberHasLeftTheOldOneForGood() {
        fixture.h(3).threads = task -> {
            task.run();
            fixture.h(3).files.fill(1);
        };
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.runUntil(() -> {
            fixture.members.forEach(member -> assertFalse(member.readable));
            return answer.isDone();
        });
        fixture.h(3).files.fill(-1);
        assertRefusedAndBackOnTheOldDisk(answer, "no space left");
    }

    @Test
    void shouldStayOffAnOldDiskThatReturnsUntilItHearsOfTheCancellation() {
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.h(3).threads = task -> {
            task.run();
            fixture.h(3).deaf = true; // It says that it is ready, and never hears that it is to leave.
        };
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.h(2).deaf = true;
        old.fails = false;
        fixture.run(10);
        assertFalse(fixture.h(2).readable);

        assertRefusedAndBackOnTheOldDisk(answer, "need not be replaced");
    }

    @Test
    void shouldNameTheMemberThatDoesNotVote() {
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.h(3).threads = task -> {
            task.run();
            fixture.h(3).deaf = true;
        };
        assertRefusedAndBackOnTheOldDisk(answer, "Host h3 did not agree in time");
    }

    @Test
    void shouldKeepAnAgentThatIsRestartedAfterItsVoteOffBothDisks() {
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.h(3).threads = task -> {
            task.run();
            fixture.h(3).deaf = true;
        };
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.h(2).start(fixture.h(2).afterReboot());
        old.fails = false;
        fixture.run(10);
        assertFalse(fixture.h(2).readable);

        assertRefusedAndBackOnTheOldDisk(answer, "need not be replaced");
    }

    @Test
    void shouldSwitchAnAgentThatIsRestartedBetweenItsVoteAndTheDecision() {
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.h(2).start(fixture.h(2).afterReboot());

        assertEquals(CommandResult.OK, fixture.await(answer));
        fixture.awaitHandOver();
        assertEquals(place, fixture.h(2).handedOver.edition().statefile());
    }

    @Test
    void shouldReturnToTheOldDiskIfTheProposerIsRestartedBeforeItsDecision() {
        CompletableFuture<CommandResult> unused = loseAndAsk();
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.h(1).start(fixture.h(1).afterReboot());
        old.fails = false;

        fixture.runUntil(() -> fixture.members.stream().allMatch(member -> member.readable && !hasLeft(member)));
        fixture.members.forEach(
                member -> assertEquals(pool.edition(), member.afterReboot().edition()));
    }

    @Test
    void shouldReturnToTheOldDiskWithoutAProposerThatNeverAnswers() {
        CompletableFuture<CommandResult> unused = loseAndAsk();
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.members.forEach(member -> member.deaf = true);
        fixture.h(1).start(fixture.h(1).afterReboot());
        old.fails = false;

        fixture.runUntil(() -> fixture.h(2).readable && fixture.h(3).readable);
        assertEquals(pool.edition(), fixture.h(2).afterReboot().edition());
    }

    @Test
    void shouldNotUseADiskThatBecomesActiveAfterAHostHasAbandonedIt() throws IOException {
        CompletableFuture<CommandResult> unused = loseAndAsk();
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.members.forEach(member -> member.deaf = true);
        fixture.h(1).start(fixture.h(1).afterReboot());
        fixture.runUntil(() -> !hasLeft(fixture.h(1)));

        StatefileFormat.setPoolState(fixture.disks.get("new"), PoolState.ACTIVE, ChangeFixture.KEYS);
        fixture.run(10);

        assertFalse(fixture.h(2).readable);
        assertEquals(pool.edition(), fixture.h(2).afterReboot().edition());
    }

    @Test
    void shouldFindTheNewDiskFromItsVoteIfItCannotRecordTheDecision() {
        CompletableFuture<CommandResult> answer = loseAndAsk();
        fixture.runUntil(() -> hasLeft(fixture.h(2)));
        fixture.h(2).files.fill(1);

        assertEquals(CommandResult.OK, fixture.await(answer));
        assertTrue(hasLeft(fixture.h(2)));
        assertEquals(place, fixture.h(2).afterReboot().edition().statefile());
    }

    @Test
    void shouldTakeTheRegionsOfAnAgentThatWasRestartedWithoutTheDiskFromItsFiles() throws IOException {
        try (PoolCodec codec = new PoolCodec(pool, 1)) {
            fixture.h(2).files.replace(SavedRegions.MANIFEST, ManifestFile.encode(codec, manifest(1)));
            fixture.h(2).files.replace(SavedRegions.TABLE, TableFile.encode(codec, 7, TABLE));
        }
        old.fails = true;
        fixture.h(2).start(pool);

        assertEquals(CommandResult.OK, fixture.await(loseAndAsk()));
        assertEquals(TABLE, onNewDisk(1, RegionKind.MASTER));
        assertEquals(manifest(1), onNewDisk(1, RegionKind.MANIFEST));
    }

    @Test
    void shouldRefuseADiskThatOneMemberLacks() {
        fixture.h(2).lacks.add("new");
        assertRefusedAndBackOnTheOldDisk(loseAndAsk(), "Host h2 refuses");
    }

    @Test
    void shouldRefuseADiskThatWasInUse() throws IOException {
        StatefileFormat.setPoolState(fixture.disks.get("new"), PoolState.ACTIVE, ChangeFixture.KEYS);
        assertRefusedAndBackOnTheOldDisk(loseAndAsk(), "not freshly formatted");
    }

    @Test
    void shouldRefuseWhileTheStatefileWorks() {
        assertRefusedAndBackOnTheOldDisk(fixture.h(1).ask(pool.withStatefile(place)), "need not be replaced");
    }

    @Test
    void shouldNeedAPersonsWordWhileAHostIsDownThatCouldFormAPoolOnTheOldDisk() {
        fixture.excluded = 0;
        fixture.run(3);
        assertRefusedAndBackOnTheOldDisk(loseAndAsk(), "Host h4 is down without having left");

        old.fails = true;
        fixture.run(2);
        assertEquals(CommandResult.OK, fixture.await(fixture.h(1).replaceForGood(place)));
    }

    @Test
    void shouldNeverEndOnTwoDisksWhenTwoHostsAskAtOnce() throws IOException {
        StatefilePlace other = fixture.newDisk("other", 200);
        CompletableFuture<CommandResult> one = loseAndAsk();
        CompletableFuture<CommandResult> two = fixture.h(3).ask(pool.withStatefile(other));
        fixture.runUntil(() -> one.isDone() && two.isDone());
        fixture.run(10);

        assertFalse(one.join().equals(CommandResult.OK) && two.join().equals(CommandResult.OK));
        assertEquals(
                1,
                fixture.members.stream()
                        .map(member -> member.afterReboot().edition())
                        .distinct()
                        .count());
    }

    @Test
    void shouldNotFormatThePoolsOwnStatefileAsItsReplacement() {
        byte[] before = old.bytes.clone();
        assertThrows(
                LivesetException.class, () -> StatefileMove.prepareReplacement(old, pool, 200, ChangeFixture.KEYS));
        assertArrayEquals(before, old.bytes);
    }
}
