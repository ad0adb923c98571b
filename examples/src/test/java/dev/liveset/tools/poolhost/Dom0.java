package dev.liveset.tools.poolhost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.admin.PackagedTool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A directory that plays a dom0 with the cluster stack installed. Its PATH has only stand-ins and a few plain tools, so
 * the stack cannot reach this machine's systemd, modules or firewall.
 *
 * <p>With {@code -Dliveset.stack=FOLDER}, the programs, jar and runtime come from an unpacked archive.
 */
final class Dom0 {
    private static final Path SOURCES = Path.of("src/xapi");
    private static final String UNIT = "liveset-cluster-stack.service";
    private static final List<String> TOOLS =
            List.of("cat", "dirname", "flock", "grep", "mkdir", "rm", "setsid", "sleep", "timeout", "true");

    record Result(int code, String out, String err) {}

    private final Path root;
    private final Path stack;
    private final Path java;
    private final Path jar;

    Dom0(Path root) throws IOException {
        this.root = root;
        stack = root.resolve("usr/libexec/xapi/cluster-stack/liveset");
        String unpacked = System.getProperty("liveset.stack");
        Path programs = unpacked == null ? SOURCES.resolve("liveset") : Path.of(unpacked);
        java = (unpacked == null ? Path.of(System.getProperty("java.home")) : programs.resolve("runtime"))
                .resolve("bin/java");
        jar = (unpacked == null ? Path.of("target") : programs)
                .resolve("liveset.jar")
                .toAbsolutePath();
        Files.createDirectories(stack);
        try (Stream<Path> files = Files.list(programs)) {
            for (Path file :
                    files.filter(one -> !one.toString().endsWith(".jar")).toList()) {
                Files.copy(file, stack.resolve(file.getFileName()), LinkOption.NOFOLLOW_LINKS);
            }
        }
        Files.createSymbolicLink(stack.resolve("liveset.jar"), jar);
        Files.copy(SOURCES.resolve(UNIT), file(UNIT));
        program(file("bin/systemctl"), Files.readString(Path.of("src/test/resources/xapi/systemctl")));
        for (String name : List.of("modprobe", "portrelease", "firewall-cmd")) {
            program(file("bin/" + name), "#!/bin/sh\necho " + name + " \"$@\" >>" + file("prepared") + "\n");
        }
        for (String tool : TOOLS) {
            Path usual = Path.of("/usr/bin", tool);
            Files.createSymbolicLink(file("bin/" + tool), Files.exists(usual) ? usual : Path.of("/bin", tool));
        }
        program(file("health-check"), "#!/bin/sh\n[ ! -e " + file("xapi-hangs") + " ]\n");
        Files.writeString(stack.resolve("settings"), """
                config=ROOT/xhad.conf watchdog=ROOT/watchdog drill=ROOT/drill health_check=ROOT/health-check
                run_dir=ROOT/run state_root=ROOT/state daemon_options=
                """.replace("ROOT", root.toString()));
        runJava("\"$@\"");
    }

    /** From now on the daemon gets {@link StackWithStandInWatchdog} in place of the hardware watchdog. */
    Dom0 withStandInWatchdog() throws IOException {
        String classes = Path.of("target/test-classes").toAbsolutePath().toString();
        runJava(
                "\"${all[@]/%" + ClusterStack.class.getName() + "/" + StackWithStandInWatchdog.class.getName() + "}\"",
                "all=(\"${@/%liveset.jar/liveset.jar:" + classes + "}\")");
        return this;
    }

    private void runJava(String arguments, String... before) throws IOException {
        String archive = " -Xlog:disable -XX:SharedArchiveFile=" + PackagedTool.archive() + " ";
        program(
                stack.resolve("runtime/bin/java"),
                "#!/bin/bash\necho >>" + file("jvms") + "\n" + String.join("\n", before) + "\nexec " + java + archive
                        + arguments + "\n");
    }

    private static void program(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    Path file(String name) {
        return root.resolve(name);
    }

    /** Returns the text of a file, which is empty if the file does not exist. */
    String read(String name) {
        try {
            return Files.exists(file(name)) ? Files.readString(file(name)) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a program as xapi does: by its full path, with nothing but PATH in the environment. */
    CompletableFuture<Result> begin(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(stack.resolve(program).toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().put("PATH", file("bin") + ":" + stack);
        try {
            Path out = Files.createTempFile(root, "out", "");
            Path err = Files.createTempFile(root, "err", "");
            return builder.redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start()
                    .onExit()
                    .orTimeout(5, TimeUnit.MINUTES)
                    .thenApply(ended -> new Result(ended.exitValue(), read(out.toString()), read(err.toString())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a program that must end with this code, and returns what it printed. */
    Result expect(int code, String program, String... arguments) {
        return expect(code, begin(program, arguments));
    }

    Result expect(int code, CompletableFuture<Result> call) {
        Result result = call.join();
        assertEquals(code, result.code(), () -> result + "\n" + read("journal"));
        assertTrue(code == 0 || code == 15 || !result.err().isBlank(), "a failure must say why");
        return result;
    }

    Optional<ProcessHandle> daemon() {
        String pid = read("pid").strip();
        return pid.isEmpty() ? Optional.empty() : ProcessHandle.of(Long.parseLong(pid));
    }

    void pullThePlug() {
        daemon().ifPresent(daemon -> {
            daemon.destroyForcibly();
            daemon.onExit().join();
        });
    }
}
