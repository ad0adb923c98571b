package dev.liveset.daemon.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.OwnProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Tries whether this release could replace the running daemon. Otherwise that daemon would end for a successor that
 * cannot start. The trial is a process with the daemon's own options and working directory, so it reads the file as the
 * successor will.
 */
public final class UpgradeCheck {
    /** The option with which {@code liveset host} only checks whether it could start. */
    public static final String OPTION = "--check";

    private static final String CONFIG = "--config";
    private static final List<String> JVM = List.of(
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED");

    private UpgradeCheck() {}

    static void run(Path file, Path stateDirectory) throws IOException, InterruptedException {
        // A file that cannot be parsed may name another state directory, and so hide the running daemon.
        SettingsFile.read(file);
        if (!ControlClient.isAnswered(stateDirectory)) {
            return;
        }
        Path process = processOf(stateDirectory);
        List<String> own = process == null ? List.of() : argumentsOf(process);
        List<String> command = OwnProcess.command(JVM);
        command.addAll(withConfig(
                own.isEmpty() ? List.of("host", CONFIG, "", "--state-dir", stateDirectory.toString()) : own, file));
        command.add(OPTION);
        Process trial = new ProcessBuilder(command)
                .directory(own.isEmpty() ? null : process.resolve("cwd").toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(trial.getInputStream().readAllBytes(), UTF_8).strip();
        if (trial.waitFor() != 0) {
            throw LivesetException.invalid(said);
        }
    }

    /** Returns the daemon's directory in {@code /proc}, or null if the daemon does not answer. */
    private static Path processOf(Path stateDirectory) {
        try {
            Reply pid = ControlClient.ask(stateDirectory, List.of("host", "process"));
            return pid.code() == 0 ? Path.of("/proc", pid.text()) : null;
        } catch (LivesetException e) {
            return null;
        }
    }

    /** Returns what follows the JVM's options. It is empty for a process that is gone, or in a container. */
    private static List<String> argumentsOf(Path process) {
        try {
            String line = new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8);
            List<String> words = List.of(line.split("\0", 0));
            boolean isUsable = words.contains("host") && Files.isDirectory(process.resolve("cwd"));
            return isUsable ? words.subList(words.indexOf("host"), words.size()) : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static List<String> withConfig(List<String> arguments, Path file) {
        List<String> changed = new ArrayList<>(arguments);
        for (int at = 1; at < arguments.size(); at++) {
            if (arguments.get(at).startsWith(CONFIG + "=")) {
                changed.set(at, CONFIG + "=" + file.toAbsolutePath());
            } else if (arguments.get(at - 1).equals(CONFIG)) {
                changed.set(at, file.toAbsolutePath().toString());
            }
        }
        return changed;
    }
}
