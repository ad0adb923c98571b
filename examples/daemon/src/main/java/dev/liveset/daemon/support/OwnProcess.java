package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knows how this process was started, in order to install the tool or to run it in another process. */
public final class OwnProcess {
    /** This name must never change: during an upgrade, one version starts the jar of another by it. */
    public static final String MAIN_CLASS = "dev.liveset.examples.Liveset";

    private OwnProcess() {}

    /** Returns the path of this process's {@code java}. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns a modifiable command line that runs the tool with this process's JVM and class path. */
    public static List<String> command(List<String> jvmOptions) {
        return command(jvmOptions, MAIN_CLASS);
    }

    /** Like {@link #command(List)}, for another main class. */
    public static List<String> command(List<String> jvmOptions, String mainClass) {
        List<String> command = new ArrayList<>();
        command.add(java());
        command.addAll(jvmOptions);
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        command.addAll(List.of("-cp", classPath, mainClass));
        return command;
    }

    /**
     * Returns the jar that this process runs from. Throws {@link LivesetException} if it does not run from a jar.
     *
     * @param verb the subcommand that needs the jar, for the error message
     */
    public static Path jar(String verb) throws URISyntaxException {
        Path self = Path.of(OwnProcess.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        if (!Files.isRegularFile(self)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "Only the packaged tool can be installed: java -jar liveset.jar " + verb);
        }
        return self;
    }
}
