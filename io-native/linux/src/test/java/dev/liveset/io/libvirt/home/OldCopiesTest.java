package dev.liveset.io.libvirt.home;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.files.DataVerdict;
import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.files.StampCounts;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The share {@code images} is copied, and templates differ. The VM runs on alpha, and beta would start it. */
@Timeout(60)
class OldCopiesTest extends TextHosts {
    private static final List<String> SOUND = List.of("vda=images/db");
    private static final String OLD_COPY = "a copy that was made while the VM ran";

    private Path images;
    private Path mark;

    @BeforeEach
    void createShare() throws IOException {
        images = Files.createDirectory(directory.resolve("images"));
        mark = directory.resolve(".marks/" + VM + ".counts");
        image("images/db", Instant.now());
    }

    private void run() throws Exception {
        start(disk("vda", "images/db"));
        alpha.keeper.counter().countIfWritten();
    }

    private void guestWrites() throws IOException {
        Files.write(images.resolve("db"), new byte[1], APPEND);
        alpha.keeper.counter().countIfWritten();
    }

    private void copyShare(CopyOption... options) throws IOException {
        try (Stream<Path> all = Files.walk(images)) {
            for (Path file : all.toList()) {
                Files.copy(file, directory.resolve("other").resolve(images.relativize(file)), options);
            }
        }
    }

    /** The images keep their inode numbers, as in a snapshot by the storage. */
    private void snapshotShare() throws IOException {
        copyShare();
        Files.delete(directory.resolve("other/db"));
        Files.createLink(directory.resolve("other/db"), images.resolve("db"));
    }

    private void stop() {
        alpha.devices = null;
        alpha.keeper.counter().finish();
    }

