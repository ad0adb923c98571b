package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.ShellWords;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.daemon.support.TimeText;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code liveset upgrade}: upgrades or restarts the hosts of the pool one at a time. */
@Command(
        name = "upgrade",
        description = {
            "Installs this version on all hosts of the pool, one at a time, while the VMs keep running.",
            "Uses ssh to reach the other hosts. Before each host, it checks that the pool could tolerate"
                    + " losing that host. If not, it stops and explains why; run the same command again to resume."
        },
        mixinStandardHelpOptions = true)
public final class UpgradeCommand implements Callable<Integer> {
    private static final String NOTE = "upgrade";
    private static final String BY_UNIT = "liveset host restart";
    /**
     * An older progress file belongs to an abandoned run. Its hosts may need another restart, for example for a new
     * key.
     */
    private static final Duration NOTE_LASTS = Duration.ofHours(1);

    private static final long POLL_MILLIS = 1_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    @Mixin
    private RunningHost host;

    @Option(names = "--restart", description = "Only restart the daemons; install nothing.")
    private boolean restart;

    @Mixin
    private RemoteShell remote;

    @Option(
            names = "--restart-by",
            paramLabel = "COMMAND",
            defaultValue = BY_UNIT,
            description = "The command that restarts a host's daemon and waits until it has rejoined;"
                    + " '${DEFAULT-VALUE}' by default.")
    private String restartBy;

    @Option(
            names = "--anyway",
            description = "Continue even if some VMs could not be restarted should a host fail during the upgrade.")
    private boolean anyway;

    private PrintWriter out;

    @Override
    public Integer call() throws IOException, InterruptedException, URISyntaxException {
        out = host.progress();
        if (restartBy.equals(BY_UNIT)
                && !host.isDefaultHost()
                && !new SystemdUnit(HostRestartCommand.UNIT).isProcess(host.processId())) {
            // Trial hosts may have the names of real machines.
            return host.refuse("This host is not run by the systemd unit " + HostRestartCommand.UNIT
                    + ". Use --reach and --restart-by to give the commands that reach and restart its hosts.");
        }
        Path jar = restart ? null : OwnProcess.jar("upgrade");
        Path note = host.directory().resolve(NOTE);
        List<String> done = done(note, what(jar));
        String here = host.answer("host", "name");
        List<String> hosts =
                new ArrayList<>(host.answer("host", "names").lines().toList());
        hosts.remove(here);
        hosts.add(here); // Last, so that one version of the local agent checks all other hosts.
        for (String name : hosts) {
            if (done.contains(name)) {
                say(name + " is done already.");
                continue;
            }
            String trouble = awaitReady(name);
            if (trouble != null) {
                return host.refuse("Stopped before " + name + ":\n" + trouble
                        + "\nRun the same command again to resume with " + name + ".");
            }
            say(name + " ...");
            if (run(name, name.equals(here), jar) != 0) {
                return host.refuse(
                        "Stopped at " + name + ". See 'liveset status' there. Run the same command again to resume.");
            }
            Files.writeString(note, name + "\n", StandardOpenOption.APPEND);
        }
        Files.delete(note);
        return host.say("All hosts are done. No VM was stopped.");
    }

    private void say(String line) {
        out.println(line);
        out.flush();
    }

    private static String what(Path jar) throws IOException {
        return jar == null ? "restart" : Files.size(jar) + " " + Files.getLastModifiedTime(jar);
    }

    /** Returns the hosts that an unfinished run of the same upgrade has completed, or starts a new progress file. */
    private static List<String> done(Path note, String what) throws IOException {
        boolean isRecent = Files.exists(note)
                && Files.getLastModifiedTime(note).toInstant().plus(NOTE_LASTS).isAfter(Instant.now());
        List<String> lines = isRecent ? Files.readAllLines(note) : List.of();
        if (!lines.isEmpty() && lines.get(0).equals(what)) {
            return lines.subList(1, lines.size());
        }
        Files.writeString(note, what + "\n");
        return List.of();
    }

    /** Waits until the host may be restarted and returns null, or returns the reason why it still may not. */
    private String awaitReady(String name) throws InterruptedException {
        long begun = System.nanoTime();
        long limitNanos = host.patienceNanos(TIMEOUT_NANOS);
        boolean isTold = false;
        while (true) {
            String trouble;
            try {
                Reply reply = host.reply("host", "may-restart", name);
                trouble = reply.code() == 0 || anyway && reply.text().contains("--anyway") ? null : reply.text();
            } catch (LivesetException e) {
                trouble = e.getMessage();
            }
            if (trouble == null || System.nanoTime() - begun > limitNanos) {
                return trouble;
            }
            if (!isTold) {
                isTold = true;
                say("Waiting up to " + TimeText.duration(limitNanos / 1_000_000) + " before " + name + ": "
                        + trouble.lines().findFirst().orElse(""));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private int run(String name, boolean here, Path jar) throws IOException, InterruptedException {
        String script = restartBy.replace(RemoteShell.HOST, ShellWords.quote(name));
        if (jar != null) {
            script = "set -e; new=$(mktemp); cat >$new; java -jar $new install; rm $new; systemctl daemon-reload; "
                    + script;
        }
        Reply reply = RemoteShell.run(here ? List.of("/bin/sh", "-c") : remote.shellOn(name), script, jar);
        reply.text().lines().forEach(line -> say("  " + line));
        return reply.code();
    }
}
