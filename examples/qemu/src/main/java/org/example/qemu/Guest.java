package org.example.qemu;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.liveset.VmId;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** One VM's QEMU on this host. All that the next process needs to find it again is in the run directory. */
final class Guest {
    /** Otherwise a guest would inherit this process's priority, and its protection from the OOM killer. */
    private static final String AS_ORDINARY_PROCESS = """
        echo 0 >/proc/self/oom_score_adj
        n=$(nice)
        exec nice -n $((n < 0 ? -n : 0)) "$@"
        """;

    final VmId id;
    private final Path run;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile VmSight sight;

    /** Differs for each run, so that the pool notices one that falls between two listings. */
    private volatile String words = "";

    Guest(VmId id, Path run) {
        this.id = id;
        this.run = run;
        set(Files.exists(file("pid")) ? VmState.RUNNING : VmState.GONE);
    }

    Path file(String kind) {
        return run.resolve(id + "." + kind);
    }

    void set(VmState state) {
        sight = new VmSight(id, state, words);
    }

    /** Runs one start, stop or migration at a time. Meanwhile, {@link #look} returns the state that was last set. */
    <T> T alone(Callable<T> work) throws Exception {
        lock.lock();
        try {
            return work.call();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the state, after tidying up what a halt or a broken migration has left. */
    VmSight look() {
        if (sight.state().isHere() && lock.tryLock()) {
            try {
                refresh();
            } catch (Exception noAnswer) {
                return sight; // A QEMU that hangs is still here.
            } finally {
                lock.unlock();
            }
        }
        return sight;
    }

    private void refresh() throws Exception {
        if (Files.exists(file("arriving"))) {
            end(VmState.GONE); // A receiver that an earlier process has left.
        } else if (!isAlive()) {
            end(VmState.FAILED);
        } else {
            switch (status()) {
                case "running", "finish-migrate" -> set(VmState.RUNNING);
                case "shutdown" -> end(VmState.HALTED);
                case "guest-panicked", "internal-error" -> end(VmState.FAILED);
                case "postmigrate" -> call("cont", Map.of()); // Safe: a receiver runs only once this QEMU has ended.
                default -> set(VmState.PAUSED);
            }
        }
    }

    /** Returns the arguments of this run. A receiver needs the same, whatever the VM's labels say by now. */
    List<String> arguments() throws IOException {
        return Files.readAllLines(file("args"));
    }

    /** Starts QEMU, and waits until it has opened its monitor. */
    Process launch(VmState state, List<String> arguments, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", AS_ORDINARY_PROCESS, "sh"));
        command.addAll(List.of("qemu-system-x86_64", "-nodefaults", "-no-shutdown"));
        command.addAll(List.of("-display", "none", "-pidfile", file("pid").toString()));
        command.addAll(List.of("-qmp", "unix:" + file("qmp") + ",server=on,wait=off"));
        command.addAll(List.of(more));
        command.addAll(arguments);
        Process qemu;
        try {
            Files.write(file("args"), arguments);
            Files.deleteIfExists(file("qmp"));
            qemu = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(file("log").toFile())
                    .start();
        } catch (IOException e) {
            throw VmNotStartedException.because(e);
        }
        words = "process " + qemu.pid();
        set(state);
        while (!Files.exists(file("qmp")) || !answers()) {
            if (qemu.waitFor(20, TimeUnit.MILLISECONDS)) {
                end(VmState.GONE);
                throw new VmNotStartedException(Files.readString(file("log")).strip());
            }
        }
        return qemu;
    }

    private boolean answers() throws Exception {
        try {
            return !status().isEmpty();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Kills QEMU, and returns once it has closed its files. */
    VmState end(VmState how) throws Exception {
        for (long began = System.nanoTime(); kill(); TimeUnit.MILLISECONDS.sleep(10)) {
            if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(Deadline.SECONDS)) {
                throw new IOException("QEMU has not ended; its storage may hang");
            }
        }
        Files.deleteIfExists(file("pid"));
        Files.deleteIfExists(file("arriving"));
        set(sight.state().isHere() ? how : sight.state());
        return how;
    }

    /** Sends SIGKILL if QEMU is alive, and returns whether it was. */
    boolean kill() throws IOException {
        boolean isAlive = isAlive();
        if (isAlive) {
            ProcessHandle.of(Long.parseLong(Files.readString(file("pid")).strip()))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
        return isAlive;
    }

    /** QEMU locks its pid file for as long as it lives. The pid alone could belong to another process by now. */
    synchronized boolean isAlive() throws IOException {
        try (FileChannel pid = FileChannel.open(file("pid"))) {
            return pid.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    String status() throws Exception {
        return (String) call("query-status", Map.of()).get("status");
    }

    /** Sends one QMP command on a connection of its own. */
    Map<?, ?> call(String command, Map<String, ?> arguments) throws Exception {
        try (SocketChannel monitor = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return Deadline.on(monitor, () -> {
                monitor.connect(UnixDomainSocketAddress.of(file("qmp")));
                BufferedReader lines = new BufferedReader(Channels.newReader(monitor, UTF_8));
                ask(monitor, lines, Map.of("execute", "qmp_capabilities"));
                return ask(monitor, lines, Map.of("execute", command, "arguments", arguments));
            });
        }
    }

    private static Map<?, ?> ask(SocketChannel monitor, BufferedReader lines, Map<String, ?> request)
            throws IOException {
        monitor.write(UTF_8.encode(JSON.std.asString(request)));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Map<String, Object> message = JSON.std.mapFrom(line); // The greeting and events are skipped.
            if (message.get("error") instanceof Map<?, ?> error) {
                throw new IOException("QEMU says: " + error.get("desc"));
            } else if (message.get("return") instanceof Map<?, ?> result) {
                return result;
            }
        }
        throw new IOException("QEMU has closed its monitor");
    }
}
