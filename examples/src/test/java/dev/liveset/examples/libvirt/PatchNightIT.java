package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three real daemons go through {@code pool update}, with VMs that are paused, pinned, backed up, or have a TPM. */
@Tag("release")
class PatchNightIT extends OperatorStory {
    /** Stands in for ssh. It leaves the script in a file for the machine's {@link #SERVER}. */
    private static final String REACH = """
            [ -e $1.up ] || exit 255
            printf '%s\\n' "$2" >$1.new; mv $1.new $1.script
            until [ -e $1.code ]; do [ -e $1.up ] || exit 255; sleep 0.2; done
            cat $1.out; code=$(cat $1.code); rm $1.code; exit $code
            """;

    /** It first gives the machine its own {@code /var/log}, for the update's log. */
    private static final String SERVER = """
            mkdir -p $1.var/libvirt && mount --bind /var/log/libvirt $1.var/libvirt && mount --rbind $1.var /var/log || exit
            rm -f $1.script $1.code; touch $1.up
            while sleep 0.2; do
                if [ -e $1.script ]; then mv $1.script $1.run; sh $1.run >$1.out 2>&1; echo $? >$1.end; mv $1.end $1.code; fi
            done
            """;

    private static final String UPDATE = "liveset pool update --reach 'sh reach {host}' --reboot-by 'rm {host}.up'"
            + " --run 'hostname >>updated; [ $(hostname) != h3 ] || [ -e failed ] || ! touch failed'";

    private final List<String> rebooted = new ArrayList<>();

    @Override
    List<String> hosts() {
        return List.of("h1", "h2", "h3");
    }

    @BeforeAll
    void acceptLogins() throws Exception {
        Files.writeString(directory.resolve("reach"), REACH);
        Files.writeString(directory.resolve("server"), SERVER);
        for (String host : hosts()) {
            serve(host);
        }
        order("ha return-vms yes");
    }

    @Test
    @Timeout(900)
    void shouldEndAsItBegan() throws Exception {
        Path key = placeTheVms();
        int countOfPaused = WitnessGuest.lines(log("paused")).size();

        begin(UPDATE);
        rebootUntil(() -> said().contains("h2 (1 of 3): maintenance")
                && !pair.type("h2", "virsh list --name").contains("paused"));
        assertHas(said().split("h2 \\(1 of 3", 2)[0], "backup");
        assertHas(pair.type("h2", "virsh domjobinfo db"), "Backup");
        pair.type("h2", "virsh domjobabort db");
        rebootUntil(() -> said().contains("To resume: "));
        assertHas(said(), "Stopped at h3, which is in maintenance, and has not been rebooted.");
        assertEquals(List.of("h2"), rebooted);

        begin(said().split("To resume: ", 2)[1].strip().replace(" --config h1.conf", ""));
        rebootUntil(() -> rebooted.contains("h1"));

        assertEquals(List.of("h2", "h3", "h1"), rebooted);
        assertEquals(List.of("h2", "h3", "h3", "h1"), Files.readAllLines(directory.resolve("updated")));
        pair.awaitWhole();
        for (String vm : List.of("db", "pinned", "sealed")) {
            assertCountsOn(vm);
        }
        assertEquals("db paused\n", pair.type("h2", "virsh list --name | grep -x 'db\\|paused' | sort | xargs"));
        assertHas(pair.type("h1", "virsh list --name"), "pinned");
        assertTrue(Files.exists(key));
        assertHas(order("--all why sealed"), "was shut down on h3 and restarted on");
        assertHas(pair.type("h2", "virsh domstate paused"), "paused");
        assertEquals(countOfPaused, WitnessGuest.lines(log("paused")).size());
        pair.type("h2", "virsh resume paused");
        for (String vm : List.of("db", "paused")) {
            assertMigratedThereAndBack(vm);
        }
    }

