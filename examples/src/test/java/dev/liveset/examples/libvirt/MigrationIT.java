package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.control.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pool's own migrations meet snapshots, backup scripts, failures, and guests that cannot migrate. */
@Tag("release")
class MigrationIT extends OperatorStory {
    @Test
    void shouldRefuseASnapshotThatHasWaitedForTheMigration() throws Exception {
        protect("nightly");
        pair.type("h1", "virsh snapshot-create-as nightly before");
        beginSlowly("nightly");
        assertEquals("", pair.type("h1", "ss -Htan"), "the memory needs no port");

        String said = pair.attempt(
                "h1",
                "(sleep 1; kill -CONT $(cat /run/libvirt/qemu/nightly.pid)) &"
                        + " virsh snapshot-create-as nightly during");

        assertHas(said, "error");
        awaitAtHome("nightly", "h2", "before");
        stop("nightly");
        assertFalse(pair.type("h2", "qemu-img check %1$s && qemu-img snapshot -l %1$s".formatted(disk("nightly")))
                .contains("during"));
    }

    @Test
    void shouldKeepAnEditThatWasMadeDuringTheMigration() throws Exception {
        protect("edited");
        pair.type("h1", "virsh snapshot-create-as edited before");
        pair.type("h1", "virsh dumpxml --inactive edited | sed 's|</name>|&<title>meanwhile</title>|' >edit.xml");
        beginSlowly("edited");
        pair.type("h1", "virsh define edit.xml");
        await("it is mirrored", () -> Files.readString(shared("edited", ".xml")).contains("meanwhile"));

        pair.type("h1", "kill -CONT $(cat /run/libvirt/qemu/edited.pid)");

        awaitAtHome("edited", "h2", "before");
        assertHas(pair.type("h2", "virsh dumpxml --inactive edited"), "meanwhile");
        stop("edited");
    }

    @Test
    void shouldSetAsideAnEditThatAFullShareCouldNotTake() throws Exception {
        protect("cramped");
        pair.attempt("h1", "head -c 40M /dev/zero >domains/filler");
        try {
            pair.type("h1", "virsh desc cramped --config --title unmirrored");

            order("--wait vm migrate cramped h2");

            await(
                    "it is kept",
                    () -> pair.attempt("h1", "grep -rls unmirrored /var/lib/libvirt/liveset* domains")
                            .contains(".replaced"));
        } finally {
            pair.type("h1", "rm domains/filler");
        }
        stop("cramped");
    }

    @Test
    void shouldFollowAMigrationByHandThatUndefinesItsSource() throws Exception {
        protect("manual");
        pair.type("h1", "virsh migrate --live --p2p --tunnelled --undefinesource manual " + pair.machines.uri("h2"));

        await(
                "h2 is its home",
                () -> pair.machines.virsh("h2", "list --persistent").contains("manual"));
        assertFalse(DaemonPair.within(
                Duration.ofSeconds(7),
                () -> pair.machines.virsh("h1", "list --all").contains("manual")));
        assertCountsOn("manual");
        stop("manual");
    }

    /** Leaves a migration to h2 under way, with its source's QEMU suspended. */
    private void beginSlowly(String vm) throws Exception {
        pair.type("h1", "virsh migrate-setspeed " + vm + " 1");
        order("vm migrate " + vm + " h2");
        pair.type(
                "h1",
                "until grep -q \"phase='perform3\" /run/libvirt/qemu/%1$s.xml; do sleep .02; done;".formatted(vm)
                        + " kill -STOP $(cat /run/libvirt/qemu/%1$s.pid)".formatted(vm));
    }

    private void awaitAtHome(String vm, String host, String snapshot) throws Exception {
        await(
                vm + " is defined on " + host,
                () -> pair.machines.virsh(host, "list --persistent").contains(vm)
                        && pair.machines.virsh(host, "snapshot-list " + vm).contains(snapshot));
        assertFalse(pair.machines
                .virsh(host.equals("h1") ? "h2" : "h1", "list --all")
                .contains(vm));
        assertCountsOn(vm);
    }

    @Test
    void shouldLeaveNoDefinitionOnTheDestinationIfTheLastStepFails() throws Exception {
        protect("locked");
        pair.type("h1", "virsh snapshot-create-as locked before");
        // The reader's lock keeps the destination from taking over the disk, after all memory has arrived.
        String reader = hold("h2", "qemu-io -r -c 'sleep 100000' " + disk("locked"));
        String watcher = hold("h2", "virsh event --loop --event lifecycle >events");

        assertNotEquals(0, pair.ask("h1", "--wait vm migrate locked h2").code());

        String events = pair.type("h2", "kill " + reader + " " + watcher + "; cat events");
        assertHas(events, "Stopped Failed");
        assertFalse(events.contains("Defined"), events);
        awaitAtHome("locked", "h1", "before");
        order("--wait vm migrate locked h2");
        awaitAtHome("locked", "h2", "before");
        stop("locked");
    }

    /** Starts a program, and returns its process id. */
    private String hold(String host, String program) throws Exception {
        return pair.type(host, "exec 3>&1 >/dev/null; " + program + " 3>&- & echo $! >&3")
                .strip();
    }

    @Test
    void shouldAbortAMigrationAtItsTimeout() throws Exception {
        pair.type("h1", "head -c 12M /dev/urandom >images/ballast");
        define("h1", "large", "");
        pair.type(
                "h1",
                "virt-xml large --edit --qemu-commandline=\"-device loader,file=$PWD/images/ballast,addr=0x200000,force-raw=on\""
                        + " && liveset vm protect large migration-timeout=5s");
        start("large", "h1");
        pair.type("h1", "virsh migrate-setspeed large 1");

        assertHas(pair.ask("h1", "--wait vm migrate large h2").text(), "migration-timeout");

        assertCountsOn("large");
        order("vm set large migration-timeout=5min");
        pair.type("h1", "virsh migrate-setspeed large 1000");
        order("--wait vm migrate large h2");
        stop("large");
    }

