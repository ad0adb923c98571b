package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static dev.liveset.examples.libvirt.DaemonPair.within;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Guests that get I/O errors under libvirt's default error policy. Each story is judged by what its guests write. */
@Tag("release")
class DiskErrorsIT extends OperatorStory {
    /** Outlasts the storage limit, a rescue and a restart in place. */
    private static final Duration RESTART = Duration.ofSeconds(25);

    private final List<String> guests = new ArrayList<>();

    @Override
    void configure() {
        pair.set("storage-limit = 5s");
    }

    /** The pool has no room for the guests of all stories. */
    @AfterEach
    void removeGuests() {
        powerOff(String.join(" ", guests));
        guests.forEach(vm -> order("vm remove " + vm));
        guests.clear();
    }

    @Test
    void shouldRestartGuestsWhoseMountWasReplaced() throws Exception {
        onFile("agile", "h1");
        onFile("pinned", "h1");
        order("vm set pinned hosts=h1");
        onFile("idle", "h1");
        pair.idle("h1", "idle", log("idle"));
        String idleRun = pair.type("h1", "virsh domid idle");

        pair.replaceMount("h1");
        await(
                "an alert",
                () -> pair.ask("h2", "status").text().contains("pinned is not working: its disk fails on h1"));

        assertRestartsOnce("agile");
        assertRestartsOnce("pinned");
        assertEquals(idleRun, pair.type("h1", "virsh domid idle"));
    }

    @Test
    void shouldRestartGuestsThatFloodLibvirtWithErrors() throws Exception {
        Path sector = Files.write(directory.resolve("flood"), WitnessGuest.floodingBootSector());
        List<String> all = List.of("loud", "louder");
        for (String vm : all) {
            define("h1", vm, "");
            pair.type("h1", "qemu-io -c 'write -s %s 0 512' %s".formatted(sector, disk(vm)));
            protectAndStart(vm, "h1");
        }

        pair.replaceMount("h1");

        for (String vm : all) {
            assertRestartsOnce(vm);
        }
    }

    @Test
    void shouldWaitOutAnOutageOnAllHosts() throws Exception {
        List<String> all = List.of("first", "second", "patient");
        onNbd("first", "h1", WitnessGuest.bootSector(), xml -> xml);
        onNbd("second", "h2", WitnessGuest.bootSector(), xml -> xml.replace("'vda' bus='virtio'", "'hda' bus='ide'"));
        onNbd("patient", "h2", WitnessGuest.retryingBootSector(), xml -> xml);
        String runs = runs();

        for (String vm : all) {
            endServer(vm);
        }
        await("an alert", () -> order("status").contains("patient is not working"));
        assertFalse(within(RESTART, () -> !runs.equals(runs())), "a guest has lost its power");
        for (String vm : all) {
            serve(vm);
        }

        assertRestartsOnce("first");
        assertRestartsOnce("second");
        assertCountsOn("patient");
        assertEquals(1, boots("patient"));
    }

