package dev.liveset.tools.lab;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads what the instances of a VM wrote to its disk, in the order of writing. */
final class VmDisk {
    private static final int TAIL_BYTES = 400;

    /** The resolution of the VMs' clock. */
    private static final double TICK_SECONDS = 0.01;

    /** One line: an instance that ran on a host at a moment of the machine's monotonic time. */
    record Line(String instance, String host, double seconds) {}

    /** The life of an instance, from its first line to its last. */
    private record Life(String host, int firstLine, double firstSeconds, int lastLine, double lastSeconds) {
        Life until(Life later) {
            return new Life(host, firstLine, firstSeconds, later.lastLine, later.lastSeconds);
        }
    }

    private final Path file;

    VmDisk(Path file) {
        this.file = file;
    }

    /** The newest whole line, if there is any. */
    Optional<Line> newest() {
        try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "r")) {
            long start = Math.max(0, disk.length() - TAIL_BYTES);
            byte[] tail = new byte[(int) (disk.length() - start)];
            disk.seek(start);
            disk.readFully(tail);
            String text = new String(tail, StandardCharsets.UTF_8);
            int end = text.lastIndexOf('\n');
            if (end < 0) {
                return Optional.empty();
            }
            return parse(text.substring(text.lastIndexOf('\n', end - 1) + 1, end));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Describes each pair of instances that ran at once. The order of the lines decides this, because the times show no
     * overlap for an instance that wrote only one line.
     */
    List<String> overlaps() throws IOException {
        List<String> found = new ArrayList<>();
        List<Life> lives = lives();
        for (int index = 0; index < lives.size(); index++) {
            Life older = lives.get(index);
            for (Life newer : lives.subList(index + 1, lives.size())) {
                if (newer.firstLine < older.lastLine) {
                    double seconds = Math.min(older.lastSeconds, newer.lastSeconds) - newer.firstSeconds;
                    found.add(String.format(
                            Locale.ROOT,
                            "%s ran on %s and on %s at once for %.2f s",
                            file.getFileName(),
                            older.host,
                            newer.host,
                            Math.max(TICK_SECONDS, seconds)));
                }
            }
        }
        return found;
    }

    /** How many instances ever ran. */
    long instances() throws IOException {
        return lives().size();
    }

    /** Returns the lives in the order in which they began. Skips a line that was cut off by a kill. */
    private List<Life> lives() throws IOException {
        List<Line> lines = Files.readAllLines(file, StandardCharsets.UTF_8).stream()
                .map(VmDisk::parse)
                .flatMap(Optional::stream)
                .toList();
        Map<String, Life> lives = new LinkedHashMap<>();
        for (int number = 0; number < lines.size(); number++) {
            Line line = lines.get(number);
            lives.merge(line.instance, new Life(line.host, number, line.seconds, number, line.seconds), Life::until);
        }
        return List.copyOf(lives.values());
    }

    /** The machine's monotonic time now, as the VMs see it. */
    static double now() {
        try {
            String uptime = Files.readString(Path.of("/proc/uptime"), StandardCharsets.US_ASCII);
            return Double.parseDouble(uptime.substring(0, uptime.indexOf(' ')));
        } catch (IOException e) {
            throw new IllegalStateException("this machine's uptime cannot be read", e);
        }
    }

    private static Optional<Line> parse(String text) {
        String[] parts = text.split(" ", -1);
        try {
            return parts.length == 3
                    ? Optional.of(new Line(parts[0], parts[1], Double.parseDouble(parts[2])))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
