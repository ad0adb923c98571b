package dev.liveset.io.libvirt.home;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.HomeRecord;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.io.libvirt.files.LocalCopies;
import dev.liveset.io.libvirt.files.Stamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefinitionKeeperTest extends TextHosts {
    private static final String TPM = "<tpm><backend type='emulator' persistent_state='yes'/></tpm>";

    @Test
    void shouldFollowASnapshotAndItsCommitAndChangeNothingElse() throws Exception {
        start(disk("vda", "base"));
        String original = Files.readString(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        alpha.runs(snapshot());
        assertEquals(List.of("vda=top"), beta.disks());
        alpha.runs(disk("vda", "base"));
        assertEquals(original, Files.readString(file));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(record)));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldKeepEditsThatWaitForTheNextStartAcrossAnAgentRestart() throws Exception {
        start(disk("vda", "base") + disk("vdb", "old") + disk("vdc", "unwanted"));
        define(disk("sda", "base", "<serial>new</serial>") + disk("vdb", "restored") + disk("vdd", "added"));
        alpha.restartAgent();
        alpha.runs(snapshot() + disk("vdb", "old-top") + disk("vdc", "unwanted"));
        assertEquals(List.of("sda=top", "vdb=restored", "vdd=added"), beta.disks());
        assertTrue(Files.readString(file).contains("<serial>new</serial>"));
    }

    @Test
    void shouldFollowPluggedAndUnpluggedDisksWithoutWhatHoldsForOneRun() throws Exception {
        start(disk("vda", "base") + disk("vdb", "data"));
        alpha.runs(disk("vda", "base")
                + "<disk type='network'><driver iothread='1'/><source protocol='rbd' name='p/i' index='4'>"
                + "<auth username='u'><secret type='ceph' usage='key'/></auth></source><mirror type='file'/>"
                + "<target dev='sdb' bus='scsi'/><alias name='scsi1-0-0-1'/><address type='drive' controller='1'/></disk>"
                + "<controller type='scsi' index='1' model='virtio-scsi'><address type='pci' slot='9'/></controller>");
        assertEquals(List.of("vda=base", "sdb=rbd:///p/i"), beta.disks());
        String stored = Files.readString(file);
        assertTrue(stored.contains("usage='key'") && stored.contains("model='virtio-scsi'"), stored);
        for (String ofTheRun : List.of("index='4'", "mirror", "alias", "pci", "iothread", "liveset")) {
            assertFalse(stored.contains(ofTheRun), stored);
        }
    }

    @Test
    void shouldKeepBothDisksWhenAnEditAndAPlugTakeTheSameTarget() throws Exception {
        start(disk("vda", "base"));
        define(disk("vda", "base") + disk("vdb", "planned"));
        alpha.runs(disk("vda", "base") + disk("vdb", "plugged"));
        assertEquals(List.of("vda=base", "vdc=planned", "vdb=plugged"), beta.disks());
    }

    @Test
    void shouldStoreNeitherATransientOverlayNorAnOptionalDiskThatThisHostLacks() throws Exception {
        define(disk("vda", "base", "<transient/>") + disk("vdb", "optional"));
        String original = Files.readString(file);
        alpha.start(disk("vda", "base.TRANSIENT-db", "<transient/>"));
        alpha.runs(disk("vda", "other.TRANSIENT-db", "<transient/>"));
        assertEquals(original, Files.readString(file));
    }

    @Test
    void shouldFollowMediaButLetNoneBlockAStart() throws Exception {
        String drive = "<disk type='file' device='cdrom'>%<target dev='hdc'/></disk>";
        start(drive.replace("%", source("installer")));
        alpha.runs(drive.replace("%", ""));
        assertEquals(List.of("hdc="), beta.disks());
        alpha.runs(drive.replace("%", source("tools")));
        assertTrue(Files.readString(file).contains("tools' startupPolicy='optional'"));
        define(drive.replace("%", source("installer")));
        alpha.keeper.follow();
        assertEquals(List.of("hdc=installer"), beta.disks(), "an operator may go back to a medium");
    }

    @Test
    void shouldFollowAShorterBackingChain() throws Exception {
        start(snapshot());
        alpha.runs(disk("vda", "top", "<backingStore/>"));
        assertFalse(Files.readString(file).contains(source("base")));
    }

    @Test
    void shouldCorrectAnOutdatedCopyWhileTheVmRunsAndRefuseItAfterwards() throws Exception {
        start(disk("vda", "base"));
        image("top", Instant.now());
        alpha.runs(snapshot());
        define("<memory>2</memory>", disk("vda", "base"));
        alpha.keeper.follow();
        assertEquals(List.of("vda=top"), beta.disks());
        assertTrue(Files.readString(file).contains("<memory>2</memory>"));

        define(disk("vda", "base"));
        assertTrue(beta.refusal().contains("has written to " + directory.resolve("top")), beta::refusal);
        Files.delete(directory.resolve("top")); // Committed while the VM was down.
        assertEquals(List.of("vda=base"), beta.disks());
    }

    @Test
    void shouldCompleteTheDefinitionOfAHostThatDiedAfterWritingTheRecord() throws Exception {
        start(disk("vda", "base") + disk("vdb", "data"));
        String original = Files.readString(file);
        Files.writeString(file, "<domain>half an edit");
        alpha.runs(snapshot() + disk("vdc", "plugged"));
        assertTrue(alpha.keeper.isBehind());
        assertEquals("<domain>half an edit", Files.readString(file));
        assertTrue(warnings.get(0).contains("cannot be mirrored"), warnings::toString);
        Files.writeString(file, original);
        assertEquals(List.of("vda=top", "vdc=plugged"), beta.disks());
    }

    @Test
    void shouldLetNoSecondCopyChangeAFile() throws Exception {
        start(disk("vda", "base"));
        alpha.runs(snapshot());
        String before = Files.readString(file) + Files.readString(record);
        beta.runs(disk("vda", "base") + disk("vdb", "other"));
        nowNanos += DefinitionKeeper.ADOPTION_NANOS - 1;
        beta.keeper.follow();
        assertEquals(before, Files.readString(file) + Files.readString(record));
    }

    @Test
    void shouldGoOnAtOnceOnTheHostThatTheVmMovedTo() throws Exception {
        start(disk("vda", "base"));
        beta.run = alpha.run;
        beta.runs(disk("vda", "copy"));
        assertEquals(List.of("vda=copy"), alpha.disks());
    }

    @Test
    void shouldAdoptADomainThatAnotherProgramStartedAndKeepTheFormerText() throws Exception {
        start(disk("vda", "base"));
        String original = Files.readString(file);
        beta.runs(disk("vda", "copy"));
        nowNanos += DefinitionKeeper.ADOPTION_NANOS;
        beta.keeper.follow();
        assertEquals(List.of("vda=copy"), alpha.disks());
        assertEquals(original, Files.readString(directory.resolve(VM + ".replaced")));
    }

    @Test
    void shouldFollowASnapshotFromBeforeAnUpgradeAtOnce() throws Exception {
        define(disk("vda", "base") + disk("vdb", "planned"));
        alpha.runs(snapshot());
        assertEquals(List.of("vda=top", "vdb=planned"), beta.disks());
    }

    @Test
    void shouldRefuseAStartBelowAnOverlayThatNoHostHasRecorded() throws Exception {
        Instant then = Instant.now().minusSeconds(100);
        image("base", then);
        define(disk("vda", "base"));
        overlay("middle", "base", false, then.plusSeconds(1));
        assertEquals(List.of("vda=base"), beta.disks(), "an empty overlay holds nothing to lose");
        overlay("top", directory.resolve("middle").toString(), true, then.plusSeconds(2));
        assertTrue(beta.refusal().contains("/top holds later writes"), beta::refusal);
        image("base", then.plusSeconds(3));
        assertEquals(List.of("vda=base"), beta.disks(), "the VM has gone on with the base image");
    }

    @Test
    void shouldSuspectOnlyAnOverlayThatWasWrittenAfterTheMirrorsLastLook() throws Exception {
        image("base", Instant.now().minusSeconds(100));
        start(disk("vda", "base"));
        overlay("try", "base", true, Instant.now().minusSeconds(50));
        overlay("base.TRANSIENT-try", "base", true, Instant.now().plusSeconds(50));
        assertTrue(beta.refusal().contains("/try holds later writes"), beta::refusal);

        nowNanos += DefinitionKeeper.MARK_NANOS;
        alpha.keeper.follow();
        assertEquals(List.of("vda=base"), beta.disks());

        overlay("missed", "base", true, Instant.now());
        assertTrue(beta.refusal().contains("/missed holds later writes"), beta::refusal);
    }

    @Test
    void shouldRefuseAnotherCopyOfTheDisksEvenIfTheRunningHostSeesItToo() throws Exception {
        Path images = Files.createDirectory(directory.resolve("images"));
        start(disk("vda", "images/db"));
        Path mounted = Files.move(images, directory.resolve("unmounted"));
        Files.createDirectory(images);
        alpha.restartAgent();
        alpha.keeper.follow();
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);

        Files.move(mounted, images, StandardCopyOption.REPLACE_EXISTING);
        assertEquals(List.of("vda=images/db"), beta.disks());
    }

    @Test
    void shouldRefuseAVolumeOnOtherStorageEvenAfterItsPoolWasRemoved() throws Exception {
        Path running = runPool(alpha);
        start("<disk type='volume'><source pool='vms' volume='db'/><target dev='vda'/></disk>");
        Files.delete(running);
        alpha.restartAgent();
        alpha.keeper.follow();

        Files.writeString(
                Files.createDirectories(beta.state.resolve("etc/libvirt/storage"))
                        .resolve("vms.xml"),
                "<pool type='netfs'><target><path>" + directory + "</path></target></pool>");
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);
        runPool(beta);
        assertEquals(List.of("vda=vms/db"), beta.disks());
    }

    private Path runPool(Host host) throws IOException {
        return Files.writeString(
                Files.createDirectories(host.state.resolve("run/libvirt/storage"))
                        .resolve("vms.xml"),
                "<!-- generated -->\n<poolstate><pool type='dir'><target><path>"
                        + Files.createDirectories(directory.resolve("images")) + "</path></target></pool></poolstate>");
    }

    @Test
    void shouldRefuseAnotherCopyOfTheBaseAfterASnapshotIntoAnotherDirectory() throws Exception {
        Path images = Files.createDirectory(directory.resolve("images"));
        start(disk("vda", "images/db"));
        alpha.runs(disk("vda", "top", "<backingStore type='file'>" + source("images/db") + "</backingStore>"));
        assertEquals(List.of("vda=top"), beta.disks());

        Files.move(images, directory.resolve("unmounted"));
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);
        overlay("top", "images/db", true, Instant.now());
        define(disk("vda", "top"));
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);
    }

    @Test
    void shouldAcceptAnotherCopyOfATemplateThatTheVmHasNeverWritten() throws Exception {
        Path templates = Files.createDirectory(directory.resolve("templates"));
        start(disk("vda", "top", "<backingStore type='file'>" + source("templates/os") + "</backingStore>"));
        Files.move(templates, directory.resolve("of-alpha"));

        assertEquals(List.of("vda=top"), beta.disks());
    }

    @Test
    void shouldJudgeALinkByWhereItLeads() throws Exception {
        Path images = Files.createDirectory(directory.resolve("images"));
        Path links = Files.createDirectory(directory.resolve("links"));
        Files.createSymbolicLink(links.resolve("db"), images.resolve("db"));
        start(disk("vda", "links/db"));

        Files.move(links, directory.resolve("of-alpha"));
        Files.createSymbolicLink(Files.createDirectory(links).resolve("db"), Path.of("../images/db"));
        assertEquals(List.of("vda=links/db"), beta.disks());
        Files.move(images, directory.resolve("unmounted"));
        assertTrue(beta.refusal().contains("does not see the disks"), beta::refusal);
    }

    @Test
    void shouldNotTakeTheScratchFileOfABackupForANewerDisk() throws Exception {
        image("base", Instant.now());
        start(disk("vda", "base"));
        overlay("scratch", "base", true, Instant.now().plusSeconds(60));
        assertTrue(beta.refusal().contains("holds later writes"), beta::refusal);
        alpha.backup = List.of(directory.resolve("scratch").toString());
        alpha.runs(disk("vda", "base"));

        beta.start(disk("vda", "base"));

        assertEquals(List.of("vda=base"), alpha.disks()); // The crash has left the file behind.
    }

    @Test
    void shouldKeepAChangeLocallyWhileTheStorageHangs() throws Exception {
        start(disk("vda", "old"));
        assertFalse(alpha.keeper.compareWithoutStorage());
        alpha.devices = disk("vda", "new");
        assertTrue(alpha.keeper.compareWithoutStorage());
        assertEquals(List.of("vda=old"), beta.disks());

        DefinitionKeeper.storeLate(
                VM,
                new DomainFile(directory),
                new LocalCopies(alpha.state).run(VM).orElseThrow());

        assertEquals(List.of("vda=new"), beta.disks());
    }

    @Test
    void shouldFindUefiVariablesInAVarstore() throws Exception {
        define("<os firmware='efi'><varstore path='" + alpha.state + "/qemu/nvram/db.json'/></os>", "");
        assertTrue(alpha.advice().contains("<varstore path="), alpha::refusal);
        define("<os firmware='efi'><varstore path='" + directory + "/db.json'/></os>", "");
        assertEquals(List.of(), alpha.disks());
    }

    @Test
    void shouldTellACommittedOverlayFromANewOneOfTheSameName() throws Exception {
        Instant then = Instant.now().minusSeconds(100);
        image("base", then);
        start(disk("vda", "base"));
        overlay("top", "base", true, then.plusSeconds(1));
        alpha.runs(snapshot());
        alpha.runs(disk("vda", "base"));
        beta.start(disk("vda", "base"));
        assertEquals(List.of("vda=base"), alpha.disks());
        overlay("top", "base", true, then.plusSeconds(200));
        assertTrue(alpha.refusal().contains("holds later writes"), alpha::refusal);
    }

    @Test
    void shouldRefuseADamagedRecordAtAStartAndRenewItWhileTheVmRuns() throws Exception {
        start(disk("vda", "base"));
        Files.writeString(record, "<liveset-run");
        assertTrue(beta.refusal().contains("is not well-formed XML"), beta::refusal);
        alpha.keeper.follow();
        assertEquals(List.of("vda=base"), beta.disks());
    }

    @Test
    void shouldRefuseATpmWhoseStateWouldBeDeletedOrLeftBehind() throws Exception {
        define("<tpm><backend type='emulator'/></tpm>");
        assertTrue(alpha.advice().contains("Add persistent_state='yes'"), alpha::refusal);
        define("<tpm><backend type='passthrough'/></tpm>");
        assertTrue(alpha.refusal().contains("the TPM of its host"), alpha::refusal);
    }

    @Test
    void shouldRefuseAHostThatSeesAnotherCopyOfTheTpmState() throws Exception {
        Path state = Files.createDirectories(directory.resolve("shared/" + VM));
        String tpm = TPM.replace("'/>", "'><source type='dir' path='" + state + "'/></backend>");
        Files.createFile(state.resolve("key"));
        start(tpm);
        assertEquals(List.of(), beta.disks());
        Files.move(state, directory.resolve("on-alpha"));
        Files.createDirectory(state);
        assertTrue(beta.refusal().startsWith("it would get a blank TPM"), beta::refusal);
        Files.createFile(state.resolve("key"));
        assertTrue(beta.refusal().contains("does not see the TPM state"), beta::refusal);
    }

    @Test
    void shouldRefuseVariablesThatWereCopiedWithTheirStampBeforeTheLastRun() throws Exception {
        Path variables = Files.createFile(directory.resolve("db.fd"));
        Path stamp = directory.resolve("db.fd.stamp");
        alpha.os = beta.os = "<os><nvram>" + variables + "</nvram></os>";
        define(alpha.os, "");
        alpha.start("");
        String copied = Files.readString(stamp);
        String firstRecord = Files.readString(record);
        beta.start("");
        String secondRecord = Files.readString(record);

        Files.writeString(record, firstRecord);
        assertEquals(List.of(), alpha.disks(), "a host may die before it has recorded its stamp");
        Files.writeString(record, secondRecord);
        Files.writeString(stamp, copied);
        Files.writeString(directory.resolve(".liveset/db.fd.stamp"), copied);
        assertTrue(alpha.refusal().contains("does not see the UEFI variables"), alpha::refusal);
    }

    @Test
    void shouldRefuseUefiVariablesInLibvirtsOwnDirectory() throws Exception {
        for (String os : List.of(
                "<os firmware='efi'/>",
                "<os><loader readonly='yes' type='pflash'>/code.fd</loader></os>",
                "<os firmware='efi'><nvram template='/vars.fd'/></os>",
                "<os><nvram>" + alpha.state + "/qemu/nvram/db_VARS.fd</nvram></os>")) {
            define(os, "");
            assertTrue(alpha.advice().contains(".vars</nvram> into <os>"), os);
        }
        for (String os : List.of(
                "<os firmware='efi'><loader stateless='yes'/></os>",
                "<os firmware='efi'><nvram>" + directory + "/db.fd</nvram></os>",
                "<os firmware='efi'><nvram type='network'><source protocol='iscsi' name='x/1'/></nvram></os>")) {
            define(os, "");
            assertEquals(List.of(), alpha.disks());
        }
    }

    @Test
    void shouldWarnOfARunningVmThatWouldNotBeStartedAgain() throws Exception {
        define("<tpm><backend type='emulator'/></tpm>");
        alpha.runs("<tpm><backend type='emulator'/></tpm>");
        alpha.keeper.follow();
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("persistent_state"), warnings::toString);
    }

    @Test
    void shouldTakeAnAcceptedCopyForTheLatestAndTheOriginalForOutdated() throws Exception {
        Path images = Files.createDirectory(directory.resolve("images"));
        start(disk("vda", "images/db"));
        Path original = Files.move(images, directory.resolve("original"));
        Files.createDirectory(images);

        beta.startAnyway(disk("vda", "images/db"));

        assertEquals(List.of("vda=images/db"), alpha.disks());
        Files.move(images, directory.resolve("restored"));
        Files.move(original, images);
        assertTrue(alpha.refusal().contains("does not see the disks"), alpha::refusal);
    }

    @Test
    void shouldKeepTheStampWhereTheLastReleaseReadsAndWritesIt() throws Exception {
        start(disk("vda", "db"));
        Path released = directory.resolve(".liveset-" + HomeRecord.digest(VM + directory.toString()));
        String stamp = Files.readAllLines(released).get(0);
        assertTrue(Files.readString(record).contains("stamp='" + stamp + "'"));

        // A host of 0.5.0 runs the VM.
        Files.writeString(released, "newer\n" + stamp + "\n");
        Files.writeString(record, Files.readString(record).replace(stamp, "newer"));
        assertEquals(List.of("vda=db"), beta.disks());

        DomainFile files = new DomainFile(directory);
        Stamps stamps = new Stamps(beta.firmware(), new LibvirtPaths(beta.state, "qemu:///system"), files.parse(VM));
        stamps.repair(files.record(VM).orElseThrow(), image -> false);
        Files.delete(released);
        assertEquals(List.of("vda=db"), beta.disks());
        stamps.repair(files.record(VM).orElseThrow(), image -> false);
        assertEquals(List.of("newer"), Files.readAllLines(released));
        stamps.remove();
        assertFalse(Files.exists(directory.resolve(".liveset")));
    }

    @Test
    void shouldMissFirmwareStateWhosePathWasEditedButNotOneThatIsNew() throws Exception {
        alpha.os = "<os><nvram>" + Files.createFile(directory.resolve("db.fd")) + "</nvram></os>";
        define(alpha.os, "");
        alpha.start("");
        define(alpha.os, TPM);
        assertEquals(List.of(), beta.disks());
        define(alpha.os.replace("db.fd", "moved.fd"), "");
        assertTrue(beta.refusal().startsWith("it would get blank UEFI variables"), beta::refusal);
    }
}
