package dev.liveset.daemon.config;

import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;

/** The daemon's own parser, with which the set-up commands check a configuration before they write it. */
@FunctionalInterface
public interface HostFileParser {
    /** Throws {@link dev.liveset.LivesetException} if the daemon would refuse the file. */
    PoolFile parse(Path file);

    /** Returns the parser that the tool's factory supplies. */
    static HostFileParser of(CommandSpec command) {
        try {
            return command.root().commandLine().getFactory().create(HostFileParser.class);
        } catch (Exception e) {
            throw new IllegalStateException("the tool's factory has no parser for the daemon's configuration", e);
        }
    }
}
