package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipes of LIBVIRT.md as they are written, with the lab's paths. */
@Tag("release")
class RecipesIT extends OperatorStory {
    /** The lab has no watchdog, service, key, alert program or second network, and its statefile is a local file. */
    private static final String NOT_OF_THE_LAB =
            "^(?!.*(watchdog|Liveset does not start|no key|alert program|statefile|could not restart all|timings))";

    @Test
    void shouldRestoreAVmFromABackup() throws Exception {
        protect("db1");
        stop("db1");
        pair.type("h1", "mkdir backup && cp -a images/db1 backup");
        List<String> backedUp = WitnessGuest.lines(log("db1"));
        start("db1", "h1");
        snapshot("db1");

        pair.type("h1", String.join(" && ", recipe("Restore a VM from a backup")));

        await(
                "the guest counts from the backup",
                () -> !WitnessGuest.judge(WitnessGuest.lines(log("db1"))).isEmpty());
        assertTrue(WitnessGuest.judge(WitnessGuest.lines(log("db1"))).get(0).endsWith(" to " + (backedUp.size() + 1)));
        await("the journal has it", () -> order("--all why db1").contains("was booted anyway"));
        assertHas(order("--all why db1"), "let db1 start anyway");
        stop("db1");
        Files.delete(log("db1"));
        start("db1", "h1");
        stop("db1");
    }

    @Test
    void shouldMoveDisksToOtherStorage() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/virt-xml")), "needs virtinst");
        pair.addShare("second");
        for (String host : LibvirtPair.NAMES) {
            pair.type(
                    host, "virsh pool-define-as images dir --target " + pair.images() + " && virsh pool-start images");
        }
        List<String> blocks = recipe("Move a VM's disks to other storage");
        assertEquals(3, blocks.size());
        String merging = blocks.get(1).replaceFirst("mv [^&]*", blocks.get(2) + " ");
        for (String kind : List.of("plain", "overlay", "volume")) {
            List<String> ways = List.of(blocks.get(0), kind.equals("overlay") ? merging : blocks.get(1));
            for (String way : ways) {
                String vm = kind + ways.indexOf(way);
                protect(vm, kind);
                pair.type("h1", (kind.equals("volume") ? way.replace("db1/disk", "db1") : way).replace("db1", vm));
                assertCountsOn(vm);
                pair.type("h1", "rm -r images/" + vm + "*");
                stop(vm);
                start(vm, "h2");
                stop(vm);
            }
        }
    }

    private void protect(String vm, String kind) throws Exception {
        define("h1", vm, "");
        if (kind.equals("volume")) {
            pair.type(
                    "h1",
                    ("mv images/%1$s/disk.qcow2 images/%1$s.qcow2 && virsh pool-refresh images && virt-xml %1$s --edit"
                                    + " --disk type=volume,source.file=,source.pool=images,source.volume=%1$s.qcow2")
                            .formatted(vm));
        }
        pair.type("h1", "liveset vm protect " + vm);
        start(vm, "h1");
        if (kind.equals("overlay")) {
            snapshot(vm);
        }
    }

    private void snapshot(String vm) throws Exception {
        pair.type("h1", "virsh snapshot-create-as " + vm + " snap --disk-only");
        await(
                "the overlay is mirrored",
                () -> Files.readString(shared(vm, ".xml")).contains("disk.snap"));
        assertCountsOn(vm);
    }

    @Test
    void shouldMergeTheOverlayOfAnInterruptedBackup() throws Exception {
        protect("saved");
        snapshot("saved");
        order("--wait vm migrate saved h2");

        pair.type(
                "h2",
                recipe("Merge the overlay of an interrupted backup").get(0).replace("db1", "saved"));

        await(
                "the base is mirrored",
                () -> !Files.readString(shared("saved", ".xml")).contains("disk.snap"));
        pair.type("h2", "rm images/saved/disk.snap");
        stop("saved");
        start("saved", "h1");
        stop("saved");
    }

    @Test
    void shouldProtectTheDefaultVmsOfVirtInstall() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/virt-install")), "needs virtinst");
        pair.enlargeDefinitions();
        for (String host : LibvirtPair.NAMES) {
            pair.type(
                    host,
                    "umount /var/lib/libvirt/swtpm && for place in /var/log/swtpm /var/lib/swtpm-localca; do mkdir -p $place && mount -t tmpfs none $place; done");
        }
        install("h1", "linux", "debian11");
        pair.type("h1", "liveset vm protect linux");
        install("h1", "win11", "win11");
        install("h2", "second", "win11");
        List<String> steps = recipe("Protect a Windows 11 VM");

        follow("h1", pair.attempt("h1", steps.get(0)));
        pair.type("h1", steps.get(1));
        follow("h2", pair.attempt("h2", steps.get(0).replace("win11", "second")));
        pair.type("h2", steps.get(1).replace("win11", "second"));

        for (String vm : List.of("win11", "second")) {
            String other = vm.equals("win11") ? "h2" : "h1";
            powerOff(vm);
            order("--wait vm start " + vm + " " + other);
            assertTrue(UefiVariables.areMarked(pair, other, vm));
            powerOff(vm);
        }
        order("--wait vm start linux h1");
        order("--wait vm migrate linux h2");
        powerOff("linux");
        for (String host : LibvirtPair.NAMES) {
            assertEquals(
                    "1\n",
                    pair.type(host, "cat /var/log/swtpm/libvirt/qemu/* | grep -c 'Starting vTPM manufacturing'"));
            follow(host, doctor(host, NOT_OF_THE_LAB));
            assertEquals("", doctor(host, NOT_OF_THE_LAB));
        }
    }

    /** Runs the VM once. It differs from the defaults only in its size, and in needing neither KVM nor a bridge. */
    private void install(String host, String vm, String system) throws Exception {
        pair.createDisk(vm + ".qcow2");
        pair.type(
                host,
                "virt-install -q --virt-type qemu --name %1$s --osinfo %2$s --memory 256 --network user --import --disk %3$s/%1$s.qcow2 --print-xml >%1$s.xml"
                        .formatted(vm, system, pair.images()));
        pair.type(host, "virsh define %1$s.xml && virsh start --paused %1$s".formatted(vm));
        if (system.equals("win11")) {
            UefiVariables.mark(pair, host, vm);
        }
        pair.type(host, "virsh destroy " + vm);
    }
}
