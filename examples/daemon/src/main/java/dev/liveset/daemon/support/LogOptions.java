package dev.liveset.daemon.support;

import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import picocli.CommandLine.Option;

/** The logging options that the subcommands share. */
public final class LogOptions {
    @Option(
            names = {"-v", "--verbose"},
            description = "Log to standard error.")
    private boolean verbose;

    @Option(names = "--log-file", paramLabel = "FILE", description = "Append the debug log to this file.")
    private Path file;

    public boolean verbose() {
        return verbose;
    }

    /** The file that was named, if any. */
    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** Turns logging off for a command without these options, so that it does not pay for the start of Logback. */
    public static void off() {
        new LogOptions().apply();
    }

    /** Takes effect only before the first line is logged. */
    public void apply() {
        try {
            if (file != null && !Files.exists(file)) {
                PrivateFiles.createDirectories(file.toAbsolutePath().getParent());
                PrivateFiles.touch(file);
            }
        } catch (IOException e) {
            // Logback reports a file that it cannot write, and the command runs without it.
        }
        System.setProperty("liveset.log.console", verbose ? "INFO" : "OFF");
        System.setProperty("liveset.log.level", file == null ? "OFF" : "DEBUG");
        System.setProperty("liveset.log.file", file == null ? "/dev/null" : file.toString());
        if (!verbose && file == null && System.getProperty("logback.configurationFile") == null) {
            // Logback takes a third of a second to start, and a host that has crashed must be back soon.
            System.getProperties().putIfAbsent("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
            System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
        }
        // Initialize SLF4J now: it prints warnings if several threads log while it is starting.
        LoggerFactory.getILoggerFactory();
    }
}
