package dev.liveset.daemon.vms;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.runtime.files.ProgramRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** An operator's program that checks something, and answers with its exit code within ten seconds. */
final class CheckProgram {
    /** The exit code that stands for a program that took too long, as with {@code timeout(1)}. */
    private static final int TIMED_OUT = 124;

    private static final long TIMEOUT_SECONDS = 10;
    private static final int LONGEST_LINE = 200;

    /** @param said the last line that the program printed, or else a description of how it ended */
    record Result(int exitCode, String said) {}

    private final Path program;

    /** Throws {@link LivesetException} if the program that was given for this option cannot be run. */
    CheckProgram(Path program, String option) {
        if (!Files.isExecutable(program) || Files.isDirectory(program)) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The program " + program + " cannot be run; give the path of an executable file to " + option
                            + ".");
        }
        this.program = program.toAbsolutePath();
    }

    Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        StringBuilder line = new StringBuilder();
        OptionalInt code = ProgramRun.run(
                new ProcessBuilder(command).redirectErrorStream(true),
                Duration.ofSeconds(TIMEOUT_SECONDS),
                output -> keepLastLine(output, line));
        if (code.isEmpty()) {
            return new Result(TIMED_OUT, program.getFileName() + " took longer than " + TIMEOUT_SECONDS + " s");
        }
        return new Result(
                code.getAsInt(),
                line.isEmpty() ? program.getFileName() + " exited with " + code.getAsInt() : line.toString());
    }

    private static void keepLastLine(byte[] output, StringBuilder kept) {
        String text = new String(output, StandardCharsets.UTF_8).strip();
        String line = text.substring(text.lastIndexOf('\n') + 1);
        if (!line.isEmpty()) {
            kept.replace(0, kept.length(), PlainText.of(line.substring(0, Math.min(line.length(), LONGEST_LINE))));
        }
    }
}
