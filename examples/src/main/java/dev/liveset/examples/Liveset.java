package dev.liveset.examples;

import dev.liveset.daemon.admin.NativeLibrary;
import dev.liveset.daemon.cli.XeCommand;
import dev.liveset.daemon.fence.FenceAgentCommand;
import dev.liveset.io.JavaInstallation;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The main class of the {@code liveset} command. All the work is done by its subcommands. */
@Command(
        name = "liveset",
        description = "Runs, administers and simulates pools of hosts with high availability for virtual machines.",
        mixinStandardHelpOptions = true,
        versionProvider = Liveset.Version.class,
        customSynopsis = "liveset [-hV] [COMMAND]",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:success", "1:the command failed, or a check did not pass", "2:invalid command line"})
public final class Liveset implements Runnable {
    @Spec
    private CommandSpec spec;

    /** Prints the usage when no subcommand is given. */
    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /**
     * @param arguments the command line; {@code --help} lists what it takes
     */
    public static void main(String[] arguments) {
        JavaInstallation.outliveUpdates();
        NativeLibrary.preferInstalled();
        // Under cron or systemd, the locale would print the names as question marks.
        System.setOut(new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        refuseGarbled(arguments);
        System.exit(execute(arguments));
    }

    /** Returns the exit code. */
    static int execute(String... arguments) {
        // No option has such a type, and picocli would load them all.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        List<String> words = new ArrayList<>(List.of(arguments));
        if (!words.isEmpty() && XeCommand.knows(words.get(0))) {
            words.add(0, "xe");
        }
        return Commands.parserFor(words)
                .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8))
                .execute(words.toArray(String[]::new));
    }

    /** Rejects an argument that Java could not decode, because a damaged name could match something else. */
    private static void refuseGarbled(String... arguments) {
        for (String argument : arguments) {
            if (argument.indexOf('\uFFFD') >= 0) {
                System.err.println(
                        "The current locale cannot represent '" + argument + "'; set LC_ALL=C.UTF-8 and try again.");
                // The callers of a fence agent read the usual code as "the host is off".
                boolean isAgent = arguments[0].equals(FenceAgentCommand.NAME);
                System.exit(isAgent ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.USAGE);
            }
        }
    }

    /** The version that the build wrote into the jar. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = Liveset.class.getPackage().getImplementationVersion();
            return new String[] {"liveset " + (version == null ? "(not from a jar)" : version)};
        }
    }
}
