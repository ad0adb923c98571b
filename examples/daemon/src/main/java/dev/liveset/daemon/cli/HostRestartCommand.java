package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.daemon.commands.Handover;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.Backoff;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code liveset host restart}: restarts a host's daemon while its VMs keep running. */
@Command(
        name = "restart",
        description = {
            "Restarts a host's daemon, for example with a new version. Its VMs keep running and the host"
                    + " stays in the pool.",
            "Returns when the new daemon has joined the pool or, for a host that is off, as soon as it responds."
        },
        mixinStandardHelpOptions = true)
public final class HostRestartCommand implements Callable<Integer> {
    static final String UNIT = "liveset";
    private static final String BY_SYSTEMD = "systemctl restart " + UNIT;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);

    @Mixin
    private RunningHost host;

    @Mixin
    private RemoteShell remote;

    @Parameters(arity = "0..1", paramLabel = "HOST", description = "The host; by default the one on this machine.")
    private String name;

    @Option(
            names = "--by",
            paramLabel = "COMMAND",
            defaultValue = BY_SYSTEMD,
            description = "The command that starts the new process; '${DEFAULT-VALUE}' by default.")
    private String by;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return remote.order(host, name, this::restartHere, "host", "restart", name, "--by", by);
    }

    private int restartHere() throws IOException, InterruptedException {
        if (name != null) {
            host.answer("host", "here", "host=" + name);
        }
        long former = host.processId();
        SystemdUnit unit = by.equals(BY_SYSTEMD) ? new SystemdUnit(UNIT) : null;
        if (unit != null && !unit.isProcess(former)) {
            // Otherwise a command meant for a trial host would restart the real host of this machine.
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The daemon (process " + former + ") was not started by the systemd unit " + UNIT
                            + ". Use --by COMMAND to give the command that restarts it.");
        }
        host.requireUpgradable();
        host.pauseRebalancing();
        Reply check = host.reply("host", Handover.CHECK);
        boolean isOff = Files.exists(host.directory().resolve(StatePaths.OFF))
                || host.reply("host", "staying-out").code() == 0;
        // systemd cannot call a restart off. A daemon that is out of the pool needs no handover.
        if (check.code() == 1 && host.isIn()) {
            return host.refuse("The daemon was not restarted. " + check.text());
        }
        long limitNanos = host.patienceNanos(TIMEOUT_NANOS);
        long asked = former;
        boolean isNew = false;
        Process command = new ProcessBuilder("/bin/sh", "-c", by).inheritIO().start();
        long lastSeen = System.nanoTime();
        long gap = 0;
        long begun = lastSeen;
        Backoff backoff = new Backoff();
        while (System.nanoTime() - begun < limitNanos) {
            long process = process();
            long now = System.nanoTime();
            if (process > 0) {
                gap = Math.max(gap, now - lastSeen);
                lastSeen = now;
            }
            // An interim process runs the host until the unit's new process takes over.
            if (process > 0 && process != asked) {
                asked = process;
                InterimProcess.awaitAgent(host.directory());
                lastSeen = System.nanoTime();
                begun = lastSeen; // Each process gets the whole time to start and join.
                isNew = process != former && (unit == null || unit.isProcess(process));
            }
            if (isNew && process > 0 && (isOff || host.isIn())) {
                return host.say(
                        String.format(Locale.ROOT, "The daemon was restarted, with a gap of %.1f s.", gap / 1e9));
            }
            if (!command.isAlive() && command.exitValue() != 0) {
                return host.refuse("'" + by + "' failed with exit code " + command.exitValue() + ".");
            }
            backoff.pause();
        }
        return host.refuse("The new daemon has not joined the pool yet. Check its log: journalctl -u liveset");
    }

    /** The id of the host's process; 0 while no process answers. */
    private long process() {
        try {
            return host.processId();
        } catch (LivesetException e) {
            return 0;
        }
    }
}
