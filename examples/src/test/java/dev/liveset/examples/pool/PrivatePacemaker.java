package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Pacemaker's fencer in stand-alone mode, in namespaces of its own. Everything that runs there ends with it. */
final class PrivatePacemaker implements AutoCloseable {
    private static final Path FENCER = Path.of("/usr/lib/pacemaker/pacemaker-fenced");
    private static final Path CLIENT = Path.of("/usr/sbin/stonith_admin");
    private static final long PATIENCE_SECONDS = 60;

    /** The fencer looks for agents only in /usr/sbin, so the test's directory takes its place. */
    private static final String BEGIN = """
            set -e
            ip link set lo up
            for directory in /run /dev/shm /var/lib/pacemaker /var/log; do mount -t tmpfs none $directory; done
            mkdir /var/lib/pacemaker/cores
            cp /usr/sbin/stonith_admin "$1"
            mount --bind "$1" /usr/sbin
            echo ready
            /usr/lib/pacemaker/pacemaker-fenced --stand-alone --logfile "$1/../fencer.log" &
            wait
            """;

    private final Process process;
    private final ProcessHandle first;

    /**
     * Skips the test if Pacemaker is missing, or if this user may not create namespaces.
     *
     * @param agents the directory of the fence agents
     */
    PrivatePacemaker(Path agents) throws IOException, InterruptedException {
        assumeTrue(
                Files.isExecutable(FENCER) && Files.isExecutable(CLIENT),
                "Pacemaker is not installed, so the fence agent is not tried with it (apt: pacemaker pacemaker-cli-utils)");
        Path log = agents.resolveSibling("pacemaker.log");
        process = new ProcessBuilder(
                        "unshare",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount",
                        "--mount-proc",
                        "--net",
                        "--ipc",
                        "bash",
                        "-c",
                        BEGIN,
                        "pacemaker",
                        agents.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!Files.readString(log).startsWith("ready")
                && !process.waitFor(50, TimeUnit.MILLISECONDS)
                && System.nanoTime() - limit < 0) {}
        first = process.children().findFirst().orElse(null);
        String output = Files.readString(log);
        boolean runs = first != null && output.startsWith("ready");
        if (!runs) {
            close();
        }
        assumeTrue(runs, () -> "Pacemaker cannot get namespaces of its own here: " + output);
    }

    /** Returns the command that runs a script next to the fencer. */
    List<String> shell() {
        return List.of(
                "nsenter", "--target", Long.toString(first.pid()), "--mount", "--pid", "--net", "--ipc", "bash", "-c");
    }

    @Override
    public void close() {
        process.destroyForcibly();
        if (first != null) {
            first.destroyForcibly();
            first.onExit().join(); // It ends after all other processes in its namespace.
        }
    }
}
