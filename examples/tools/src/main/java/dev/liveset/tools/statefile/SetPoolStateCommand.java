package dev.liveset.tools.statefile;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.internal.PoolState;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset statefile set-pool-state}: writes the pool state, for example INVALID to stop HA on all hosts. */
@Command(
        name = "set-pool-state",
        description = "Writes the pool state to a statefile. INVALID stops HA on the whole pool. Needs --force.",
        mixinStandardHelpOptions = true)
final class SetPoolStateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "The statefile.")
    private Path file;

    @Parameters(index = "1", paramLabel = "STATE", description = "One of ${COMPLETION-CANDIDATES}.")
    private PoolState state;

    @Option(names = "--force", description = "Confirm the write. Every running host of the pool acts on it.")
    private boolean force;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The pool's keys; by default those beside the statefile.")
    private Path keyFile;

    @Override
    public Integer call() throws IOException {
        if (!force) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "Every running host of the pool acts on the state in " + file + ". Use --force to write it.");
        }
        if (state == PoolState.INIT || state == PoolState.NONE) {
            // Both claim that no liveset exists. The other states are meant for running hosts.
            StatefileDisk.requireNoWriters(file, Duration.ZERO);
        }
        try (StatefileVdi vdi = StatefileDisk.open(file)) {
            StatefileFormat.setPoolState(vdi, state, KeyOption.orBeside(keyFile, file));
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("The pool state is " + state + ".");
        out.flush();
        return 0;
    }
}
