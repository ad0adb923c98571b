package dev.liveset.daemon.vms;

import dev.liveset.daemon.support.ProcessIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A dummy VM for trials: a shell loop that runs until it is halted or killed. Every 50 ms it appends its instance id,
 * its host and the machine's uptime to its disk. Like a real VM, it knows nothing about fencing.
 */
public final class ShellVm {
    /** {@code $1} disk, {@code $2} instance, {@code $3} host, {@code $4} the guest's halt switch. */
    private static final String LOOP = """
            exec 3<> <(:) # never readable: a timer without a process
            while [ ! -e "$4" ]; do
              read -r up rest < /proc/uptime
              echo "$2 $3 $up" >> "$1"
              read -rt 0.05 -u 3
            done
            """;

    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String NAME = "liveset-vm";

    private final ProcessIdentity process;

    private ShellVm(ProcessIdentity process) {
        this.process = process;
    }

    /** The VMs of this host that a previous process has started and that still run, by their disks. */
    static Map<Path, ShellVm> running(Path disks, String host) throws IOException {
        Map<Path, ShellVm> found = new HashMap<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                List<String> words = ProcessStrings.read(process.resolve("cmdline"));
                int at = words.indexOf(NAME);
                if (at < 0 || words.size() < at + 4 || !words.get(at + 3).equals(host)) {
                    continue;
                }
                Path disk = ProcessStrings.path(words.get(at + 1));
                ProcessIdentity identity =
                        ProcessIdentity.of(Long.parseLong(process.getFileName().toString()));
                if (identity != null && disk != null && disks.equals(disk.getParent())) {
                    found.put(disk, new ShellVm(identity));
                }
            }
        }
        return found;
    }

    /** Starts an instance, which runs when this returns. Its process belongs to the caller's process group. */
    public static ShellVm start(Path disk, String instance, String host, Path haltSwitch) throws IOException {
        Files.deleteIfExists(haltSwitch);
        Process process = new ProcessBuilder(
                        List.of("bash", "-c", LOOP, NAME, disk.toString(), instance, host, haltSwitch.toString()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectInput(Path.of("/dev/null").toFile())
                .start();
        awaitFirstLine(process, disk, instance);
        ProcessIdentity identity = ProcessIdentity.of(process.pid());
        if (identity == null) {
            throw new IOException("the VM exited while starting");
        }
        return new ShellVm(identity);
    }

    /** Whether the VM is running. */
    public boolean runs() throws IOException {
        return process.isAlive();
    }

    /** Kills the VM and waits until it has ended. */
    public void kill() throws IOException, InterruptedException {
        process.kill();
    }

    private static void awaitFirstLine(Process process, Path disk, String instance) throws IOException {
        long limit = System.nanoTime() + START_NANOS;
        while (!Files.exists(disk)
                || !Files.readString(disk, StandardCharsets.UTF_8).contains(instance)) {
            boolean late = System.nanoTime() - limit > 0;
            if (!process.isAlive() || late) {
                process.destroyForcibly();
                throw new IOException(late ? "the VM did not start in time" : "the VM exited while starting");
            }
            pause(process);
        }
    }

    private static void pause(Process process) throws IOException {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
