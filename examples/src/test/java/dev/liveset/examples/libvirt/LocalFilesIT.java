package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each host has its own file under one path. */
@Tag("release")
class LocalFilesIT extends OperatorStory {
    private static final String LOCAL = "/var/lib/libvirt/";

    private String localDisk(String name) throws Exception {
        for (String host : LibvirtPair.NAMES) {
            pair.type(host, "truncate -s 1M " + LOCAL + name);
        }
        return drive("disk", LOCAL + name, "vdb");
    }

    private void runOnEachHost(String vm) throws Exception {
        for (String host : List.of("h2", "h1", "h2")) {
            stop(vm);
            start(vm, host);
        }
        stop(vm);
    }

    @Test
    void shouldUseEachHostsSwapDiskAndTemplateOnceThatHostHasAcceptedThem() throws Exception {
        define("h1", "db", localDisk("swap"));
        for (String host : LibvirtPair.NAMES) {
            pair.type(host, "cp " + disk("db") + " " + LOCAL + "template");
        }
        pair.type(
                "h1",
                "qemu-img create -f qcow2 -F qcow2 -b " + LOCAL + "template " + disk("db")
                        + " && liveset vm protect --anyway db");
        start("db", "h1");
        awaitRuledOut("db", "h2"::equals);

        follow("h2", doctor("h2", "PROBLEM +db:"));

        assertEquals("", doctor("h2", "PROBLEM +db:|" + LOCAL + "\\w+ is on a local"));
        runOnEachHost("db");
    }

    @Test
    void shouldLetTwoVmsUseOnePathOnlyOnDifferentHosts() throws Exception {
        for (String host : LibvirtPair.NAMES) {
            define(host, "on-" + host, localDisk("scratch"));
            pair.type(host, "liveset vm protect --anyway on-" + host);
            start("on-" + host, host);
        }
        stop("on-h2");
        order("vm set on-h2 hosts=h1");
        follow("h1", refusal("on-h2"));
        stop("on-h2");
        assertHas(refusal("on-h2"), "Stop that domain");
        stop("on-h2");
        stop("on-h1");
    }

    @Test
    void shouldRefuseTheCopyThatAMigrationOfTheStorageHasLeft() throws Exception {
        define("h1", "copied", localDisk("data"));
        pair.type("h1", "liveset vm protect --anyway copied");
        start("copied", "h1");
        pair.type("h2", "touch /run/libvirt/liveset-allow-copied");
        pair.type(
                "h1",
                "virsh migrate copied --live --p2p --copy-storage-all --migrate-disks vdb %s --migrateuri %2$s --disks-uri %2$s-disks"
                        .formatted(pair.machines.uri("h2"), pair.machines.memoryUri("h2")));
        awaitRuledOut("copied", "h1"::equals);
        String holders = Files.readString(shared("copied", ".holders"));
        pair.type("h2", "liveset vm protect --anyway copied");
        assertEquals(holders, Files.readString(shared("copied", ".holders")));
        stop("copied");
    }

    @Test
    void shouldRefuseTheHalfCopiedDiskOfAnAbortedMigration() throws Exception {
        define("h1", "halved", localDisk("half"));
        pair.type("h1", "head -c 200M /dev/urandom >" + LOCAL + "half && liveset vm protect --anyway halved");
        start("halved", "h1");
        pair.type("h2", "truncate -s 200M " + LOCAL + "half && touch /run/libvirt/liveset-allow-halved");
        pair.type(
                "h1",
                "virsh migrate halved --live --p2p --bandwidth 1 --copy-storage-all --migrate-disks vdb %s --migrateuri %2$s --disks-uri %2$s-disks >migration.out 2>&1 &"
                        .formatted(pair.machines.uri("h2"), pair.machines.memoryUri("h2")));
        await("it is arriving", () -> pair.machines.virsh("h2", "list").contains("halved"));
        Files.setLastModifiedTime(shared("halved", ".xml"), FileTime.from(Instant.now()));
        assertFalse(DaemonPair.within(
                Duration.ofSeconds(15),
                () -> order("vm get halved cannot-start-on").contains("h1")));

        pair.type("h1", "virsh domjobabort halved");

        await("it has left", () -> !pair.machines.virsh("h2", "list").contains("halved"));
        assertCountsOn("halved");
        stop("halved");
        awaitRuledOut("halved", "h2"::equals);
        assertHas(doctor("h2", "PROBLEM +halved:"), LOCAL + "half");
        start("halved", "h1");
        stop("halved");
    }

    @Test
    void shouldNotStartOnOldFilesUnderAMissingMountEvenAnyway() throws Exception {
        protect("bare");
        stop("bare");
        order("vm set bare hosts=h1");
        pair.type("h1", "cp -a images/bare bare && mount --bind bare images/bare");
        order("--anyway vm start bare");
        assertHas(refusal("bare"), "Mount the share");
        pair.type("h1", "umount images/bare");
        start("bare", "h1");
        stop("bare");
    }
}
