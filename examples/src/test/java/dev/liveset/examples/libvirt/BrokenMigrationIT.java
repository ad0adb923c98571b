package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The source's libvirtd dies after the memory has been sent, and before it hears that the destination runs the VM. */
@Tag("release")
class BrokenMigrationIT extends OperatorStory {
    /** The lab's libvirt changes no owners, so this hook does what it would do when a domain ends. */
    private static final String TAKE_BACK =
            "printf '#!/bin/sh\\n[ \"$1 $2\" != \"%s stopped\" ] || chown root %s\\n' >/etc/libvirt/hooks/qemu.d/owner && chmod +x /etc/libvirt/hooks/qemu.d/owner";

    /** These stories suspend the destination's libvirtd, and the memory must still arrive. */
    @Override
    void configure() {
        pair.bypassTunnel();
    }

    @Test
    void shouldKeepTheDestinationOfThePoolsMigration() throws Exception {
        assertSurvives("pooled", "liveset vm migrate pooled h2");
    }

    @Test
    void shouldKeepTheDestinationOfAMigrationByHand() throws Exception {
        assertSurvives(
                "manual",
                "virsh migrate --live manual " + pair.machines.uri("h2") + " --migrateuri "
                        + pair.machines.memoryUri("h2"));
    }

    @Test
    void shouldKeepTheDestinationOfAMigrationThatLibvirtdHasLed() throws Exception {
        assertSurvives(
                "led",
                "virsh migrate --live --p2p led " + pair.machines.uri("h2") + " --migrateuri "
                        + pair.machines.memoryUri("h2"));
    }

    @Test
    void shouldRestartAVmThatTheDestinationHasLostAsWell() throws Exception {
        String destination = breakLastStep("lost", "liveset vm migrate lost h2");
        pair.type("h2", "kill -KILL $(cat /run/libvirt/qemu/lost.pid) && kill -CONT " + destination);
        assertCountsOn("lost");
        stop("lost");
    }

    @Test
    void shouldKeepTheDestinationWhileTheSourcesQemuIsStuck() throws Exception {
        String destination = holdLastStep("stuck", "liveset vm migrate stuck h2");
        String qemu = pair.type("h1", "cat /run/libvirt/qemu/stuck.pid").strip();
        pair.type("h1", "kill -STOP " + qemu + " && kill -KILL $(cat /run/libvirtd.pid)");
        pair.type("h2", "kill -CONT " + destination);
        await("the destination runs it", () -> pair.machines.runs("h2", "stuck"));
        assertFalse(DaemonPair.within(Duration.ofSeconds(60), () -> !pair.machines.runs("h2", "stuck")));

        pair.attempt("h1", "kill -CONT " + qemu);

        await("the source is gone", () -> !pair.machines.runs("h1", "stuck"));
        assertKeptOnDestination("stuck");
    }

    @Test
    void shouldLeaveADomainAloneThatWasRestoredPaused() throws Exception {
        protect("restored");
        pair.type("h1", "virsh save restored $PWD/memory && virsh restore --paused $PWD/memory");
        assertWaits("restored", Duration.ofSeconds(5));
        pair.type("h1", "virsh resume restored");
        assertCountsOn("restored");
        stop("restored");
    }

    @Test
    void shouldLeaveASourceAloneThatIsOnlyWaitingForItsDestination() throws Exception {
        String destination = holdLastStep("slow", "liveset vm migrate slow h2");
        assertWaits("slow", Duration.ofSeconds(4));
        pair.type("h2", "kill -CONT " + destination);
        assertCountsOn("slow");
        stop("slow");
    }

    /** The pool writes the domain's metadata just before its last checks, and each round lets the snapshot come later. */
    @Test
    void shouldKeepAVmWhoseBackupScriptTakesItsSnapshotAtTheLastMoment() throws Exception {
        protect("backed");
        for (int round = 0; round < 6; round++) {
            String from = pair.machines.runs("h1", "backed") ? "h1" : "h2";
            String script = "migrate-setspeed backed 1; event backed metadata-change; "
                    + "domstate backed; ".repeat(round * round)
                    + "snapshot-create-as backed --no-metadata --disk-only --diskspec vda,file="
                    + disk("backed").resolveSibling("top" + round);
            Path said = directory.resolve("script" + round);
            pair.type(from, "(virsh '%s'; echo ended $?) >%s 2>&1 &".formatted(script, said));
            pair.ask("h1", "--wait vm migrate backed " + (from.equals("h1") ? "h2" : "h1"));

            await("the script has ended", () -> Files.readString(said).contains("ended"));
            if (Files.readString(said).contains("ended 0")) {
                pair.type(from, "virsh blockcommit backed vda --active --shallow --wait --pivot");
            }
            assertCountsOn("backed");
        }
        stop("backed");
    }

    private String breakLastStep(String vm, String migration) throws Exception {
        String destination = holdLastStep(vm, migration);
        assertWaits(vm, Duration.ofSeconds(1));
        pair.type("h1", "kill -KILL $(cat /run/libvirtd.pid)");
        return destination;
    }

    /** Suspends the destination's libvirtd before it can finish the migration, and returns its process id. */
    private String holdLastStep(String vm, String migration) throws Exception {
        protect(vm);
        pair.type("h1", "chown nobody " + disk(vm) + " && " + TAKE_BACK.formatted(vm, disk(vm)));
        String destination = pair.type("h2", "cat /run/libvirtd.pid").strip();
        String awaitPhase = "until grep -q \"phase='%s\" /run/libvirt/qemu/" + vm + ".xml; do sleep .02; done";
        pair.type(
                "h1",
                "virsh migrate-setspeed " + vm + " 1; (" + migration + ") >migration.out 2>&1 & "
                        + awaitPhase.formatted("perform3") + "; kill -STOP $(cat /run/libvirt/qemu/" + vm + ".pid)");
        pair.type("h2", "kill -STOP " + destination);
        pair.type("h1", "kill -CONT $(cat /run/libvirt/qemu/" + vm + ".pid); " + awaitPhase.formatted("perform3_done"));
        return destination;
    }

    private void assertSurvives(String vm, String migration) throws Exception {
        pair.type("h2", "kill -CONT " + breakLastStep(vm, migration));
        assertKeptOnDestination(vm);
    }

    private void assertKeptOnDestination(String vm) throws Exception {

        await("the destination runs it", () -> pair.machines.runs("h2", vm));
        // Longer than the pool takes to stop a second copy.
        assertFalse(DaemonPair.within(Duration.ofSeconds(15), () -> !pair.machines.runs("h2", vm)));
        assertFalse(pair.machines.virsh("h1", "list --all").contains(vm));
        assertTrue(order("vm show " + vm).matches("(?s).*state +running\nhost +h2.*"), order("vm show " + vm));
        assertCountsOn(vm);
        assertEquals(
                1,
                WitnessGuest.lines(log(vm)).stream()
                        .map(line -> line.substring(0, 8))
                        .distinct()
                        .count(),
                "it has never rebooted");
        assertEquals("nobody\n", pair.type("h2", "stat -c %U " + disk(vm)));
        stop(vm);
    }

    private void assertWaits(String vm, Duration time) throws Exception {
        assertFalse(DaemonPair.within(
                time, () -> !pair.type("h1", "virsh domstate " + vm).contains("paused")));
    }
}
