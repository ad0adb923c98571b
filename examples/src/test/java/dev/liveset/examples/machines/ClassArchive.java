package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.machines.Timeline.Entry;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Builds the class data archive for the Java of the emulated machines. An emulated CPU is very slow to link
 * lambdas, and a failover links dozens. That time says nothing about a real host, so a failover is run on this machine
 * first, and everything that the surviving host has loaded and linked goes into the archive.
 */
final class ClassArchive {
    private static final double SECONDS = 90;
    private static final List<String> HOSTS = List.of("h1", "h2");
    private static final String VM = """
            #!/bin/sh
            echo $$ > "$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
            exec sleep 300
            """;

    private final Path java;
    private final Path product;
    private final Path directory;
    private final Map<String, Process> hosts = new HashMap<>();

    /** The archive is valid only if Java and the jar have the same paths in the machine. */
    ClassArchive(Path java, Path product, Path directory) {
        this.java = java;
        this.product = product;
        this.directory = directory.toAbsolutePath();
    }

    void write(Path archive) throws Exception {
        String written = Files.readString(classList(failOver()));
        // The host was killed, perhaps in the middle of a line, and Java refuses a list with half a line.
        Stream<String> loaded =
                written.substring(0, written.lastIndexOf('\n') + 1).lines();
        Path list = directory.resolve("classes");
        try (JarFile jar = new JarFile(product.toFile())) {
            Stream<String> names = jar.stream().map(JarEntry::getName).filter(ClassArchive::isNeededByHost);
            Files.write(
                    list,
                    Stream.concat(loaded, names.map(name -> name.replace(".class", "")))
                            .distinct()
                            .toList());
        }
        run("-Xshare:dump", "-Xlog:cds=off", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + archive);
    }

    private static boolean isNeededByHost(String entry) {
        return entry.endsWith(".class") && !entry.matches("META-INF/.*|module-info.*|dev/liveset/sim/.*");
    }

    /** Kills the master of a pool of two, and returns the other host. */
    private String failOver() throws Exception {
        writePool();
        try (Timeline timeline = new Timeline(directory.resolve("timeline.log"))) {
            for (String host : HOSTS) {
                start(host, timeline);
            }
            Entry elected = timeline.await("a master is elected", 0, SECONDS, entry -> entry.is("h1", "master h"));
            String master = HostStatus.of(elected.what()).orElseThrow().master();
            String other = HOSTS.get(1 - HOSTS.indexOf(master));
            for (String command : List.of("ha on", "vm add vm1 256MiB", "vm start vm1 " + master)) {
                ask(other, command, timeline);
            }
            timeline.await("vm1 starts", 0, SECONDS, entry -> entry.is(master, "vm1 started"));
            hosts.get(master).destroyForcibly();
            timeline.await(
                    "vm1 restarts", 0, Fault.POWER_CUT.restartSeconds(), entry -> entry.is(other, "vm1 started"));
            for (String command :
                    List.of("vm add vm2 256MiB", "vm start vm2 " + other, "--verbose --all why " + master)) {
                ask(other, command, timeline);
            }
            timeline.await("vm2 starts", 0, SECONDS, entry -> entry.is(other, "vm2 started"));
            return other;
        } finally {
            for (Process host : hosts.values()) {
                host.destroyForcibly().waitFor();
            }
        }
    }

    private void writePool() throws Exception {
        StringBuilder pool = new StringBuilder("pool = Archive\ngeneration = 5eed0000-0000-4000-8000-000000000002\n")
                .append("statefile = statefile\nvms = 100\n")
                .append(MachinePool.SHORT_TIMINGS);
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (int number = 1; number <= HOSTS.size(); number++) {
                pool.append("host.h%1$d = 0000000%1$d-0000-4000-8000-000000000000 127.0.0.%1$d:%2$d\n"
                        .formatted(number, free.getLocalPort()));
            }
        }
        Files.writeString(directory.resolve("pool.conf"), pool);
        assertTrue(Files.writeString(directory.resolve("vm"), VM).toFile().setExecutable(true));
        run("dev.liveset.examples.Liveset", "format", "--pool", path("pool.conf"));
    }

    private void start(String host, Timeline timeline) throws IOException {
        List<String> command = java("-Xshare:off", "-XX:DumpLoadedClassList=" + classList(host));
        command.addAll(List.of("dev.liveset.examples.Liveset", "host", "--pool", path("pool.conf"), "--name", host));
        command.addAll(List.of("--state-dir", path(host), "--run-dir", path(host + "-vms"), "--memory", "1GiB"));
        command.addAll(List.of("--vm-program", path("vm"), "--retry"));
        hosts.put(host, BoundProcess.start(command));
        timeline.follow(host, hosts.get(host), () -> {});
    }

    private void ask(String host, String command, Timeline timeline) {
        Reply reply = ControlClient.ask(directory.resolve(host), List.of(command.split(" ", -1)));
        assertEquals(0, reply.code(), () -> command + ": " + reply.text() + "\n" + timeline.transcript());
    }

    private Path classList(String host) {
        return directory.resolve(host + ".classes");
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private void run(String... arguments) throws Exception {
        Process process = BoundProcess.start(java(arguments));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private List<String> java(String... arguments) {
        List<String> command = new ArrayList<>(List.of(java.toString(), "-XX:+UseSerialGC", "-cp", product.toString()));
        command.addAll(List.of(arguments));
        return command;
    }
}