    @Test
    void shouldRestartNothingForAPassingErrorOrAFullDisk() throws Exception {
        pair.type(
                "h1",
                "for vm in nbd/full nbd/reported nbd/resumed; do"
                        + " mkdir -p $vm && mount -t tmpfs -o size=30m none $vm; done");
        onNbd("hiccup", "h1", WitnessGuest.retryingBootSector(), xml -> xml);
        onNbd("full", "h2", WitnessGuest.bootSector(), xml -> xml);
        onNbd(
                "reported",
                "h2",
                WitnessGuest.bootSector(),
                xml -> xml.replace("cache=", "error_policy='report' cache="));
        onNbd("resumed", "h1", WitnessGuest.bootSector(), DiskErrorsIT::withScsiDisk);
        failFirstRead("dozing", "h1");
        writeToReadOnlyDisk("sealed", "h2");
        String runs = runs();

        pair.attempt("h1", "for vm in full reported resumed; do head -c 30M /dev/zero >nbd/$vm/filler; done");
        endServer("hiccup");
        awaitFailedRequest("h1", "hiccup");
        serve("hiccup");
        assertCountsOn("hiccup");
        pair.idle("h1", "hiccup", log("hiccup"));
        awaitFailedRequest("h1", "resumed");
        pair.type("h1", "rm nbd/resumed/filler");
        assertCountsOn("resumed");
        pair.idle("h1", "resumed", log("resumed"));
        await("an alert", () -> order("status").contains("reported is not working: its storage is full"));
        pair.endDaemon("h1", "KILL"); // The next one finds the old error among QEMU's counters.
        pair.startDaemon("h1");
        pair.awaitWhole();

        assertFalse(within(RESTART, () -> !runs.equals(runs())), "a guest has lost its power");
        assertFalse(order("status").matches("(?s).*(hiccup|dozing|resumed|sealed) is not working.*"));
        assertHas(order("status"), "full is not working: its storage is full");
        pair.type("h1", "rm nbd/full/filler");
        assertCountsOn("full");
        assertEquals(1, boots("full"));
    }

    @Test
    void shouldFindErrorsFromWhileTheDaemonOrLibvirtWasDown() throws Exception {
        onFile("unheard", "h1");
        onFile("unsent", "h2");

        pair.endDaemon("h1", "KILL");
        pair.replaceMount("h1");
        pair.awaitSilence(log("unheard"));
        pair.startDaemon("h1");
        // A stopped libvirtd takes QEMU's event with it.
        pair.type("h2", "kill -STOP $(cat /run/libvirtd.pid)");
        pair.replaceMount("h2");
        pair.awaitSilence(log("unsent"));
        pair.type("h2", "kill -KILL $(cat /run/libvirtd.pid)");

        assertRestartsOnce("unheard");
        assertRestartsOnce("unsent");
    }

    @Test
    void shouldCountErrorsFromBeforeTheProtectionOnlyIfTheDiskIsStillDead() throws Exception {
        serveWithOneFailure("healed", "read_aio");
        Path healed = Files.writeString(directory.resolve("healed.xml"), nbdDefinition("healed", ""));
        pair.type("h2", "virsh define " + healed + " && virsh start healed");
        awaitFailedRequest("h2", "healed");
        String healedRun = pair.type("h2", "virsh domid healed");
        define("h1", "dead", "");
        pair.type("h1", "virsh start dead");
        assertCountsOn("dead");
        pair.replaceMount("h1");
        awaitFailedRequest("h1", "dead");

        pair.type("h2", "liveset vm protect healed");
        pair.type("h1", "liveset vm protect dead");
        guests.addAll(List.of("healed", "dead"));

        await("an alert", () -> order("status").contains("dead is not working"));
        assertFalse(order("status").contains("healed is not working"));
        assertRestartsOnce("dead");
        assertEquals(healedRun, pair.type("h2", "virsh domid healed"));
    }

    @Test
    void shouldRestartAGuestThatThePoolMigratesBeforeTheAlert() throws Exception {
        failFirstWrite("early", "h1");

        await(
                "the guest has left",
                () -> pair.ask("h1", "--wait vm migrate early h2").code() == 0);

        assertTrue(within(RESTART.multipliedBy(2), () -> boots("early") > 0), () -> order("status"));
    }

    @Test
    void shouldRestartAGuestThatVirshMigrates() throws Exception {
        failFirstWrite("carried", "h1");
        order("vm set carried protection=none");
        awaitMark("carried");

        pair.type("h1", migrationByHand("carried"));

        await("an alert", () -> order("status").contains("carried is not working: its disk fails on h2"));
        order("vm set carried protection=restart");
        await("the guest writes", () -> boots("carried") > 0);
        assertCountsOn("carried");
    }

