package dev.liveset.io.libvirt.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.files.DomainFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The VM's host, alpha, dies before it has recorded a change of disks. Times are seconds after its last look. */
class MissedSwitchesTest extends TextHosts {
    private final Instant lastLook = Instant.now().minusSeconds(100);

    private Instant at(int seconds) {
        return lastLook.plusSeconds(seconds);
    }

    private void dieWith(String running) throws Exception {
        alpha.runs(running);
        Files.setLastModifiedTime(
                Files.writeString(directory.resolve(".marks/" + VM + ".mirrored"), ""), FileTime.from(lastLook));
    }

    private String copying(String ready, String source) {
        return disk("vda", "old", "<mirror job='copy' ready='" + ready + "'>" + source + "</mirror>");
    }

    private void dieDuringCopy(String ready, int oldWritten, int newWritten) throws Exception {
        image("old", at(oldWritten));
        image("new", at(newWritten));
        start(disk("vda", "old"));
        dieWith(copying(ready, source("new")));
    }

    private void dieOnOverlay(int topWritten, int baseWritten) throws Exception {
        image("base", at(baseWritten));
        overlay("top", "base", true, at(topWritten));
        start(snapshot());
        dieWith(snapshot());
    }

    private void assertDoubt(String image) {
        String doubt = "may have switched the disk vda to " + directory.resolve(image);
        assertTrue(beta.refusal().contains(doubt), beta::refusal);
    }

    @Test
    void shouldRefuseTheSourceOfAReadyCopyUntilTheDefinitionNamesItsTarget() throws Exception {
        dieDuringCopy("yes", 0, 3);
        assertDoubt("new");
        define(disk("vda", "new"));
        assertEquals(List.of("vda=new"), beta.disks());
    }

    @Test
    void shouldRefuseTheSourceOfACopyThatWentOnUnwatched() throws Exception {
        dieDuringCopy("no", 4, 12);
        assertDoubt("new");
    }

    @Test
    void shouldRestartOnTheSourceOfAnUnfinishedCopyOfAnIdleGuest() throws Exception {
        dieDuringCopy("no", -3600, 3);
        assertEquals(List.of("vda=old"), beta.disks());
    }

    @Test
    void shouldRestartOnTheSourceOfAReadyCopyOfAnIdleGuest() throws Exception {
        dieDuringCopy("yes", -3600, -10);
        assertEquals(List.of("vda=old"), beta.disks());
    }

    @Test
    void shouldRestartOnTheSourceThatTheGuestHasWrittenUntilTheEnd() throws Exception {
        dieDuringCopy("yes", 15, 16);
        assertEquals(List.of("vda=old"), beta.disks());
    }

    @Test
    void shouldRestartOnTheSourceOnceTheTargetIsDeletedOrTheOperatorInsists() throws Exception {
        dieDuringCopy("yes", 0, 10);
        Files.delete(directory.resolve("new"));
        assertEquals(List.of("vda=old"), beta.disks());
        image("new", at(10));
        beta.startAnyway(disk("vda", "old"));
        assertEquals(List.of("vda=old"), alpha.disks());
    }

    @Test
    void shouldDoubtACopyToANetworkDiskOnlyOnceItIsReady() throws Exception {
        String target = "<source protocol='rbd' name='vms/db'/>";
        image("old", at(0));
        start(disk("vda", "old"));
        dieWith(copying("no", target));
        assertEquals(List.of("vda=old"), beta.disks());
        dieWith(copying("yes", target));
        assertTrue(beta.refusal().contains("to rbd:///vms/db"), beta::refusal);
    }

    @Test
    void shouldLookOftenOnlyWhileAJobRuns() throws Exception {
        dieDuringCopy("no", 0, 0);
        assertTrue(alpha.keeper.hasJob());
        alpha.runs(snapshot());
        assertFalse(alpha.keeper.hasJob());
        Files.writeString(
                Files.createDirectories(alpha.state.resolve("run/libvirt/qemu")).resolve(".xml"),
                "<blockjobs active='yes'/>");
        alpha.keeper.follow();
        assertTrue(alpha.keeper.hasJob());
    }

    @Test
    void shouldRefuseAnOverlayWhoseBaseHasLaterWritesUntilTheDefinitionNamesThat() throws Exception {
        dieOnOverlay(1, 9);
        assertDoubt("base");
        define(disk("vda", "base"));
        assertEquals(List.of("vda=base"), beta.disks());
    }

    @Test
    void shouldRestartAnIdleGuestWhoseBaseWasWrittenBeforeTheLastLook() throws Exception {
        dieOnOverlay(-3600, -60);
        assertEquals(List.of("vda=top"), beta.disks());
    }

    @Test
    void shouldRestartAfterTheServersClockWasSetBack() throws Exception {
        dieOnOverlay(1, 3600);
        assertEquals(List.of("vda=top"), beta.disks());
    }

    @Test
    void shouldStartAVmWhoseImagesWereCopiedInAnyOrderAfterItHadStopped() throws Exception {
        dieOnOverlay(10, 50);
        new DomainFile(directory).marks().noteEnd(VM);
        assertEquals(List.of("vda=top"), beta.disks());
    }

    private void dieInOwnDirectory() throws Exception {
        for (String name : List.of("vms/db/below", "vms/backup")) {
            Files.createDirectories(directory.resolve(name));
        }
        image("vms/db/disk", at(1));
        start(disk("vda", "vms/db/disk"));
        dieWith(disk("vda", "vms/db/disk"));
    }

    private void overlayOnOwnDisk(String name, int written) throws IOException {
        overlay(name, directory.resolve("vms/db/disk").toString(), true, at(written));
    }

    @Test
    void shouldFindAnOverlayInADirectoryNearby() throws Exception {
        dieInOwnDirectory();
        for (String name : List.of("vms/night", "vms/backup/night", "vms/db/below/night")) {
            assertEquals(List.of("vda=vms/db/disk"), beta.disks());
            overlayOnOwnDisk(name, 9);
            assertTrue(beta.refusal().contains(name + " holds later writes"), beta::refusal);
            Files.delete(directory.resolve(name));
        }
    }

    @Test
    void shouldIgnoreTheOverlayOfAnEarlierBackupNearby() throws Exception {
        dieInOwnDirectory();
        overlayOnOwnDisk("vms/backup/night", -3600);
        assertEquals(List.of("vda=vms/db/disk"), beta.disks());
    }
}