    private static void deleteHiddenFiles(Path share) throws IOException {
        try (Stream<Path> all = Files.walk(share)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                if (share.relativize(file).toString().startsWith(".")) {
                    Files.delete(file);
                }
            }
        }
    }

    private void swapMounts() throws IOException {
        Path aside = Files.move(images, directory.resolve("aside"));
        Files.move(directory.resolve("other"), images);
        Files.move(aside, directory.resolve("other"));
    }

    private Path countFile() throws IOException {
        try (Stream<Path> all = Files.walk(images)) {
            return all.filter(file -> file.toString().endsWith(".count"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private DataVerdict verdictOnBeta() throws IOException {
        DomainFile files = new DomainFile(directory);
        return new DataVerdict(
                VM, files, beta.firmware(), new LibvirtPaths(beta.state, "qemu:///system"), files.parse(VM));
    }

    /** Shows alpha a QEMU that has this file open. */
    private void holdOpen(Path file) throws IOException {
        Files.writeString(
                Files.createDirectories(alpha.state.resolve("run/libvirt/qemu")).resolve(".pid"), "9");
        Files.createSymbolicLink(
                Files.createDirectories(alpha.state.resolve("proc/9/fd")).resolve("5"), file);
    }

    @Test
    void shouldRefuseASnapshotThatLacksAWriteOfTheSameRun() throws Exception {
        run();
        snapshotShare();
        guestWrites();
        assertEquals(SOUND, beta.disks());
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    @Test
    void shouldRefuseASnapshotThatLacksOnlyTheWritesSinceTheLastCount() throws Exception {
        Instant taken = Instant.now().minusSeconds(60);
        image("images/db", taken);
        run();
        snapshotShare();
        Files.write(images.resolve("db"), new byte[1], APPEND);
        stop();
        swapMounts();
        image("images/db", taken);
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    /** Counts are frequent only for a busy guest, so a wrong answer would leave more writes uncounted. */
    @Test
    void shouldCallAGuestBusyOnlyWhileItWrites() throws Exception {
        run();
        alpha.keeper.counter().countIfWritten();
        assertFalse(alpha.keeper.counter().isBusy());
        guestWrites();
        assertTrue(alpha.keeper.counter().isBusy());
    }

    /** The shared files are as a copy of them would be, because nothing was counted after it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseACopyOfAnyAgeThatWasMadeDuringTheRun(boolean isCounted) throws Exception {
        start(disk("vda", "images/db"));
        if (isCounted) {
            guestWrites();
        }
        copyShare(COPY_ATTRIBUTES);
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
        assertTrue(verdictOnBeta().barsMigration());
        swapMounts();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldRefuseACopyThatHasReadTheImageBeforeTheStopAndTheStampsAfterIt() throws Exception {
        image("images/db", Instant.now().minusSeconds(60));
        run();
        Path early = Files.copy(images.resolve("db"), directory.resolve("early"), COPY_ATTRIBUTES);
        guestWrites();
        stop();
        copyShare(COPY_ATTRIBUTES);
        Files.move(early, directory.resolve("other/db"), REPLACE_EXISTING);
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    @Test
    void shouldRefuseACopyOfADirectoryThatTakesNoStamp() throws Exception {
        Files.writeString(images.resolve(".liveset"), "in the way");
        image("images/db", Instant.now().minusSeconds(60));
        run();
        copyShare(COPY_ATTRIBUTES);
        guestWrites();
        assertEquals(SOUND, beta.disks());
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);

        swapMounts();
        stop();
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
        Files.copy(directory.resolve("other/db"), images.resolve("db"), REPLACE_EXISTING, COPY_ATTRIBUTES);
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldAcceptACopyWithoutHiddenFilesUntilTheVmHasRunAgain() throws Exception {
        run();
        stop();
        copyShare(COPY_ATTRIBUTES);
        deleteHiddenFiles(directory.resolve("other"));
        swapMounts();
        assertEquals(SOUND, beta.disks());

        swapMounts();
        beta.start(disk("vda", "images/db"));
        swapMounts();
        assertTrue(alpha.refusal().contains("does not see the disks"), alpha::refusal);
    }

    @Test
    void shouldAcceptACopyFromTheRunOnceItsImagesWereCopiedAgainAfterTheStop() throws Exception {
        run();
        copyShare(COPY_ATTRIBUTES);
        guestWrites();
        stop();
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);

        Files.copy(directory.resolve("other/db"), images.resolve("db"), REPLACE_EXISTING, COPY_ATTRIBUTES);
        assertEquals(SOUND, beta.disks());
        beta.start(disk("vda", "images/db"));
        beta.keeper.counter().countIfWritten();
        assertEquals(SOUND, alpha.disks());
    }

    @Test
    void shouldRefuseAnOldCopyWithoutHiddenFiles() throws Exception {
        run();
        copyShare(COPY_ATTRIBUTES);
        deleteHiddenFiles(directory.resolve("other"));
        guestWrites();
        stop();
        swapMounts();
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);
    }

    @Test
    void shouldIgnoreTheEndThatTheSourceOfAMigrationNotes() throws Exception {
        run();
        beta.run = alpha.run;
        beta.runs(disk("vda", "images/db"));
        stop();
        copyShare(COPY_ATTRIBUTES);
        swapMounts();
        assertTrue(alpha.refusal().contains(OLD_COPY), alpha::refusal);
    }

    @Test
    void shouldAcceptAnImageThatWasConvertedAfterTheStop() throws Exception {
        run();
        stop();
        image("converted", Instant.now());
        Files.move(directory.resolve("converted"), images.resolve("db"), REPLACE_EXISTING);
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldAcceptAnyFileUnderTheRecordOfAnEarlierRelease() throws Exception {
        run();
        Files.writeString(record, Files.readString(record).replaceAll(".*image:.*\n", ""));
        copyShare();
        swapMounts();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldVoidASnapshotOverTheRunningVmOnceItsGuestHasWritten() throws Exception {
        run();
        snapshotShare();
        swapMounts();
        // The original is on another device, for which another file stands in.
        Files.delete(directory.resolve("other/db"));
        Path original = Files.copy(images.resolve("db"), directory.resolve("other/db"), COPY_ATTRIBUTES);
        holdOpen(original);
        assertThrows(IOException.class, alpha.keeper.counter()::countForMigration);
        image("images/db", Instant.now().minusSeconds(60));
        image("other/db", Instant.now());

        alpha.keeper.counter().countIfWritten();
        image("images/db", Instant.now().minusSeconds(30)); // Another mount of the same storage catches up like this.
        alpha.keeper.counter().countIfWritten();
        assertEquals(SOUND, beta.disks());
        alpha.keeper.counter().countIfWritten();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    @Test
    void shouldSendACountThatLaterHostsNeverFallBelow() throws Exception {
        run();
        guestWrites();
        assertEquals(countFile().getFileName() + "=3", alpha.keeper.counter().countForMigration());
        beta.run = alpha.run;
        beta.runs(disk("vda", "images/db"));
        assertEquals(countFile().getFileName() + "=4", beta.keeper.counter().countForMigration());
    }

    @Test
    void shouldRefuseACopyWithLaterTimesFromBeforeTheFirstCount() throws Exception {
        start(disk("vda", "images/db"));
        copyShare();
        guestWrites();
        swapMounts();
        image("images/db", Instant.now().plusSeconds(3600));
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    @Test
    void shouldTakeTheCopyForTheLatestAfterAStartAnyway() throws Exception {
        run();
        copyShare();
        guestWrites();
        swapMounts();
        beta.startAnyway(disk("vda", "images/db"));
        assertEquals(SOUND, alpha.disks());
        swapMounts();
        assertTrue(alpha.refusal().contains("does not see the disks"), alpha::refusal);
    }

    @Test
    void shouldWriteNothingForAnIdleGuestUntilItMigrates() throws Exception {
        run();
        snapshotShare();
        String noted = Files.readString(mark);
        alpha.keeper.counter().countIfWritten();
        assertEquals(noted, Files.readString(mark));
        assertEquals(SOUND, beta.disks());

        alpha.keeper.counter().countForMigration();
        swapMounts();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
    }

    @Test
    void shouldAcceptAShareThatWasMovedAfterTheStop() throws Exception {
        run();
        guestWrites();
        stop();
        copyShare();
        swapMounts();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldNotDoubtAnImageWhoseTimeAPowerCutOrASteppedClockHasSetBack() throws Exception {
        run();
        guestWrites();
        image("images/db", Instant.now().minusSeconds(86_400));
        assertEquals(SOUND, beta.disks());
        alpha.keeper.counter().countIfWritten();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldNotDoubtAfterTheMarkWasLostOrDamaged() throws Exception {
        run();
        String former = Files.readString(mark);
        guestWrites();
        for (String text : List.of(former, "", "\0\0\0", "a b c\n")) {
            Files.writeString(mark, text);
            assertEquals(SOUND, beta.disks());
        }
    }

    @Test
    void shouldNoteNoCountThatTheShareDidNotTake() throws Exception {
        run();
        String noted = Files.readString(mark);
        Path count = countFile();
        Files.delete(count);
        Path obstacle = Files.createDirectories(count.resolve("obstacle"));
        guestWrites();
        assertEquals(noted, Files.readString(mark));

        Files.delete(obstacle);
        Files.delete(count);
        alpha.keeper.counter().countIfWritten();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldPutBackTheDeletedCountOfAnIdleGuest() throws Exception {
        run();
        holdOpen(images.resolve("db"));
        Files.delete(countFile());
        alpha.keeper.counter().countIfWritten();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldIgnoreTheCountsOnceAHostThatDoesNotCountHasStampedTheDisks() throws Exception {
        run();
        Files.delete(countFile());
        beta.run = alpha.run;
        beta.runs(disk("vda", "images/db"));
        assertEquals(SOUND, alpha.disks());
    }

    @Test
    void shouldNotCountAfterTheVmHasGoneOnElsewhere() throws Exception {
        run();
        beta.run = alpha.run;
        beta.runs(disk("vda", "images/db"));
        beta.keeper.counter().countIfWritten();
        String counted = Files.readString(countFile());
        guestWrites();
        assertEquals(counted, Files.readString(countFile()));
        assertEquals(SOUND, alpha.disks());
    }

    @Test
    void shouldNeitherCountNorStampACopyThatWasMountedOverTheRunningVm() throws Exception {
        run();
        copyShare();
        guestWrites();
        swapMounts();
        holdOpen(directory.resolve("other/db"));
        alpha.keeper.counter().countIfWritten();
        alpha.restartAgent();
        alpha.keeper.follow();
        assertThrows(IOException.class, alpha.keeper.counter()::countForMigration);
        stop();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
        swapMounts();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldNotCountACopyThatWasMountedJustBeforeTheStop() throws Exception {
        run();
        copyShare();
        swapMounts();
        stop();
        assertTrue(beta.refusal().contains(OLD_COPY), beta::refusal);
        swapMounts();
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldReadTheMarkOfARunningVmOnlyAfterANewMount() throws Exception {
        run();
        snapshotShare();
        StampCounts counts = new StampCounts();
        assertTrue(verdictOnBeta().withCounts(counts).isSound());
        guestWrites();
        String noted = Files.readString(mark);
        Files.writeString(mark, noted.replace(" 0", " 9"));
        assertTrue(verdictOnBeta().withCounts(counts).isSound());
        Files.writeString(mark, noted);

        swapMounts();
        assertTrue(verdictOnBeta().withCounts(counts).barsMigration());
        assertTrue(verdictOnBeta().withCounts(counts).barsMigration());
        swapMounts();
        assertTrue(verdictOnBeta().withCounts(counts).isSound());
    }

    private String overTemplate(String more) {
        return disk(
                "vda", "images/db", "<backingStore type='file'>" + source("templates/os") + "</backingStore>" + more);
    }

    private void download(String content) throws IOException {
        Path templates = Files.createDirectories(directory.resolve("templates"));
        Path draft = Files.writeString(templates.resolve("draft"), content);
        Files.deleteIfExists(templates.resolve("os"));
        Files.move(draft, templates.resolve("os"));
    }

    private void awaitDigest(Host host) throws Exception {
        while (!Files.readString(record).contains("template:")
                && !Thread.currentThread().isInterrupted()) {
            host.keeper.follow();
        }
    }

    private void runOverTemplate() throws Exception {
        download("monday");
        start(overTemplate(""));
        awaitDigest(alpha);
    }

    @Test
    void shouldStartAnOverlayOnlyOnTheContentOfItsTemplate() throws Exception {
        runOverTemplate();
        for (String other : List.of("friday", "a longer one")) {
            download(other);
            alpha.restartAgent();
            alpha.keeper.follow();
            assertTrue(beta.refusal().contains("/templates/os has other content"), beta::refusal);
            assertTrue(verdictOnBeta().barsMigration());
        }
        download("monday");
        assertEquals(SOUND, beta.disks());
    }

    /** Returns the VM's disk on these backing files, from the top down. */
    private String over(String... backingFiles) {
        String chain = "";
        for (int layer = backingFiles.length - 1; layer >= 0; layer--) {
            chain = "<backingStore type='file'>" + source(backingFiles[layer]) + chain + "</backingStore>";
        }
        return disk("vda", "images/db", chain);
    }

    private void runOverTemplateBeside(String... backingFiles) throws Exception {
        for (String file : backingFiles) {
            Files.writeString(directory.resolve(file), "monday");
        }
        start(over(backingFiles));
        awaitDigest(alpha);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseATemplateThatWasReplacedBesideItsOverlay(boolean isStopped) throws Exception {
        runOverTemplateBeside("images/os");
        if (isStopped) {
            stop();
        }
        Files.writeString(images.resolve("os"), "a newer one");
        assertTrue(beta.refusal().contains("/images/os has other content"), beta::refusal);

        Files.writeString(images.resolve("os"), "monday");
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldNotDoubtABaseIntoWhichASnapshotOfTheStoppedVmWasMerged() throws Exception {
        runOverTemplateBeside("images/snapshot", "images/base");
        stop();
        Files.writeString(images.resolve("base"), "with the snapshot");
        Files.delete(images.resolve("snapshot"));
        define(over("images/base"));
        assertTrue(verdictOnBeta().isSound(), verdictOnBeta().details());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotDoubtTheBaseOfASnapshotToWhichQemuHasWritten(boolean isLaterRun) throws Exception {
        image("images/base", Instant.now());
        start(disk("vda", "images/base"));
        alpha.runs(over("images/base"));
        if (isLaterRun) {
            stop();
            alpha.start(over("images/base"));
        }
        Files.writeString(images.resolve("base"), "without the bitmap of a checkpoint");
        alpha.keeper.follow();
        assertTrue(verdictOnBeta().isSound(), verdictOnBeta().details());
    }

    @Test
    void shouldTakeAnotherTemplateForTheRightOneAfterAStartAnyway() throws Exception {
        runOverTemplate();
        download("friday");
        beta.startAnyway(overTemplate(""));
        awaitDigest(beta);
        assertEquals(SOUND, alpha.disks());
        download("monday");
        assertFalse(verdictOnBeta().isSound());
    }

    @Test
    void shouldNotDoubtATemplateIntoWhichTheVmIsCommitting() throws Exception {
        runOverTemplate();
        alpha.runs(overTemplate("<mirror job='active-commit'>" + source("templates/os") + "</mirror>"));
        download("half merged");
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldNotDoubtATemplateDuringACommitThatOnlyTheStatusFileShows() throws Exception {
        runOverTemplate();
        Path status =
                Files.createDirectories(alpha.state.resolve("run/libvirt/qemu")).resolve(".xml");
        Files.writeString(status, "<domstatus><blockjobs active='yes'/></domstatus>");
        alpha.keeper.follow();
        download("half merged");
        assertEquals(SOUND, beta.disks());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcceptASharedTemplateAfterAnOfflineCommitThatHasEmptiedTheOverlay(boolean isEmptied) throws Exception {
        Files.write(images.resolve("db"), new byte[4096]);
        runOverTemplate();
        stop();
        download("merged");
        overlay("images/db", "../templates/os", !isEmptied, Instant.now());
        assertEquals(isEmptied, verdictOnBeta().isSound());
    }

    @Test
    void shouldNotDoubtATemplateThatTheDefinitionNoLongerUses() throws Exception {
        runOverTemplate();
        download("friday");
        define(disk("vda", "images/db"));
        assertEquals(SOUND, beta.disks());
    }

    @Test
    void shouldAcceptAnyTemplateUnderTheRecordOfAnEarlierRelease() throws Exception {
        runOverTemplate();
        Files.writeString(record, Files.readString(record).replaceAll(".*template:.*\n", ""));
        download("friday");
        assertEquals(SOUND, beta.disks());
    }
}
