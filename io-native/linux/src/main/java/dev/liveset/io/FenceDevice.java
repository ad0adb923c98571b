package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.runtime.files.ProgramRun;
import dev.liveset.text.Utf8File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One host's fence agent and its options. Not a record, because its text form would show passwords. */
final class FenceDevice {
    private static final int MOST_BYTES = 4000;
    private static final int MOST_OUTPUT = 64 << 10;
    private static final int STATUS_OFF = 2;
    /** These would change the action, or let an agent say "off" of a machine that it cannot find. */
    private static final Set<String> FORBIDDEN = Set.of("action", "option", "missing_as_off");

    private static final Pattern OPTION = Pattern.compile("([\\w-]+)\\s*=\\s*(.*)");
    private static final Pattern SECRET = Pattern.compile("pass|secret|key|token|community|_kg|-kg");

    private final Path file;
    private final String program;
    private final Map<String, String> options = new LinkedHashMap<>();

    /** Reads the file. No error quotes its content. */
    FenceDevice(Path file) throws IOException {
        this.file = file;
        if (!Files.isRegularFile(file) || Files.size(file) > MOST_BYTES) {
            throw new IOException(
                    file + " must be a file of at most " + MOST_BYTES + " bytes with the agent's options");
        }
        if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).endsWith("------")) {
            throw new IOException("other users have access to " + file + "; run chmod 600 on it");
        }
        List<String> lines;
        try {
            lines = Utf8File.lines(file);
        } catch (LivesetException e) {
            throw new IOException(e.getMessage().replaceFirst("\\.$", ""), e);
        }
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            Matcher option = OPTION.matcher(line);
            if (option.matches() && !FORBIDDEN.contains(option.group(1).replace('-', '_'))) {
                options.put(option.group(1), option.group(2));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IOException(
                        file + ", line " + (i + 1) + ": expected NAME = VALUE, other than action and missing_as_off");
            }
        }
        program = options.remove("agent");
        if (program == null) {
            throw new IOException(file + " needs a line such as: agent = fence_ipmilan");
        }
    }

    Path file() {
        return file;
    }

    String program() {
        return program;
    }

    /** Changes with the program and with any option. */
    String digest() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(input(program)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    boolean isOff(long untilNanos) throws IOException, InterruptedException {
        return run("status", untilNanos, Set.of(0, STATUS_OFF)) == STATUS_OFF;
    }

    void switchOff(long untilNanos) throws IOException, InterruptedException {
        run("off", untilNanos, Set.of(0));
    }

    void switchOn(long untilNanos) throws IOException, InterruptedException {
        run("on", untilNanos, Set.of(0));
    }

    private int run(String action, long untilNanos, Set<Integer> expected) throws IOException, InterruptedException {
        Duration left = Duration.ofNanos(untilNanos - System.nanoTime());
        StringBuilder output = new StringBuilder();
        OptionalInt code = left.isNegative()
                ? OptionalInt.empty()
                : ProgramRun.run(
                        new ProcessBuilder(program).redirectErrorStream(true),
                        input(action),
                        left,
                        bytes -> output.append(
                                output.length() < MOST_OUTPUT ? new String(bytes, StandardCharsets.UTF_8) : ""));
        if (code.isEmpty()) {
            throw new IOException(program + " did not finish '" + action + "' in time");
        }
        if (!expected.contains(code.getAsInt())) {
            throw new IOException(
                    program + " failed at '" + action + "' with code " + code.getAsInt() + lastLine(output));
        }
        return code.getAsInt();
    }

    private byte[] input(String action) {
        StringBuilder text = new StringBuilder();
        options.forEach((name, value) -> text.append(name + "=" + value + "\n"));
        return (text + "action=" + action + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private String lastLine(StringBuilder output) {
        String line = output.toString().strip().lines().reduce("", (earlier, later) -> ": " + later);
        for (Map.Entry<String, String> option : options.entrySet()) {
            String value = option.getValue().replaceAll("^\"|\"$", "");
            if (SECRET.matcher(option.getKey()).find() && !value.isEmpty()) {
                line = line.replace(value, "***");
            }
        }
        return line.substring(0, Math.min(line.length(), 200)).replaceAll("\\p{C}", ".");
    }
}