    /** Returns a file among the TPM's state. */
    private Path placeTheVms() throws Exception {
        protect("pinned");
        order("vm set pinned hosts=h1 maintenance=stop");
        for (String vm : List.of("db", "paused")) {
            define("h2", vm, "");
            pair.type("h2", "liveset vm protect " + vm + " maintenance=restart");
            start(vm, "h2");
        }
        define("h3", "sealed", "<tpm><backend type='emulator' version='2.0' persistent_state='yes'/></tpm>");
        Path key = Files.createFile(Files.createDirectories(pair.tpms()
                        .resolve(pair.type("h3", "virsh domuuid sealed").strip() + "/tpm2"))
                .resolve("key"));
        pair.type("h3", "liveset vm protect sealed");
        start("sealed", "h3");
        Files.writeString(
                directory.resolve("backup.xml"),
                "<domainbackup mode='pull'><server transport='unix' socket='/run/backup.sock'/></domainbackup>");
        pair.type("h2", "virsh suspend paused && virsh backup-begin db backup.xml");
        await("the plan has the TPM and the backup", () -> {
            String plan = pair.attempt("h1", UPDATE.replace("sh reach {host}", "true") + " --dry-run");
            return plan.contains("No host was touched. ") && plan.contains("TPM") && plan.contains("backup");
        });
        follow("h3", doctor("h3", "cannot migrate"));
        assertEquals("", doctor("h3", "cannot migrate"));
        return key;
    }

    private void assertMigratedThereAndBack(String vm) throws Exception {
        assertCountsOn(vm);
        assertEquals(
                1,
                WitnessGuest.lines(log(vm)).stream()
                        .map(line -> line.substring(0, 8))
                        .distinct()
                        .count(),
                vm + " has booted once");
        String history = order("--all why " + vm);
        assertEquals(
                2,
                history.lines().filter(line -> line.contains("migrated from")).count(),
                history);
        assertFalse(history.contains("went down") || history.contains("restarted on"), history);
    }

    private void serve(String host) throws Exception {
        pair.type(host, "sh server " + host + " >/dev/null 2>&1 &");
        await(host + " accepts logins", () -> Files.exists(directory.resolve(host + ".up")));
    }

    private void begin(String update) throws Exception {
        System.out.println(update);
        pair.type("h1", ": >update.log; " + update + " >update.log 2>&1 &");
    }

    private String said() throws Exception {
        return Files.readString(directory.resolve("update.log"));
    }

    /** Meanwhile, gives a new boot to each machine that has begun a reboot. */
    private void rebootUntil(Callable<Boolean> condition) throws Exception {
        try {
            await("the update has come that far", () -> {
                for (String host : hosts()) {
                    if (!Files.exists(directory.resolve(host + ".up"))) {
                        pair.powerOff(host);
                        pair.powerOn(host);
                        pair.startDaemon(host);
                        serve(host);
                        rebooted.add(host);
                    }
                }
                return condition.call();
            });
        } finally {
            System.out.println(said());
        }
    }

    @Test
    void shouldStopAtAHostThatTakesNoVmBack() throws Exception {
        define("h3", "web", "");
        pair.type("h3", "liveset vm protect web");
        start("web", "h3");
        Files.writeString(
                directory.resolve("broken"),
                "#!/bin/sh\n[ $2 != migrate ] || { echo the update broke this >&2; exit 1; }\n");

        String said = pair.attempt(
                "h1",
                "liveset pool update --reach 'sh reach {host}' --no-reboot h3 h2"
                        + " --run 'install broken /etc/libvirt/hooks/qemu.d'");

        System.out.println(said);
        String end = said.substring(said.lastIndexOf("h3 is online"));
        assertHas(end, "the update broke this");
        assertHas(end, "Stopped at h3, which is updated");
        assertFalse(said.contains("h2 (2 of 2)"), said);

        pair.type("h3", "rm /etc/libvirt/hooks/qemu.d/broken");
        pair.type(
                "h1",
                said.split("To resume: ", 2)[1]
                        .strip()
                        .replace(" --config h1.conf", "")
                        .replaceFirst(" h2$", ""));
        assertHas(pair.type("h3", "virsh list --name"), "web");
        stop("web");
    }

    @Test
    void shouldWaitForABlockJobThatTheDefinitionDoesNotShow() throws Exception {
        define("h1", "pulling", "");
        pair.type("h1", "qemu-io -c 'write -P 7 8M 16M' " + disk("pulling") + " && liveset vm protect pulling");
        start("pulling", "h1");
        pair.type(
                "h1",
                "virsh snapshot-create-as pulling --disk-only"
                        + " && virsh blockpull pulling vda --bandwidth 20000 --bytes");

        assertHas(pair.ask("h1", "--wait vm migrate pulling h2").text(), "a block job is running");

        pair.type("h1", "virsh blockjob pulling vda --abort");
        order("--wait vm migrate pulling h2");
        stop("pulling");
    }
}
