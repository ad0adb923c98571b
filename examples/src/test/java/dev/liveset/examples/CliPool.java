package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.admin.PackagedTool;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hosts on this machine that a test works by what it types into a shell. */
public final class CliPool {
    private static final long PATIENCE_SECONDS = 120;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final Pattern LISTING =
            Pattern.compile("(?:cd (\\w+) && )?liveset ((?:status|vm list) --(?:state-dir|config)) ([\\w.]+)");

    private final Path directory;
    private final List<String> shell;

    public record Answer(int code, String text) {}

    /**
     * The shell finds the tool as {@code liveset}.
     *
     * @param shell runs the script that follows as its last argument
     */
    public CliPool(Path directory, List<String> shell) throws IOException {
        this.directory = directory;
        this.shell = shell;
        program("liveset", "#!/bin/sh\nexec '" + String.join("' '", PackagedTool.command(64)) + "' \"$@\"\n");
    }

    public static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }

    public void program(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    public void done(String script) throws Exception {
        Answer answer = type(script);
        assertEquals(0, answer.code(), () -> script + "\n" + answer.text());
    }

    /** Asks until the answer fits, and returns that one. */
    public String await(String question, Predicate<String> fits) throws Exception {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        String last = "";
        while (System.nanoTime() - limit < 0) {
            last = ask(question);
            if (fits.test(last)) {
                return last;
            }

            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new AssertionError("'" + question + "' still says:\n" + last + logs());
    }

    /** Answers the usual questions in this JVM. A new one for each would take half a core from the hosts. */
    private String ask(String question) throws Exception {
        Matcher listing = LISTING.matcher(question);
        if (!listing.matches()) {
            return type(question).text();
        }
        Path folder = listing.group(1) == null ? directory : directory.resolve(listing.group(1));
        List<String> words = new ArrayList<>(List.of(listing.group(2).split(" ", -1)));
        words.add(folder.resolve(listing.group(3)).toString());
        CommandRun tool = new CommandRun();
        tool.run(words.toArray(String[]::new));
        return tool.out.toString() + tool.err;
    }

    public Answer type(String script) throws Exception {
        System.out.println(Instant.now() + " $ " + script);
        Path said = Files.createTempFile(directory, "said", "");
        List<String> command = new ArrayList<>(shell);
        command.add("cd '" + directory + "'\n" + script);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile());
        builder.environment().merge("PATH", directory.toString(), (path, own) -> own + ":" + path);
        Process process = builder.start();
        if (!process.waitFor(2 * PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("'" + script + "' does not end:\n" + logs());
        }
        return new Answer(process.exitValue(), Files.readString(said, StandardCharsets.UTF_8));
    }

    public String logs() throws Exception {
        return type("tail -n 30 *.log */*.log").text();
    }

    /** Kills the hosts whose ids stand in files {@code NAME.pid}, and waits for their VMs, which still write meanwhile. */
    public void end() throws Exception {
        type("for pid in *.pid */*.pid; do kill -9 $(cat $pid); done");
        await("cd /; ls -l /proc/[0-9]*/cwd 2>/dev/null", text -> !text.contains(directory.toString()));
    }

    /** Every instance of the only VM that ever ran, and where, as its disk tells. */
    public List<String> instances() throws IOException {
        return Files.readAllLines(LiveFiles.named(directory, ".*\\.disk").get(0)).stream()
                .map(line -> line.replaceFirst(" [^ ]*$", ""))
                .distinct()
                .toList();
    }
}
