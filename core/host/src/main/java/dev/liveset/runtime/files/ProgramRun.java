package dev.liveset.runtime.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs a program with a deadline. */
public final class ProgramRun {
    private static final long DRAIN_MILLIS = 50;

    private ProgramRun() {}

    /** Runs a program without input. */
    public static OptionalInt run(ProcessBuilder builder, Duration limit, Consumer<byte[]> output)
            throws IOException, InterruptedException {
        return run(builder, new byte[0], limit, output);
    }

    /**
     * Returns the exit code, or nothing if the time limit has killed the program and its children.
     *
     * @param input at most 4096 bytes, which a pipe takes without blocking
     * @param output receives, piece by piece, whatever the builder does not redirect
     */
    public static OptionalInt run(ProcessBuilder builder, byte[] input, Duration limit, Consumer<byte[]> output)
            throws IOException, InterruptedException {
        Process process = builder.start();
        try (InputStream out = process.getInputStream();
                InputStream errors = process.getErrorStream()) {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input);
            }
            for (long begun = System.nanoTime(); System.nanoTime() - begun < limit.toNanos(); ) {
                boolean hasEnded = process.waitFor(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
                // A full pipe would block the program. A blocking read would wait for a child that keeps the pipe open.
                output.accept(out.readNBytes(out.available()));
                output.accept(errors.readNBytes(errors.available()));
                if (hasEnded) {
                    return OptionalInt.of(process.exitValue());
                }
            }
            return OptionalInt.empty();
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }
}