    @Test
    void shouldAbortAMigrationDuringWhichAnErrorBegins() throws Exception {
        pair.type("h1", "head -c 14M /dev/urandom >images/ballast");
        String ballast = "<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-device'/>"
                + "<arg value='loader,file=%s/ballast,addr=0x180000,force-raw=on'/></commandline></domain>";
        onNbd(
                "late",
                "h1",
                WitnessGuest.bootSector(),
                xml -> xml.replace("</domain>", ballast.formatted(pair.images())));
        order("vm set late protection=none");
        pair.type("h1", migrationByHand("late") + " --bandwidth 1 >migration.out 2>&1 &");
        await(
                "the migration runs",
                () -> pair.type("h1", "virsh domjobinfo late").contains("Memory processed"));

        endServer("late");
        awaitMark("late");

        assertHas(pair.type("h1", "cat migration.out"), "aborted");
        assertTrue(pair.machines.runs("h1", "late"));
    }

    @Test
    void shouldEmptyAHostWhoseGuestsHaveLastingErrors() throws Exception {
        failFirstWrite("spare", "h2");
        order("vm set spare protection=none");
        onFile("vital", "h2");
        pair.replaceMount("h2");
        await("an alert", () -> order("status").contains("vital is not working"));

        assertHas(pair.type("h1", "liveset host maintenance h2"), "h2 is in maintenance");

        assertRestartsOnce("vital");
        await("an alert", () -> order("status").contains("spare is not working: its disk fails on h1"));
        order("--wait --force vm restart spare");
        assertCountsOn("spare");
        order("--wait host on h2");
    }

    @Test
    void shouldFollowAFullDiskThroughAMigration() throws Exception {
        pair.type("h1", "for vm in nbd/held nbd/told; do mkdir -p $vm && mount -t tmpfs -o size=30m none $vm; done");
        onNbd("held", "h1", WitnessGuest.bootSector(), xml -> xml);
        onNbd("told", "h1", WitnessGuest.bootSector(), xml -> xml.replace("cache=", "error_policy='report' cache="));
        pair.attempt("h1", "for vm in held told; do head -c 30M /dev/zero >nbd/$vm/filler; done");
        awaitMark("told");
        await("an alert", () -> order("status").contains("held is not working: its storage is full"));

        pair.type("h1", migrationByHand("told"));
        order("--wait vm migrate held h2");

        await("both alerts", () -> order("status").split("its storage is full", -1).length == 3);
        pair.type("h1", "rm nbd/held/filler");
        assertCountsOn("held");
        assertEquals(1, boots("held"));
        assertHas(order("status"), "told is not working: its storage is full");
        assertTrue(pair.machines.runs("h2", "told"));
    }

    private String migrationByHand(String vm) {
        return "virsh migrate --live --p2p --tunnelled --undefinesource " + vm + " " + pair.machines.uri("h2");
    }

    private void awaitMark(String vm) throws Exception {
        await(
                "the domain is marked",
                () -> pair.type("h1", "virsh dumpxml " + vm).contains("urn:liveset:io"));
    }

    /** The guest gives up before its first count. */
    private void failFirstWrite(String vm, String host) throws Exception {
        guests.add(vm);
        serveWithOneFailure(vm, "write_aio");
        startOnNbd(vm, host, xml -> xml);
        awaitFailedRequest(host, vm);
    }

    /** Unlike other disks, it also counts the failures for which QEMU pauses the guest. */
    private static String withScsiDisk(String xml) {
        return xml.replace("bus='virtio'", "bus='scsi'")
                .replace("</devices>", "<controller type='scsi' model='virtio-scsi'/></devices>");
    }

    private void onFile(String vm, String host) throws Exception {
        define(host, vm, "");
        protectAndStart(vm, host);
    }

    private void protectAndStart(String vm, String host) throws Exception {
        pair.type(host, "liveset vm protect " + vm);
        guests.add(vm);
        start(vm, host);
    }

