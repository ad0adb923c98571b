package dev.liveset.tools.statefile;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code liveset statefile}: groups the statefile commands. Only {@code format}, {@code undo} and {@code
 * set-pool-state} write.
 */
@Command(
        name = "statefile",
        description = "Inspects or changes a statefile of Liveset or xhad.",
        mixinStandardHelpOptions = true,
        subcommands = {
            DumpCommand.class,
            WatchCommand.class,
            DiffCommand.class,
            SetPoolStateCommand.class,
            FormatCommand.class,
            UndoCommand.class
        })
public final class StatefileCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "Missing subcommand: dump, watch, diff, set-pool-state, format or undo.");
    }
}
