package dev.liveset.daemon.setup;

import static dev.liveset.LivesetException.invalid;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code liveset pool token}: prints the command with which another host joins. */
@Command(
        name = "token",
        description = "Prints the command with which another machine joins this pool. Its token expires, and does"
                + " not contain the pool's key.",
        mixinStandardHelpOptions = true)
public final class PoolTokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = HostSetup.CONFIG,
            description = "The local host's configuration file; ${DEFAULT-VALUE} by default.")
    private Path config;

    @Mixin
    private TokenOptions token;

    @Override
    public Integer call() throws IOException {
        Settings settings = Settings.read(config);
        if (!settings.keys().isPresent()) {
            throw invalid("A token needs a pool with a key. Add the host with 'liveset host add' instead.");
        }
        spec.commandLine().getOut().println(token.instructions(JoinToken.shared(settings, config), settings.keys(), 1));
        spec.commandLine().getOut().flush();
        return 0;
    }
}
