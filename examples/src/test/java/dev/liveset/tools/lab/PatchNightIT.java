package dev.liveset.tools.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three real daemons go through the loop of OPERATING.md, with a pinned VM, a VM with a TPM and a running backup. */
@Tag("release")
class PatchNightIT extends OperatorStory {
    /** Takes the place of ssh. It passes each command to the test, and gets the exit code back. */
    private static final String RELAY = "ssh() { echo \"$*\"; read -r code; return $code; }\n";

    @Override
    List<String> hosts() {
        return List.of("h1", "h2", "h3");
    }

    @Test
    @Timeout(900)
    void shouldEndAsItBegan() throws Exception {
        pair.type("h1", "liveset ha return-vms yes");
        protect("db");
        protect("pinned");
        order("vm set pinned hosts=h1 maintenance=stop shutdown-timeout=1s");
        define("h1", "sealed", "<tpm><backend type='emulator' version='2.0' persistent_state='yes'/></tpm>");
        Path key = Files.createFile(Files.createDirectories(pair.tpms()
                        .resolve(pair.type("h1", "virsh domuuid sealed").strip() + "/tpm2"))
                .resolve("key"));
        pair.type("h1", "liveset vm protect sealed shutdown-timeout=1s");
        start("sealed", "h1");
        follow("h1", doctor("h1", "cannot migrate"));
        assertEquals("", doctor("h1", "cannot migrate"));
        order("vm set db maintenance=restart");
        Files.writeString(
                directory.resolve("backup.xml"),
                "<domainbackup mode='pull'><server transport='unix' socket='/run/backup.sock'/></domainbackup>");
        pair.type("h1", "virsh backup-begin db backup.xml");
        // The backup ends only when the maintenance has met it.
        pair.type(
                "h1",
                "(until liveset why db | grep -q busy; do sleep 2; done; virsh domjobabort db) >/dev/null 2>&1 &");

        assertEquals(hosts(), runTheLoop());

        for (String vm : List.of("db", "pinned", "sealed")) {
            assertCountsOn(vm);
        }
        assertHas(pair.type("h1", "virsh list --name | grep -v sealed | sort | xargs"), "db pinned");
        assertTrue(Files.exists(key));
        String history = order("--all why db");
        assertHas(history, "a backup");
        assertEquals(
                2,
                history.lines().filter(line -> line.contains("migrated from")).count(),
                history);
        assertFalse(history.contains("went down") || history.contains("restarted on"), history);
        assertHas(order("--all why sealed"), "was shut down on h1 and restarted on");

        assertHas(pair.type("h1", "liveset host maintenance --anyway h3"), "host on h3");
        assertHas(pair.type("h2", "liveset host on --wait h3"), "h3 is online");
    }

    /** Returns the hosts that the loop has rebooted. */
    private List<String> runTheLoop() throws Exception {
        String guide = Files.readString(Path.of("../core/docs/operate/OPERATING.md"));
        int begin = guide.indexOf("    for host in alpha beta gamma");
        String loop = guide.substring(begin, guide.indexOf("\n\n", begin)).replace("alpha beta gamma", "h1 h2 h3");
        Process shell = new ProcessBuilder("bash", "-c", RELAY + loop).start();
        List<String> rebooted = new ArrayList<>();
        try (BufferedReader commands = shell.inputReader(StandardCharsets.UTF_8);
                Writer codes = shell.outputWriter(StandardCharsets.UTF_8)) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", 2);
                String code = "0";
                if (words[1].contains("systemctl reboot")) {
                    pair.powerOff(words[0]);
                    pair.powerOn(words[0]);
                    pair.startDaemon(words[0]);
                    rebooted.add(words[0]);
                } else if (words[1].startsWith("liveset ")) {
                    pair.type(words[0], words[1]);
                } else if (!words[1].startsWith("apt-get ")) {
                    code = pair.type(words[0], "(" + words[1] + ") >/dev/null 2>&1; echo $?")
                            .strip();
                }
                codes.write(code + "\n");
                codes.flush();
            }
        } finally {
            shell.destroyForcibly();
        }
        return rebooted;
    }
}
