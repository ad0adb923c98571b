package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The installed unit: what systemd does to the agent, and what becomes of its VM. */
@Tag("slow")
@Timeout(400)
class SystemdIT {
    private static final String POOL = """
            pool       = Trial
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b79
            vms        = 10
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:21694
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:21694
            """;

    /**
     * One unit for each host, because both are on this machine. An installation under another root has no class
     * archive, so it borrows that of the tests.
     */
    private static final String INSTALL = """
            set -e
            liveset install --root machine
            sed -i -e 's,/usr/local/lib/liveset/liveset.jar,%s,' -e 's,/var/cache/liveset/classes.jsa,%s,' \\
                machine/usr/local/bin/liveset machine/etc/systemd/system/liveset.service
            for host in alpha beta; do
                sed -e "s,/usr/local/bin,$PWD/machine&," -e "s,/etc/liveset.conf,$PWD/$host.conf," \\
                    -e "s,host stop,host stop --config $PWD/$host.conf," \\
                    -e "/^Type=/a StandardOutput=append:$PWD/$host.log" \\
                    machine/etc/systemd/system/liveset.service >units/liveset-$host.service
                cp pool.conf $host.conf
                echo "statefile = $PWD/statefile" >>$host.conf
                echo "name = $host" >>$host.conf
                echo "state-dir = $PWD/$host" >>$host.conf
            done
            liveset format --pool alpha.conf
            systemctl daemon-reload
            systemctl set-environment PATH="$PWD:$PATH"
            systemctl start liveset-alpha liveset-beta
            """.formatted(PackagedTool.JAR, PackagedTool.archive());

    private static final String MAIN_PID = "$(systemctl show -P MainPID liveset-beta)";

    /** The interim process ends without taking over, as it does if a migration has begun since the check. */
    private static final String RESTART_WHOSE_FIRST_TRY_FAILS = """
            systemctl restart liveset-beta &
            until interim=$(pgrep -f "$PWD/beta.conf [-]-stands-in-for"); do sleep .02; done
            kill -9 $interim && wait $!
            """;

    @TempDir
    Path directory;

    private PrivateSystemd systemd;
    private CliPool hosts;

    @BeforeEach
    void startThePool() throws Exception {
        systemd = new PrivateSystemd(Files.createDirectory(directory.resolve("units")));
        hosts = new CliPool(directory, systemd.shell());
        hosts.program("systemctl", "#!/bin/sh\nexec /usr/bin/systemctl --user \"$@\"\n");
        hosts.program("java", "#!/bin/sh\nexec '" + System.getProperty("java.home") + "/bin/java' \"$@\"\n");
        Files.writeString(directory.resolve("pool.conf"), POOL);
        hosts.done(INSTALL);
        awaitBothIn();
        hosts.done("liveset ha on --config alpha.conf && liveset vm add web 64 MiB --config alpha.conf"
                + " && liveset vm start web beta --config alpha.conf");
        hosts.await("liveset vm list --config alpha.conf", text -> text.matches("(?s).*web +running +beta.*"));
    }

    @AfterEach
    void endAll() throws Exception {
        if (systemd != null) {
            systemd.close();
        }
    }

    private void awaitBothIn() throws Exception {
        hosts.await("liveset status --config beta.conf", text -> text.contains("2 of 2 hosts online"));
    }

    /** The stand-in answers too, until the unit's own process has taken the host over. */
    private void awaitTheUnitsProcess() throws Exception {
        hosts.await(
                "grep -cw \"starting, process " + MAIN_PID + "\" beta.log",
                text -> text.strip().equals("1"));
        awaitBothIn();
    }

    private void awaitBetaGone() throws Exception {
        hosts.await("liveset vm list --config alpha.conf", text -> text.matches("(?s).*web +running +alpha.*"));
        hosts.await(
                "liveset status --config beta.conf",
                text -> text.matches("(?s).*(does not answer|Liveset is not running).*"));
        hosts.done("grep -q 'beta has left the pool' beta.log || ! cat beta.log");
        assertEquals(2, hosts.instances().size());
    }

    @Test
    void shouldKeepTheVmAtARestartAndMoveItAtAStop() throws Exception {
        List<String> first = hosts.instances();
        hosts.done("systemctl restart liveset-beta");
        awaitTheUnitsProcess();
        assertEquals(first, hosts.instances(), "after a restart\n" + hosts.logs());

        hosts.done(RESTART_WHOSE_FIRST_TRY_FAILS);
        awaitTheUnitsProcess();
        assertEquals(first, hosts.instances(), "after a second try\n" + hosts.logs());

        hosts.done("kill -9 " + MAIN_PID);
        awaitTheUnitsProcess();
        assertEquals(first, hosts.instances(), "after a crash\n" + hosts.logs());

        hosts.done("systemctl stop liveset-beta");
        awaitBetaGone();
    }

    @Test
    void shouldMoveTheVmAtAStopRightAfterARestart() throws Exception {
        hosts.done("systemctl restart liveset-beta && systemctl stop liveset-beta");
        awaitBetaGone();
    }

    @Test
    void shouldEndTheStandInAtAStopWhileTheUnitHasNoProcess() throws Exception {
        hosts.done("sed -i s/^RestartSec=.*/RestartSec=1h/ units/liveset-beta.service && systemctl daemon-reload");
        hosts.done("systemctl restart liveset-beta && kill -9 " + MAIN_PID);
        hosts.await("systemctl show -P SubState liveset-beta", text -> text.contains("auto-restart"));
        hosts.done("systemctl stop liveset-beta");
        awaitBetaGone();
    }
}
