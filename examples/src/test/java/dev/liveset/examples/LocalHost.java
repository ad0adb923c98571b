package dev.liveset.examples;

import dev.liveset.LivesetException;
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

/** One machine of a {@link CliPool}: a real daemon with its keeper and its VMs. */
public final class LocalHost {
    private static final int LOG_LINES = 40;

    public final String name;
    public final Path directory;
    private final List<String> tool;
    private final Path config;
    private final Path log;
    /** What the daemons have started. A keeper outlives its daemon, and works in another directory. */
    private final Set<ProcessHandle> children = new HashSet<>();
    /** Null while no daemon is expected to run. */
    private volatile Process daemon;

    /** @param tool the command line of {@code liveset} */
    LocalHost(List<String> tool, Path config, String name) throws IOException {
        this.tool = tool;
        this.config = config;
        this.name = name;
        directory = Files.createDirectories(config.resolveSibling(name)).toRealPath();
        log = config.resolveSibling(name + ".log");
    }

    /** Starts a daemon. If one runs already, the new one takes over from it. Returns the new one's process id. */
    public long startDaemon(String... options) throws IOException {
        note("a daemon starts");
        rememberChildren();
        List<String> command = new ArrayList<>(tool);
        command.addAll(
                List.of("host", "--config", config.toString(), "--name", name, "--state-dir", ".", "--run-dir", "run"));
        command.addAll(List.of(options));
        daemon = new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return daemon.pid();
    }

    /** The daemon that is expected to run, or null. */
    public Process daemon() {
        return daemon;
    }

    /** Kills only the daemon, so that its keeper has to end the VMs. */
    public void crashDaemon() throws IOException {
        rememberChildren();
        Process crashed = daemon;
        daemon = null;
        crashed.destroyForcibly();
        note("the daemon is killed");
    }

    /** Ends every process of this machine, also those that a former daemon has left to its successor. */
    public void powerOff() throws IOException {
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

    public List<ProcessHandle> processes() {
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
    public Reply ask(String words) {
        try {
            return ControlClient.ask(directory, List.of(words.split(" ", -1)));
        } catch (LivesetException e) {
            return Reply.refused(e.getMessage());
        }
    }

    public void note(String text) throws IOException {
        Files.writeString(log, "--- " + text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public String endOfLog() throws IOException {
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
