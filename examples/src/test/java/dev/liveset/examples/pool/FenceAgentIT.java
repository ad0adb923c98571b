package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.config.PoolFile;
import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two daemons in liveset-only mode, with the real Pacemaker and a reader of the event stream as their clients. */
@Tag("slow")
@Timeout(300)
class FenceAgentIT {
    private static final String INSTALL = """
            set -e
            liveset install --root machine
            sed -i "s,exec java,exec '$JAVA',; s,/usr/local,$PWD/machine/usr/local," \\
                machine/usr/sbin/fence_liveset machine/usr/local/bin/liveset
            cp machine/usr/sbin/fence_liveset agents/
            (umask 077; echo 000102030405060708090a0b0c0d0e0f >key)
            echo "key-file = $PWD/key" >>pool.conf
            printf 'liveset-only = yes\\ntrust-keeper = yes\\n' >>pool.conf
            liveset format --pool pool.conf --key-file key
            """;

    @TempDir
    Path directory;

    private CliPool shell;

    @Test
    void shouldConfirmAFenceToPacemakerOnlyOnProof() throws Exception {
        try (PrivatePacemaker pacemaker = new PrivatePacemaker(Files.createDirectory(directory.resolve("agents")))) {
            shell = new CliPool(directory, pacemaker.shell());
            Files.writeString(directory.resolve("pool.conf"), PoolFile.EXAMPLE);
            shell.done("JAVA='" + Path.of(System.getProperty("java.home"), "bin", "java") + "'\n" + INSTALL);
            start("lab1");
            start("lab2");
            shell.await("/usr/sbin/stonith_admin --list-registered && echo answers", text -> text.contains("answers"));
            register("patient", 100);
            String first = awaitBothAlive();
            shell.done("liveset events --follow --state-dir lab1 >events.json 2>events.log &");
            shell.await("cat events.json", text -> text.contains("\"master\""));
            shell.done("/usr/sbin/stonith_admin --query patient");
            shell.await("liveset status --state-dir lab1", text -> text.matches("(?s).*Liveset-only.*No problems.*"));

            shell.done("kill -9 $(cat lab2.pid)");
            shell.done("/usr/sbin/stonith_admin --reboot lab2 --timeout 110");
            assertEquals(new CliPool.Answer(2, "Status: OFF\n"), agent("action=status\\nport=lab2\\nagent=ignored"));
            assertTrue(agent("action=list-status").text().matches("lab1,.*,ON\nlab2,.*,OFF\n"));
            shell.done("/usr/sbin/stonith_admin --fence lab2 --timeout 110");
            shell.await("cat events.json", text -> text.contains(event(first, "FENCED")));

            // The fence of the first incarnation says nothing about the second.
            start("lab2");
            assertEquals(0, agent("action=on\\nplug=lab2\\npower_timeout=100").code());
            String second = awaitBothAlive();
            shell.done("/usr/sbin/stonith_admin --deregister patient");
            register("hasty", 2);
            assertNotEquals(
                    0,
                    shell.type("/usr/sbin/stonith_admin --reboot lab2 --timeout 10")
                            .code());
            shell.await("cat fencer.log", text -> text.contains("Failed: lab2 is ALIVE (incarnation " + second));

            // A reader that saw only the start resumes on the other host, and misses nothing.
            String cursor = "$(sed -n '/\"master\"/ { s/.*\"cursor\":\"//; s/\"}//p; q }' events.json)";
            List<String> missed = shell.await(
                            "liveset events --state-dir lab2 --after " + cursor, text -> text.contains("ALIVE"))
                    .lines()
                    .filter(line -> line.contains("\"event\":\"fate\""))
                    .toList();
            assertTrue(missed.get(0).contains(event(first, "FENCED")), missed::toString);
            assertTrue(missed.get(1).contains(event(second, "ALIVE")), missed::toString);
        }
    }

    private void start(String host) throws Exception {
        shell.done("liveset host --config pool.conf --name %1$s --state-dir %1$s >>%1$s.log 2>&1 </dev/null &"
                        .formatted(host)
                + "\necho $! >" + host + ".pid");
    }

    private void register(String device, int seconds) throws Exception {
        shell.done("/usr/sbin/stonith_admin --register " + device + " --agent fence_liveset -o config=$PWD/pool.conf"
                + " -o power_timeout=" + seconds + " -o pcmk_reboot_retries=1");
    }

    /** Returns the incarnation of lab2. */
    private String awaitBothAlive() throws Exception {
        String both = "(?s).*lab1: alive.*lab2: alive \\(incarnation (\\d+).*";
        return shell.await("liveset fate --state-dir lab1", text -> text.matches(both))
                .replaceFirst(both, "$1");
    }

    private static String event(String incarnation, String fate) {
        return "\"incarnation\":" + incarnation + ",\"fate\":\"" + fate + "\"";
    }

    private CliPool.Answer agent(String options) throws Exception {
        return shell.type("printf \"config=$PWD/pool.conf\\n" + options + "\\n\" | /usr/sbin/fence_liveset");
    }
}