    @Test
    void shouldKeepUefiVariablesAndTpmState() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/share/OVMF")) && Files.exists(Path.of("/usr/bin/swtpm_setup")));
        String id = UUID.randomUUID().toString();
        Path key = Files.createFile(
                Files.createDirectories(pair.tpms().resolve(id + "/tpm2")).resolve("key"));
        pair.createDisk("windows.qcow2");
        String xml = WitnessGuest.definition("windows", id, pair.images().resolve("windows.qcow2"), log("windows"))
                .replace("<os>", "<os firmware='efi'><nvram>" + pair.images().resolve("windows.vars") + "</nvram>")
                .replace("'pc'", "'q35'")
                .replace(">16<", ">128<")
                .replace(
                        "</devices>",
                        "<tpm><backend type='emulator' version='2.0' persistent_state='yes'/></tpm></devices>");
        pair.type("h1", "virsh define " + Files.writeString(directory.resolve("windows.xml"), xml));
        for (String host : hosts()) {
            pair.type(host, "touch /etc/libvirt/liveset-tpm-migrates");
        }
        pair.type("h1", "virsh start --paused windows");
        UefiVariables.mark(pair, "h1", "windows");
        pair.type("h1", "virsh destroy windows && liveset vm protect windows && liveset vm start --wait windows h1");

        // This stands in for libvirt 11.3, whose destination leaves the TPM state alone when a migration fails.
        pair.type("h2", "bindfs --delete-deny -o subtype=glusterfs,nonempty tpms /var/lib/libvirt/swtpm");
        String reader =
                hold("h2", "qemu-io -r -c 'sleep 100000' " + pair.images().resolve("windows.qcow2"));
        assertHas(pair.ask("h1", "--wait vm migrate windows h2").text(), "libvirt did not move");
        pair.type("h2", "kill " + reader + "; umount -l /var/lib/libvirt/swtpm");
        assertHas(pair.type("h1", "virsh list --persistent"), "windows");
        assertTrue(UefiVariables.areMarked(pair, "h1", "windows") && Files.exists(key));

        for (String host : new String[] {"h2", "h1"}) {
            order("--wait vm migrate windows " + host);
            assertTrue(UefiVariables.areMarked(pair, host, "windows") && Files.exists(key));
        }
        order("vm set windows stays-down=yes");
        pair.type("h1", "virsh destroy windows");
        stop("windows");
    }

    @Test
    void shouldWaitForABackupScript() throws Exception {
        protect("copied");
        pair.type("h1", "virsh snapshot-create-as copied backup --disk-only --no-metadata");
        awaitPlan("copied", "looks like a backup");
        assertHas(pair.ask("h1", "--wait vm migrate copied h2").text(), "looks like a backup");

        pair.type("h1", "virsh blockcommit copied vda --active --wait --pivot");

        order("--wait vm migrate copied h2");
        stop("copied");
    }

    @Test
    void shouldWaitForAReaderOfTheBaseOfAnySnapshot() throws Exception {
        protect("read");
        pair.type("h1", "virsh snapshot-create-as read kept --disk-only");
        String reader = hold("h1", "sleep 1000 <" + disk("read"));
        String busy = "sleep (process " + reader + ") has its base image open";
        assertHas(pair.ask("h1", "--wait vm migrate read h2").text(), busy);
        awaitPlan("read", busy);

        pair.type("h1", "kill " + reader);

        order("--wait vm migrate read h2");
        stop("read");
    }

    @Test
    void shouldPlanNoMigrationThatQemuBlocks() throws Exception {
        pair.type("h1", "qemu-img create -f vmdk images/imported.vmdk 1M");
        define(
                "h1",
                "imported",
                drive("disk", pair.images().resolve("imported.vmdk"), "vdb").replace("raw", "vmdk"));
        pair.type("h1", "liveset vm protect imported");
        start("imported", "h1");

        assertEquals(1, awaitPlan("imported", "QEMU reports: The vmdk format").code());

        stop("imported");
    }

    @Test
    void shouldRememberARefusalUntilAMigrationSucceeds() throws Exception {
        protect("tuned");
        pair.type("h1", "qemu-img create -f vmdk images/hidden.vmdk 1M");
        String monitor = "virsh qemu-monitor-command tuned --hmp ";
        pair.type("h1", monitor + "drive_add 0 if=none,id=hidden,file=" + pair.images() + "/hidden.vmdk");
        assertNotEquals(0, pair.ask("h1", "--wait vm migrate tuned h2").code());

        assertEquals(1, awaitPlan("tuned", "libvirt has refused").code());

        pair.type("h1", monitor + "drive_del hidden");
        order("--wait vm migrate tuned h2");
        order("--wait vm migrate tuned h1");
        assertEquals(0, awaitPlan("tuned", "migrates").code());
        stop("tuned");
    }

    private Reply awaitPlan(String vm, String words) throws Exception {
        String dryRun = "--dry-run host maintenance h1";
        await(
                "the plan says: " + words,
                () -> pair.ask("h1", dryRun)
                        .text()
                        .lines()
                        .anyMatch(line -> line.contains(vm) && line.contains(words)));
        return pair.ask("h1", dryRun);
    }
}
