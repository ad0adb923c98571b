package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static dev.liveset.examples.libvirt.DaemonPair.within;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backing files in the directory of their overlays: backups and commits must pass, and another template must not. */
@Tag("release")
class TemplatesIT extends OperatorStory {
    @Test
    void shouldMigrateAtEachStepOfABackup() throws Exception {
        protect("nightly");
        snapshot("h1", "nightly", "");
        migrate("nightly", "h2");
        commit("h2", "nightly", "--pivot");
        migrate("nightly", "h1");
        powerOff("nightly");
    }

    @Test
    void shouldFailOverAtEachStepOfABackup() throws Exception {
        List<String> all = List.of("copying", "committing", "committed", "aborted", "pruned");
        for (String vm : all) {
            define("h2", vm, "");
            protectOn("h2", vm);
        }
        pair.type("h2", "virsh checkpoint-create-as pruned monday");
        for (String vm : all) {
            snapshot("h2", vm, "--no-metadata");
        }
        commit("h2", "committing", "");
        commit("h2", "committed", "--pivot");
        pair.type("h2", "virsh checkpoint-delete pruned monday"); // This removes a bitmap from the base.
        await(
                "the commit is mirrored",
                () -> !Files.readString(shared("committed", ".xml")).contains("disk.snap"));
        pair.endDaemon("h2", "KILL");
        commit("h2", "aborted", "");
        pair.type("h2", "virsh blockjob aborted vda --abort");
        pair.startDaemon("h2");
        pair.awaitWhole();
        assertCountsOn("aborted");

        pair.powerOff("h2");
        await("h2 is confirmed dead", () -> pair.ask("h1", "confirm-dead h2").code() == 0);
        await("the failover has begun", () -> pair.machines.runs("h1", "committed"));
        within(Duration.ofSeconds(20), () -> downOnFirstHost(all).isEmpty());
        List<String> down = downOnFirstHost(all);
        String status = order("status");
        pair.powerOn("h2");
        pair.startDaemon("h2");
        pair.awaitWhole();

        assertEquals(List.of(), down, status);
        for (String vm : all) {
            assertCountsOn(vm);
        }
        powerOff(String.join(" ", all));
    }

    /** The record of an earlier release knows as little about the snapshot. */
    @Test
    void shouldStartAfterACheckpointWasDeletedFromABaseThatIsOlderThanTheRecord() throws Exception {
        define("h1", "aged", "");
        pair.type(
                "h1",
                "virsh start aged && virsh checkpoint-create-as aged monday"
                        + " && virsh snapshot-create-as aged snap --disk-only --no-metadata && liveset vm protect aged");
        await(
                "the disks are recorded",
                () -> Files.readString(shared("aged", ".run")).contains("own:"));
        assertCountsOn("aged");

        pair.type("h1", "virsh checkpoint-delete aged monday");
        powerOff("aged");

        assertHas(pair.ask("h1", "--wait vm start aged h2").text(), "running on h2");
        assertCountsOn("aged");
        powerOff("aged");
    }

    @Test
    void shouldStartAfterOfflineCommits() throws Exception {
        startClones("debian", "merged");
        powerOff("merged");
        pair.type("h1", "qemu-img commit images/merged.qcow2");
        start("merged", "h2");

        snapshot("h2", "merged", "");
        powerOff("merged");
        // That is how an operator deletes a snapshot where libvirt cannot.
        pair.type(
                "h2",
                "qemu-img commit -d images/merged.snap && rm images/merged.snap"
                        + " && virsh snapshot-delete merged snap --metadata && virt-xml merged --edit target=vda"
                        + " --disk source.file=$PWD/images/merged.qcow2,xpath.delete=./backingStore");
        start("merged", "h1");
        powerOff("merged");
    }

    @Test
    void shouldRunClonesOnlyOnTheirTemplate() throws Exception {
        startClones("alma", "web1", "web2");
        migrate("web1", "h2");
        powerOff("web1");

        pair.type(
                "h1", "cd images && cp alma new && qemu-io -c 'write -P 2 20M 64k' new && mv alma kept && mv new alma");
        String answer = pair.ask("h1", "--wait vm migrate web2 h2").text();
        assertTrue(pair.machines.runs("h1", "web2"), answer);
        assertHas(refusal("web1"), "template");
        powerOff("web1 web2");

        pair.type("h1", "mv images/kept images/alma");
        start("web1", "h2");
        powerOff("web1");
        pair.type("h1", "qemu-io -c 'write -P 2 0 512' images/alma");
        assertHas(refusal("web2"), "template");
        assertFalse(pair.machines.runs("h1", "web2"));
        powerOff("web2");
    }

    private void startClones(String template, String... vms) throws Exception {
        pair.createDisk(template);
        for (String vm : vms) {
            String xml = WitnessGuest.definition(vm, "", pair.images().resolve(vm + ".qcow2"), log(vm));
            pair.type(
                    "h1",
                    "qemu-img create -f qcow2 -F qcow2 -b $PWD/images/%s images/%s.qcow2 && virsh define %s"
                            .formatted(template, vm, Files.writeString(directory.resolve(vm + ".xml"), xml)));
            protectOn("h1", vm);
            await(
                    "the digest is recorded",
                    () -> Files.readString(shared(vm, ".run")).contains("template:"));
        }
    }

    private void protectOn(String host, String vm) throws Exception {
        pair.type(host, "liveset vm protect " + vm);
        start(vm, host);
    }

    private void snapshot(String host, String vm, String options) throws Exception {
        pair.type(host, "virsh snapshot-create-as " + vm + " snap --disk-only " + options);
        await(
                "the overlay is mirrored",
                () -> Files.readString(shared(vm, ".xml")).contains(".snap"));
        assertCountsOn(vm);
    }

    private void commit(String host, String vm, String options) throws Exception {
        pair.type(host, "virsh blockcommit " + vm + " vda --active --shallow --wait " + options);
    }

    private void migrate(String vm, String host) throws Exception {
        String answer = order("--wait vm migrate " + vm + " " + host);
        assertTrue(pair.machines.runs(host, vm), answer);
        assertCountsOn(vm);
    }

    private List<String> downOnFirstHost(List<String> vms) {
        return vms.stream().filter(vm -> !pair.machines.runs("h1", vm)).toList();
    }
}
