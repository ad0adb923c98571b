package dev.liveset.io.nfs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/** Another process that locks files as a remote host does. A process never sees its own locks as those of others. */
final class LockHolder implements AutoCloseable {
    private final Process process;

    LockHolder() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LockHolder.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    void lock(Path file) throws IOException {
        order("+" + file);
    }

    void unlock(Path file) throws IOException {
        order("-" + file);
    }

    private synchronized void order(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        assertEquals(line, process.inputReader(UTF_8).readLine());
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Repeats each order when it has carried it out. */
    public static void main(String[] arguments) throws IOException {
        Map<Path, FileChannel> held = new HashMap<>();
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = orders.readLine(); line != null; line = orders.readLine()) {
            Path file = Path.of(line.substring(1));
            if (line.startsWith("+")) {
                held.put(file, FileChannel.open(file, StandardOpenOption.WRITE));
                var unused = held.get(file).lock();
            } else if (held.containsKey(file)) {
                held.remove(file).close();
            }
            System.out.println(line);
        }
    }
}