    /** Each disk has a server of its own, which runs on h1. */
    private void onNbd(String vm, String host, byte[] program, UnaryOperator<String> change) throws Exception {
        guests.add(vm);
        Path sector = Files.write(directory.resolve("sector"), program);
        pair.type(
                "h1",
                "mkdir -p nbd/%s && truncate -s 32M %s && qemu-img convert -O qcow2 %2$s nbd/%1$s/disk"
                        .formatted(vm, sector));
        serve(vm);
        startOnNbd(vm, host, change);
        assertCountsOn(vm);
    }

    /** The guest makes no request after that one. */
    private void failFirstRead(String vm, String host) throws Exception {
        guests.add(vm);
        serveWithOneFailure(vm, "read_aio");
        startOnNbd(vm, host, xml -> xml);
        awaitFailedRequest(host, vm);
    }

    private void serveWithOneFailure(String vm, String event) throws Exception {
        Files.write(directory.resolve(vm + ".raw"), Arrays.copyOf(WitnessGuest.bootSector(), 32 << 20));
        Files.writeString(directory.resolve(vm + ".rules"), """
                [inject-error]
                event = "%s"
                sector = "1"
                once = "on"
                """.formatted(event));
        pair.type(
                "h1",
                "qemu-nbd --fork --persistent --shared=16 --socket=%s -f raw blkdebug:%2$s.rules:%2$s.raw"
                        .formatted(socket(vm), vm));
    }

    /** A boot loader does that when it notes its choice. */
    private void writeToReadOnlyDisk(String vm, String host) throws Exception {
        guests.add(vm);
        pair.type("h1", "mkdir -p nbd/" + vm);
        pair.createDisk("../nbd/" + vm + "/disk");
        serve(vm);
        startOnNbd(vm, host, xml -> xml.replace("</disk>", "<readonly/></disk>"));
        awaitFailedRequest(host, vm);
    }

    private void awaitFailedRequest(String host, String vm) throws Exception {
        String count = "virsh qemu-monitor-command " + vm + " query-blockstats | grep -c 'failed_.._operations.:[1-9]'";
        await("a request has failed", () -> pair.attempt(host, count).startsWith("1"));
    }

    private String nbdDefinition(String vm, String id) {
        return WitnessGuest.definition(vm, id, Path.of("none"), log(vm))
                .replace("<disk type='file'", "<disk type='network'")
                .replace("qcow2", "raw")
                .replace(
                        "<source file='none'/>",
                        "<source protocol='nbd'><host transport='unix' socket='" + socket(vm) + "'/></source>");
    }

    private void startOnNbd(String vm, String host, UnaryOperator<String> change) throws Exception {
        String id = UUID.randomUUID().toString();
        Files.writeString(pair.definitions().resolve(id + ".xml"), change.apply(nbdDefinition(vm, id)));
        await(vm + " is in the pool", () -> pair.ask("h1", "vm add " + vm).code() == 0);
        assertHas(order("--wait vm start " + vm + " " + host), "running on " + host);
    }

    private Path socket(String vm) {
        return directory.resolve(vm + ".nbd");
    }

    private void serve(String vm) throws Exception {
        pair.type(
                "h1",
                "qemu-nbd --fork --persistent --shared=16 --pid-file=$PWD/%s.server --socket=%s -f qcow2 nbd/%1$s/disk"
                        .formatted(vm, socket(vm)));
    }

    private void endServer(String vm) throws Exception {
        pair.type("h1", "kill -KILL $(cat " + vm + ".server) && rm " + socket(vm));
    }

    /** Changes with each start or stop of a domain. */
    private String runs() throws Exception {
        return pair.machines.virsh("h1", "list --id") + "/" + pair.machines.virsh("h2", "list --id");
    }

    private long boots(String vm) throws IOException {
        return WitnessGuest.boots(WitnessGuest.lines(log(vm)));
    }

    private void assertRestartsOnce(String vm) throws Exception {
        await(vm + " writes again", () -> boots(vm) > 1);
        assertCountsOn(vm);
        assertEquals(2, boots(vm));
    }
}
