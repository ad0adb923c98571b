package dev.liveset.examples.soak;

import dev.liveset.LivesetException;
import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One machine of the soak test: a real daemon with its keeper and its VMs. */
final class SoakHost {
    private static final int LOG_LINES = 40;

    final String name;
    final Path directory;
    private final Path config;
    private final Path log;
    /** What the daemons have started. A keeper outlives its daemon, and works in another directory. */
    private final Set<ProcessHandle> children = new HashSet<>();
    /** Null while no daemon is expected to run. */
    private volatile Process daemon;

    SoakHost(Path config, String name) throws IOException {
        this.config = config;
        this.name = name;
        directory = Files.createDirectories(config.resolveSibling(name)).toRealPath();
        log = config.resolveSibling(name + ".log");
    }

    static ProcessBuilder liveset(String... arguments) {
        return liveset(PackagedTool.command(128), arguments);
    }

    private static ProcessBuilder liveset(List<String> tool, String... arguments) {
        List<String> command = new ArrayList<>(tool);
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true);
    }

    /** Starts a daemon. If one runs already, the new one takes over from it. Returns the new one's process id. */
    long startDaemon() throws IOException {
        return startDaemon(PackagedTool.command(128));
    }

    /** @param tool the command line of {@code liveset} */
    long startDaemon(List<String> tool) throws IOException {
        note("a daemon starts");
        rememberChildren();
        daemon = liveset(
                        tool,
                        "host",
                        "--config",
                        config.toString(),
                        "--name",
                        name,
                        "--state-dir",
                        ".",
                        "--run-dir",
                        "run")
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return daemon.pid();
    }

    /** The daemon that is expected to run, or null. */
    Process daemon() {
        return daemon;
    }

    /** Kills only the daemon, so that its keeper has to end the VMs. */
    void crashDaemon() throws IOException {
        rememberChildren();
        Process crashed = daemon;
        daemon = null;
        crashed.destroyForcibly();
        note("the daemon is killed");
    }

    /** Ends every process of this machine, also those that a former daemon has left to its successor. */
    void powerOff() throws IOException {
        rememberChildren();
        Process last = daemon;
        daemon = null;
        if (last != null) {
            last.destroyForcibly().onExit().join();
        }
        for (List<ProcessHandle> left = processes(); !left.isEmpty(); left = processes()) {
            left.forEach(ProcessHandle::destroyForcibly);
        }
        children.clear();
        note("power off");
    }

    private void rememberChildren() {
        if (daemon != null) {
            daemon.descendants().forEach(children::add);
        }
    }

    List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses().filter(this::runsHere).toList();
    }

    /** The working directory also finds a VM that was started just before its daemon ended. */
    private boolean runsHere(ProcessHandle process) {
        try {
            Path working = Files.readSymbolicLink(Path.of("/proc", Long.toString(process.pid()), "cwd"));
            return working.equals(directory) || children.contains(process);
        } catch (IOException e) {
            return false; // It has ended, or belongs to another user.
        }
    }

    /** Sends what the command line tool would send. A daemon that does not answer counts as a refusal. */
    Reply ask(String words) {
        try {
            return ControlClient.ask(directory, List.of(words.split(" ", -1)));
        } catch (LivesetException e) {
            return Reply.refused(e.getMessage());
        }
    }

    void note(String text) throws IOException {
        Files.writeString(log, "--- " + text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    String endOfLog() throws IOException {
        List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return "==> " + log + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())) + "\n";
    }

    @Override
    public String toString() {
        return name;
    }
}
