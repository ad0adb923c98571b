package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A systemd of its own, in namespaces of its own, for units that a test restarts. All that it started ends with it. */
final class PrivateSystemd implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/lib/systemd/systemd");
    private static final long PATIENCE_SECONDS = 30;

    /** A manager like that of a logged-in user, because only the first process of a machine can be the other one. */
    private static final String BEGIN = """
            set -e
            ip link set lo up
            mount -t tmpfs none /run
            mkdir -p /run/systemd/system /run/user
            for tree in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
                if [ -e $tree/cgroup.procs ]; then
                    mkdir $tree/$1
                    echo $$ >$tree/$1/cgroup.procs
                fi
            done
            for target in basic shutdown; do printf '[Unit]\\nDescription=%s\\n' $target >$2/$target.target; done
            unset INVOCATION_ID MAINPID
            export XDG_RUNTIME_DIR=/run/user XDG_CONFIG_HOME=/run SYSTEMD_UNIT_PATH=$2
            /lib/systemd/systemd --user --unit=basic.target &
            until systemctl --user is-system-running; do sleep 0.1; done >/dev/null 2>&1
            echo ready
            wait
            """;

    /** Removes what is left of its groups of processes. */
    private static final String END = """
            for tree in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
                if [ -d $tree/$1 ]; then find $tree/$1 -depth -type d -exec rmdir {} +; fi
            done
            """;

    private final String group = "liveset-test-" + ProcessHandle.current().pid();
    private final Process process;
    private final ProcessHandle first;

    /**
     * Skips the test where this machine does not let it.
     *
     * @param units the directory of its units
     */
    PrivateSystemd(Path units) throws IOException, InterruptedException {
        boolean isRoot = Files.isWritable(Path.of("/proc/sys/kernel/hostname"));
        assumeTrue(isRoot && Files.isExecutable(PROGRAM), "needs root, and systemd installed");
        Path said = units.resolveSibling("systemd.log");
        process = new ProcessBuilder(
                        "unshare",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount",
                        "--mount-proc",
                        "--net",
                        "bash",
                        "-c",
                        BEGIN,
                        "systemd",
                        group,
                        units.toString())
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!Files.readString(said).contains("ready")
                && !process.waitFor(50, TimeUnit.MILLISECONDS)
                && System.nanoTime() - limit < 0) {}
        first = process.children().findFirst().orElse(null);
        String told = Files.readString(said);
        boolean runs = first != null && told.contains("ready");
        if (!runs) {
            close();
        }
        assumeTrue(runs, () -> "no systemd of its own can be started here: " + told);
    }

    /** What runs a script among its units. */
    List<String> shell() {
        return List.of(
                "nsenter",
                "--target",
                Long.toString(first.pid()),
                "--mount",
                "--pid",
                "--net",
                "env",
                "XDG_RUNTIME_DIR=/run/user",
                "bash",
                "-c");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.destroyForcibly();
        if (first != null) {
            first.destroyForcibly();
            first.onExit().join(); // After all others of its namespace.
        }
        new ProcessBuilder("bash", "-c", END, "systemd", group).start().waitFor();
    }
}
