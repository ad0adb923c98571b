package dev.liveset.quorum;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/** The {@link Contender} processes of one service, each in a network namespace that {@code masters.sh} has made. */
final class Service {
    private static final long PATIENCE_SECONDS = 120;

    private record Host(Process process, BlockingQueue<String> answers) {}

    final Masterships masterships = new Masterships();
    final String name;
    private final Path directory;
    private final String subnet;
    private final Map<Integer, Host> hosts = new HashMap<>();

    Service(String name, Path directory, String subnet) {
        this.name = name;
        this.directory = directory;
        this.subnet = subnet;
    }

    /** Returns the command line that runs a class of this jar. */
    static List<String> java(String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dslf4j.internal.verbosity=error",
                "-Dzookeeper.admin.enableServer=false",
                "-cp",
                System.getProperty("java.class.path"),
                mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    void start(int host) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", name + host));
        command.addAll(java(Contender.class.getName(), name, directory.toString(), subnet, String.valueOf(host)));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Host started = new Host(process, new LinkedBlockingQueue<>());
        hosts.put(host, started);
        Thread reader = new Thread(() -> read(host, started), name + host);
        reader.setDaemon(true);
        reader.start();
    }

    private void read(int number, Host host) {
        try (BufferedReader lines = host.process.inputReader(StandardCharsets.UTF_8)) {
            lines.lines().forEach(line -> {
                String[] words = line.split(" ", -1);
                if (words[0].equals("master")) {
                    masterships.add(number, Long.parseLong(words[1]), Long.parseLong(words[2]));
                } else {
                    host.answers.add(line);
                }
            });
        } catch (IOException | UncheckedIOException e) {
            host.answers.add(e.toString()); // Also after a kill, when nothing waits for an answer.
        }
    }

    /** Waits until the host has carried out the command. */
    void tell(int host, String command) throws IOException, InterruptedException {
        Host told = hosts.get(host);
        told.process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        told.process.getOutputStream().flush();
        String answer = told.answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (!"done".equals(answer)) {
            throw new IllegalStateException(name + host + " has answered " + command + " with: " + answer);
        }
    }

    /** Kills the host's process, starts the next, and waits until that takes part. */
    void restart(int host) throws IOException, InterruptedException {
        kill(host);
        start(host);
        tell(host, "stand-by");
    }

    void kill(int host) throws InterruptedException {
        hosts.get(host).process.destroyForcibly().waitFor();
    }

    void signal(int host, String signal) throws IOException, InterruptedException {
        run("sh", "-c", "kill -" + signal + " " + hosts.get(host).process.pid());
    }

    /** Takes the host's port out of the bridge, or puts it back. The link keeps its carrier, so packets just vanish. */
    void connect(int host, boolean isConnected) throws IOException, InterruptedException {
        if (isConnected) {
            run("ip", "link", "set", name + host, "master", name);
        } else {
            run("ip", "link", "set", name + host, "nomaster");
        }
    }

    /** Returns the next host that says that it is master, and is a wanted one. */
    int awaitMaster(IntPredicate isWanted) throws InterruptedException {
        long sinceNanos = System.nanoTime();
        while (System.nanoTime() - sinceNanos < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
            int master = masterships.masterSince(sinceNanos);
            if (master != 0 && isWanted.test(master)) {
                return master;
            }
            Thread.sleep(10);
        }
        throw new IllegalStateException("no process of " + name + " has become master");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " has failed");
        }
    }
}
