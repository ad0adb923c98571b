package dev.liveset.sim.models;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Runs Spin on the files in core/models. */
public final class Spin {
    static final Path MODELS = Path.of("../models").toAbsolutePath().normalize();

    record Result(int status, String output) {}

    private final Path folder;

    /** Compiles trace.pml into the folder. */
    public Spin(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        assumeInstalled();
        build("spin", "-a", MODELS.resolve("trace.pml").toString());
        build("gcc", "-w", "-DSAFETY", "-DNOREDUCE", "-DVECTORSZ=16384", "-o", "pan", "pan.c");
    }

    static void assumeInstalled() {
        assumeTrue(isInstalled("spin") && isInstalled("gcc"), "the models need spin and gcc");
    }

    private static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private void build(String... command) throws IOException, InterruptedException {
        Result result = run(new ProcessBuilder(command).directory(folder.toFile()));
        assertEquals(0, result.status(), result.output());
    }

    /** Returns the model's verdict, which starts with "accepted" or "rejected". */
    public String replay(String trace) throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("trace"), trace);
        ProcessBuilder pan = new ProcessBuilder(folder.resolve("pan").toString(), "-w10", "-m10");
        return run(pan.directory(folder.toFile()).redirectInput(file.toFile())).output();
    }

    static Result run(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output.strip());
    }
}
