package dev.liveset.tools.statefile;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.codec.formats.PoolUndo;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.runtime.host.NewDiskNote;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code liveset statefile undo}: reverts a configuration change that prevents the hosts from starting. */
@Command(
        name = "undo",
        description = {
            "Reverts the last change of the pool's hosts, timings or policy, if the pool cannot start with it.",
            "Stop all hosts first: the command is refused while any host writes to the statefile. The"
                    + " pool keeps its VMs and its current statefile."
        },
        mixinStandardHelpOptions = true)
public final class UndoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = {"--pool", "--config"},
            required = true,
            paramLabel = "FILE",
            description = "The pool file, or the file of any host of the pool.")
    private Path pool;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The pool's keys; by default those that a host with this pool file uses.")
    private Path keyFile;

    @Option(names = "--dry-run", description = "Only show what the pool would return to.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        PoolFile file = HostFile.pool(pool);
        Path keyPath = keyFile == null ? HostFile.keyFile(pool) : keyFile;
        PoolKeys found = KeyOption.orBeside(keyPath, file.statefile());
        PoolKeys keys = keyPath == null && !found.isPresent() ? KeyOption.copyOf(pool) : found;
        Function<String, PoolConfig> newestOn = name -> newestOn(file, name, keys);
        Path stateDirectory = HostFile.stateDirectory(pool);
        PoolConfig last = stateDirectory == null
                ? PoolEditions.follow(file.pool(), newestOn)
                : NewDiskNote.follow(file.pool(), stateDirectory, newestOn);
        PrintWriter out = spec.commandLine().getOut();
        try (StatefileVdi vdi = StatefileDisk.open(file.with(last).statefile())) {
            PoolConfig restored = PoolUndo.plan(vdi, file.pool(), keys);
            if (!dryRun) {
                StatefileDisk.announceWatch(
                        vdi, Duration.ofNanos(restored.timings().statefileTimeoutNanos()));
                restored = PoolUndo.takeBack(vdi, file.pool(), keys);
            }
            out.println(
                    dryRun
                            ? "The pool would return to:"
                            : "The last change was reverted. Start the hosts. The pool now has:");
            describe(restored, out);
        }
        out.flush();
        return 0;
    }

    /** Null when the disk cannot be read; opening it then reports why. */
    private static PoolConfig newestOn(PoolFile file, String name, PoolKeys keys) {
        try (StatefileVdi disk = StatefileDisk.open(file.disk(name))) {
            return PoolEditions.read(disk, file.pool(), keys).newest(0);
        } catch (IOException | LivesetException e) {
            return null;
        }
    }

    private static void describe(PoolConfig pool, PrintWriter out) {
        for (HostConfig host : pool.hosts()) {
            if (!host.isVacant()) {
                StringBuilder line = new StringBuilder("  host " + host.name());
                host.addresses()
                        .forEach(address -> line.append(" " + address.getHostString() + ":" + address.getPort()));
                out.println(PlainText.of(line.toString()));
            }
        }
        out.printf(
                Locale.ROOT,
                "  policy %s, watchdog timeout %.1f s%n",
                pool.policy().name().toLowerCase(Locale.ROOT),
                pool.timings().watchdogTimeoutNanos() / 1e9);
    }
}
