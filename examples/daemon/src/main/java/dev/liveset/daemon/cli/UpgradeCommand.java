package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.LocalPool;
import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
    private static final String INSTALL =
            "set -e; new=$(mktemp); cat >$new; java -jar $new install; rm $new; systemctl daemon-reload; ";
    /**
     * An older progress file belongs to an abandoned run. Its hosts may need another restart, for example for a new
     * key.
     */
    private static final Duration NOTE_LASTS = Duration.ofHours(1);

    @Mixin
    private RunningHost host;

    @Option(names = "--restart", description = "Only restart the daemons; install nothing.")
    private boolean restart;

    @Option(
            names = "--dry-run",
            description = "Only check the configuration file, and that no running host is too old for this version.")
    private boolean dryRun;

    @Mixin
    private RollingRestart rolling;

    @Override
    public Integer call() throws IOException, InterruptedException, URISyntaxException {
        try {
            host.requireUpgradable();
            return dryRun
                    ? host.say("No running host was found to be too old for this version.")
                    : upgrade(rolling.begin(host));
        } catch (LivesetException e) {
            return host.refuse(e.getMessage());
        }
    }

    private int upgrade(PoolView view) throws IOException, InterruptedException, URISyntaxException {
        Path jar = restart ? null : OwnProcess.jar("upgrade");
        Path note = host.directory().resolve(NOTE);
        List<String> done = done(note, what(jar));
        List<HostView> hosts = new ArrayList<>(LocalPool.others(view));
        hosts.add(LocalPool.here(view)); // Last, so that one version of the local agent checks all other hosts.
        for (String name : hosts.stream().map(HostView::name).toList()) {
            if (done.contains(name)) {
                rolling.say(name + " is done already.");
                continue;
            }
            rolling.restart(name, jar == null ? "" : INSTALL, jar);
            Files.writeString(note, name + "\n", StandardOpenOption.APPEND);
        }
        Files.delete(note);
        return host.say("All hosts are done. No VM was stopped.");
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
        PrivateFiles.write(note, what + "\n");
        return List.of();
    }
}
