package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code pool update}, typed on alpha, with three real daemons and stand-ins for ssh and the reboot. */
@Tag("slow")
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PoolUpdateIT {
    private static final String POOL = """
            pool       = Night
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b79
            statefile  = statefile
            vms        = 4
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:%1$d
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:%1$d
            host.gamma = 00000000-0000-4000-8000-00000000000c 127.0.0.3:%1$d
            """;

    private static final String BOOT = """
            #!/bin/sh
            mkdir -p $1.run $1.var
            setsid liveset host --config pool.conf --name $1 --state-dir $1 >>$1.log 2>&1 </dev/null &
            echo $! >$1.pid; touch $1.up
            """;

    /** Runs a script on a machine that has its own {@code /run} and {@code /var/log}. */
    private static final String ON = """
            #!/bin/sh
            exec unshare --mount sh -c 'mount -n --bind $0.run /run && mount -n --bind $0.var /var/log && exec "$@"' "$@"
            """;

    /** Stands in for ssh. A signal to the group in the file {@code session} breaks the connection. */
    private static final String REACH = """
            #!/bin/sh
            [ -e $1.up ] || { echo "No route to $1" >&2; exit 255; }
            setsid -w on $1 sh -c "echo \\$\\$ >session; $2"
            code=$?; [ $code -le 128 ] || code=255; exit $code
            """;

    /** Like a real reboot, it returns before the machine goes down. */
    private static final String POWER_CYCLE = """
            #!/bin/sh
            [ ! -e $1.stuck ] || exit 1
            echo reboot $1 >>done
            setsid sh -c 'sleep 1; rm $0.up; kill -9 $(cat $0.pid); rm -f $0.run/*; sleep 1; boot $0' $1 >/dev/null 2>&1 &
            """;

    /** Runs a command with apt's settings and database from the folder {@code apt}. Its packages write only to /etc/opt. */
    private static final String WITH_APT = """
            #!/bin/sh
            unset DEBIAN_FRONTEND DEBIAN_PRIORITY APT_CONFIG DPKG_FORCE http_proxy
            exec unshare --mount sh -ec '
                for place in /etc/opt /etc/apt /etc/dpkg /var/lib/dpkg /var/lib/apt /var/cache /var/log; do
                    mount -n --bind apt$place $place
                done; exec "$@"' sh "$@"
            """;

    /** Adds the folder {@code NAME_VERSION} to the archive. A third argument names a dependency. */
    private static final String PUBLISH = """
            #!/bin/sh -e
            mkdir -p $1_$2/DEBIAN; control=$1_$2/DEBIAN/control; deb=archive/$1_$2.deb
            printf '%s\\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: nobody' 'Description: made up' \\
                ${3:+"Depends: $3"} >$control
            dpkg-deb -b $1_$2 $deb
            { cat $control; printf '%s\\n' "Filename: ./$1_$2.deb" "Size: $(stat -c %s $deb)" \\
                "SHA256: $(sha256sum <$deb | cut -c-64)" ''; } >>archive/Packages
            """;

    /** Installs version 1, edits a file, and publishes a new kernel, a new version of that file, and a question. */
    private static final String PACKAGES = """
            set -e; umask 022
            mkdir -p archive gamma.var/apt apt/{etc/opt,etc/dpkg,etc/apt/{apt.conf.d,preferences.d,sources.list.d}} \\
                apt/var/{lib/dpkg/{info,updates},lib/apt/lists/partial,cache/{apt/archives/partial,debconf},log/apt}
            : >apt/var/lib/dpkg/status
            echo 'Acquire::Retries "0"; APT::Sandbox::User "root";' >apt/etc/apt/apt.conf
            echo "deb [trusted=yes] file:$PWD/archive ./" >apt/etc/apt/sources.list
            for version in 1 2; do
                mkdir -p virt_$version/{DEBIAN,etc/opt}
                echo "# default $version" >virt_$version/etc/opt/virt.conf; echo /etc/opt/virt.conf >virt_$version/DEBIAN/conffiles
            done
            publish kernel-1 1; publish kernel 1 kernel-1; publish virt 1; publish asking 1
            with-apt sh -c 'apt-get update && apt-get -y install kernel virt asking'
            echo 'listen_tls = 1' >>apt/etc/opt/virt.conf
            mkdir -p asking_2/DEBIAN
            printf '%s\\n' 'Template: asking/restart' 'Type: boolean' 'Description: Restart?' >asking_2/DEBIAN/templates
            printf '%s\\n' '#!/bin/sh' '. /usr/share/debconf/confmodule' 'db_input critical asking/restart' \\
                '[ $? = 30 ] || { echo The question was shown. >&2; exit 1; }' >asking_2/DEBIAN/postinst
            chmod +x asking_2/DEBIAN/postinst
            publish kernel-2 2; publish kernel 2 kernel-2; publish virt 2; publish asking 2
            echo 'deb [trusted=yes] http://127.0.0.1:PORT/ ./' >apt/etc/apt/sources.list.d/down.list
            """;

    private static final String UPDATE = "liveset pool update --state-dir alpha --reach 'reach {host}' ";
    private static final String REBOOTS = "--reboot-by 'power-cycle {host}' ";
    private static final String NOTED = "--run 'echo $LIVESET_HOST >>done' ";

    /** Lasts until the test lets it end. */
    private static final String SLOW =
            "echo begin >>done; until [ -e go ]; do echo working; sleep 0.2; done; echo end >>done' ";

    private Path directory;
    private CliPool shell;

    @BeforeAll
    void startThePool(@TempDir Path temporary) throws Exception {
        directory = temporary;
        shell = new CliPool(directory, List.of("bash", "-c"));
        assumeTrue(shell.type("unshare --mount true").code() == 0, "needs root");
        shell.program("boot", BOOT);
        shell.program("on", ON);
        shell.program("reach", REACH);
        shell.program("power-cycle", POWER_CYCLE);
        Files.writeString(directory.resolve("pool.conf"), POOL.formatted(CliPool.freePort()));
        shell.done("liveset format --pool pool.conf && boot alpha && boot beta && boot gamma");
        shell.await(
                "liveset status --state-dir alpha", text -> text.matches("(?s).*3 of 3 hosts online, master [abg].*"));
        order("ha on");
        order("ha return-vms yes");
        order("vm add web 64MiB maintenance=restart");
        order("--wait vm start web beta");
        order("vm add pinned 64MiB hosts=alpha maintenance=stop");
        order("--wait vm start pinned alpha");
    }

    @BeforeEach
    void forgetTheLastUpdate() throws Exception {
        shell.done("rm -f go; : >done; liveset pool update --state-dir alpha --forget");
    }

    @AfterAll
    void endTheHosts() throws Exception {
        shell.end();
    }

    @Test
    void shouldStopAtAFailedCommandResumeThereAndEndWithTheLocalHost() throws Exception {
        long starts = startsOf("pinned");
        String said = fails(
                UPDATE + REBOOTS
                        + "--run 'echo $LIVESET_HOST >>done; [ $LIVESET_HOST != gamma ] || [ -e go ] || { echo \"no ${host}disk\"; exit 255; }'");
        assertHas(
                said, "no disk", "The exit code is 255.", "gamma, which is in maintenance, and has not been rebooted.");
        assertDone("beta", "reboot beta", "gamma");
        assertHas(Files.readString(directory.resolve("gamma.var/liveset-update.log")), "no disk");
        assertHas(order("status"), "An update has stopped at gamma. Done: beta. Left: gamma, alpha.");

        shell.done("touch go; : >done");
        assertHas(succeeds(resumption(said)), "alpha is rebooting");

        shell.await("ls alpha.run", String::isEmpty);
        shell.await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*pinned +running +alpha.*"));
        assertDone("gamma", "reboot gamma", "alpha", "reboot alpha");
        assertEquals(starts + 1, startsOf("pinned"), "it has waited for its host's boot");
        assertFalse(Files.exists(directory.resolve("alpha/on")));
        shell.await("liveset status --state-dir alpha", text -> text.contains("3 of 3") && !text.contains("An update"));
    }

    @Test
    void shouldTouchNoHostIfOneCannotBeReachedOrEmptied() throws Exception {
        shell.done("rm gamma.up");
        String said = fails(UPDATE + REBOOTS + NOTED);
        shell.done("touch gamma.up");
        assertHas(
                said,
                "No route to gamma",
                "No host was touched.",
                "gamma cannot be checked: It cannot be reached as root");

        order("vm set pinned maintenance=migrate");
        said = fails(UPDATE + REBOOTS + NOTED);
        order("vm set pinned maintenance=stop");
        assertHas(said, "No host was touched.", "pinned");

        order("host cordon alpha");
        said = fails(UPDATE + REBOOTS + NOTED);
        order("host uncordon alpha");
        assertHas(said, "No host was touched.", "alpha is cordoned, so its VMs could not come back.");

        assertHas(fails(UPDATE + NOTED), "--reboot-by");
        assertHas(fails(UPDATE + REBOOTS + NOTED + "delta"), "There is no host 'delta'");
        assertHas(succeeds(UPDATE + REBOOTS + NOTED + "--dry-run"), "web", "pinned", "The update can begin.");
        assertHas(succeeds("liveset host maintenance --state-dir alpha --dry-run --force beta"), "web");
        assertDone();
    }

    @Test
    @Tag("release")
    void shouldTakeNoFurtherHostOutOnceAnotherHasFailed() throws Exception {
        String said = fails(UPDATE + "--no-reboot gamma alpha --run 'echo $LIVESET_HOST >>done; [ -e go ] && exit;"
                + " kill -9 $(cat beta.pid); until liveset host list --state-dir alpha | grep -q \"beta *offline\";"
                + " do sleep 2; done'");
        assertHas(said, "no longer online: beta.", "Stopped at gamma");
        assertDone("gamma");
        order("--wait host on gamma");
        assertHas(order("progress"), "beta is not online");

        shell.done("touch go; rm -f beta.run/*; boot beta");
        order("--wait host on beta");
        assertHas(succeeds(resumption(said)), "The update is done on gamma, alpha.");
    }

    @Test
    void shouldSkipAHostAndARebootOnlyIfTheirConditionsSayNo() throws Exception {
        String update = UPDATE + REBOOTS + NOTED + "beta gamma ";
        assertHas(fails(update + "--only-if no-such-command"), "No host was touched.", "has exited with 127 on beta");

        String said = succeeds(update + "--only-if '[ $LIVESET_HOST = gamma ]' --reboot-if false");

        assertHas(said, "beta is skipped: it has nothing to install.", "The update is done on gamma.");
        assertDone("gamma");
    }

    @Test
    void shouldReallyPatchWithTheCommandOfTheGuide() throws Exception {
        assumeTrue(
                shell.type("command -v apt-get && ls /usr/share/debconf/confmodule")
                                .code()
                        == 0,
                "needs Debian");
        String command = Files.readString(Path.of("../core/docs/operate/OPERATING.md"))
                .split("# Patch all hosts\n\n    liveset pool update ", 2)[1]
                .split("\n\n", 2)[0];
        assertHas(
                shell.type("liveset pool update --help").text().replaceAll("\\s", ""),
                command.replaceAll("[\\s\\\\]", ""));
        shell.program("with-apt", WITH_APT);
        shell.program("publish", PUBLISH);
        shell.done(PACKAGES.replace("PORT", String.valueOf(CliPool.freePort())));
        String update =
                "env TERM=xterm liveset pool update --state-dir alpha --reach 'with-apt reach {host}' " + REBOOTS;

        assertHas(fails(update + "gamma " + command), "Connection refused", "has not been rebooted");
        assertDone();
        shell.done("rm apt/etc/apt/sources.list.d/down.list");
        succeeds(update + "gamma " + command);

        assertDone("reboot gamma");
        assertEquals(
                "asking 2 ii, kernel 2 ii, kernel-1 1 ii, kernel-2 2 ii, virt 2 ii, ",
                shell.type("with-apt dpkg-query -W -f '${Package} ${Version} ${db:Status-Abbrev}, '")
                        .text()
                        .replace(" ,", ","));
        assertHas(Files.readString(directory.resolve("apt/etc/opt/virt.conf")), "listen_tls");
        assertHas(Files.readString(directory.resolve("gamma.var/liveset-update.log")), "Setting up kernel-2");
    }

    @Test
    void shouldAdviseItsOwnOptionForAMissedTarget() throws Exception {
        order("ha tolerate 2");
        String said = fails(UPDATE + REBOOTS + NOTED);
        String forced = succeeds(UPDATE + REBOOTS + NOTED + "--anyway --dry-run");
        order("ha tolerate 0");

        assertHas(said, "add --anyway to the update", "No host was touched.");
        assertFalse(said.contains("liveset host maintenance"), said);
        assertHas(forced, "The update can begin.");
    }

    @Test
    void shouldLetTheCommandFinishAfterABrokenConnection() throws Exception {
        String said = fails(UPDATE + "--no-reboot gamma --run '[ -e go ] || kill -HUP -$(cat session); " + SLOW);
        assertHas(said, "was lost. It may still be running there", "gamma, which is in maintenance");

        shell.done(on(resumption(said)) + " >resumed 2>&1 &");
        shell.await("cat resumed", text -> text.contains("An earlier update is still running here."));
        assertHas(fails(UPDATE + REBOOTS + NOTED + "beta"), "Another update is under way, at gamma.", "--forget");
        shell.done("touch go");

        shell.await("cat resumed", text -> text.contains("The update is done on gamma."));
        assertDone("begin", "end", "begin", "end");
    }

    @Test
    @Tag("release")
    void shouldSayHowToResumeAfterCtrlCAndAFailedRebootOfTheLocalHost() throws Exception {
        shell.done("setsid env --default-signal on alpha " + UPDATE + REBOOTS + "alpha --run '" + SLOW
                + ">stopped 2>&1 & echo $! >group");
        shell.await("cat stopped", text -> text.contains("working"));
        shell.done("kill -INT -$(cat group)");
        String said = shell.await("cat stopped", text -> text.contains("To resume: "));
        assertHas(said, "The update was interrupted.", "alpha, which is in maintenance");

        shell.done("touch go alpha.stuck");
        said = fails(resumption(said));
        shell.done("rm alpha.stuck");
        assertHas(said, "has failed on alpha", "its reboot is not confirmed");
        assertDone("begin", "end", "begin", "end");
        assertFalse(Files.exists(directory.resolve("alpha/on")));

        assertHas(succeeds(lineAfter("To bring it back as it is: ", said)), "alpha is online");
    }

    @Test
    @Tag("release")
    void shouldSayWhereItStoppedIfTheNoteForTheLocalBootCannotBeRemoved() throws Exception {
        String said = fails(UPDATE + NOTED + "--reboot-by 'rm alpha/on; mkdir -p alpha/on/full; false' alpha");
        shell.done("rm -r alpha/on");
        assertHas(said, "has failed on alpha", "Delete ", "its reboot is not confirmed");

        assertHas(succeeds(lineAfter("To bring it back as it is: ", said)), "alpha is online");
    }

    private static String on(String command) {
        return "on alpha " + command;
    }

    private String fails(String command) throws Exception {
        return exits(1, command);
    }

    private String succeeds(String command) throws Exception {
        return exits(0, command);
    }

    private String exits(int code, String command) throws Exception {
        CliPool.Answer answer = shell.type(on(command));
        System.out.println(answer.text());
        assertEquals(code, answer.code(), answer::text);
        return answer.text();
    }

    private static String resumption(String said) {
        return lineAfter("To resume: ", said);
    }

    private static String lineAfter(String start, String said) {
        assertHas(said, start);
        return said.split(start, 2)[1].lines().findFirst().orElseThrow();
    }

    private String order(String words) {
        Reply reply = ControlClient.ask(directory.resolve("alpha"), List.of(words.split(" ", -1)));
        assertEquals(0, reply.code(), reply::text);
        return reply.text();
    }

    private long startsOf(String vm) throws Exception {
        return Files.readAllLines(directory.resolve("alpha.log")).stream()
                .filter(line -> line.endsWith(" " + vm + " started"))
                .count();
    }

    private void assertDone(String... steps) throws Exception {
        assertEquals(List.of(steps), Files.readAllLines(directory.resolve("done")));
    }

    private static void assertHas(String text, String... parts) {
        List.of(parts).forEach(part -> assertTrue(text.contains(part), () -> part + " is not in:\n" + text));
    }
}
