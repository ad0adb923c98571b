package dev.liveset.examples;

import dev.liveset.daemon.admin.PackagedTool;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The tool as a user starts it: a process of the packaged jar, with its output as it comes. */
public final class ToolProcess implements AutoCloseable {
    private final Process process;
    private final PrintStream in;
    private final List<String> lines = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    private ToolProcess(Process process, boolean readErrors) {
        this.process = process;
        in = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        follow(process.getInputStream(), lines);
        if (readErrors) {
            follow(process.getErrorStream(), errors);
        }
    }

    public static ToolProcess start(String... arguments) throws IOException {
        return start(true, arguments);
    }

    /** Follows any other program in the same way. */
    public static ToolProcess of(String... command) throws IOException {
        return new ToolProcess(new ProcessBuilder(command).start(), true);
    }

    /** Like {@link #start}, but nobody ever reads what it writes to standard error. */
    public static ToolProcess startWithStoppedErrors(String... arguments) throws IOException {
        return start(false, arguments);
    }

    private static ToolProcess start(boolean readErrors, String... arguments) throws IOException {
        // A shell without job control starts what runs in the background with SIGINT ignored, and that is inherited.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.addAll(PackagedTool.command(64));
        command.addAll(List.of(arguments));
        return new ToolProcess(new ProcessBuilder(command).start(), readErrors);
    }

    public void order(String line) {
        in.println(line);
    }

    /** Sends a signal by name, for example TERM. */
    public void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }

    public boolean alive() {
        return process.isAlive();
    }

    /** The first line of its output that fits, waiting for it; throws when none comes. */
    public String awaitLine(Predicate<String> fits, long limitSeconds) throws InterruptedException {
        return await(lines, fits, limitSeconds);
    }

    /** The same among the lines from this number on. */
    public String awaitLine(int from, Predicate<String> fits, long limitSeconds) throws InterruptedException {
        int[] index = {0};
        return await(lines, line -> index[0]++ >= from && fits.test(line), () -> index[0] = 0, limitSeconds);
    }

    /** How many lines it has written so far. */
    public int lineCount() {
        synchronized (lines) {
            return lines.size();
        }
    }

    /** Its lines so far. */
    public List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    public long pid() {
        return process.pid();
    }

    /** The first line of its errors that fits, waiting for it; throws when none comes. */
    public String awaitError(Predicate<String> fits, long limitSeconds) throws InterruptedException {
        return await(errors, fits, limitSeconds);
    }

    public int awaitExit(long limitSeconds) throws InterruptedException {
        if (!process.waitFor(limitSeconds, TimeUnit.SECONDS)) {
            throw new AssertionError("still running after " + limitSeconds + " s:\n" + output());
        }
        return process.exitValue();
    }

    public List<String> errors() {
        synchronized (lines) {
            return List.copyOf(errors);
        }
    }

    public String output() {
        synchronized (lines) {
            return String.join("\n", lines) + "\n" + String.join("\n", errors);
        }
    }

    /** Ends the process and all that it started. */
    @Override
    public void close() {
        List<ProcessHandle> below = process.descendants().toList();
        process.destroyForcibly();
        below.forEach(ProcessHandle::destroyForcibly);
    }

    private String await(List<String> where, Predicate<String> fits, long limitSeconds) throws InterruptedException {
        return await(where, fits, () -> {}, limitSeconds);
    }

    private String await(List<String> where, Predicate<String> fits, Runnable anew, long limitSeconds)
            throws InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
        synchronized (lines) {
            while (true) {
                anew.run();
                for (String line : where) {
                    if (fits.test(line)) {
                        return line;
                    }
                }
                long left = limit - System.nanoTime();
                if (left <= 0) {
                    throw new AssertionError("the line did not come within " + limitSeconds + " s:\n" + output());
                }
                lines.wait(Math.max(1, TimeUnit.NANOSECONDS.toMillis(left)));
            }
        }
    }

    private void follow(InputStream stream, List<String> into) {
        Thread reader = new Thread(() -> {
            try (BufferedReader text = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                    synchronized (lines) {
                        into.add(line);
                        lines.notifyAll();
                    }
                }
            } catch (IOException e) {
                // Destroying the process closes its streams.
            }
        });
        reader.setDaemon(true);
        reader.start();
    }
}
