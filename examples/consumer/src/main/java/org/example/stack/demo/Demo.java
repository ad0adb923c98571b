package org.example.stack.demo;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts three {@link DemoHost} processes, kills the one that runs a VM, and shows the failover. Needs no root. */
public final class Demo {
    private static final int PATIENCE_SECONDS = 90;

    private record Report(String host, Step step, String detail) {}

    private final long startNanos = System.nanoTime();
    private final Path directory;
    private final List<Process> hosts = new CopyOnWriteArrayList<>();
    private final List<ProcessHandle> orphans = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Report> incoming = new LinkedBlockingQueue<>();
    private final List<Report> shown = new ArrayList<>();

    private Demo(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] args) throws Exception {
        if (!System.getProperty("os.name").equals("Linux")) {
            System.err.println("The demo's watchdog needs Linux. Run it in a Linux container or VM.");
            System.exit(1);
        }
        Demo demo = new Demo(Files.createTempDirectory("liveset-demo-"));
        Runtime.getRuntime().addShutdownHook(new Thread(demo::cleanUp));
        demo.play();
    }

    private void play() throws Exception {
        show("", "Starting three host processes. They share a statefile, and each has a software watchdog.");
        int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        for (int host = 1; host <= DemoHost.HOSTS; host++) {
            start(host, port);
        }
        for (int host = 1; host <= DemoHost.HOSTS; host++) {
            await(Step.JOINED);
        }
        await(Step.PROTECTED);
        ProcessHandle vm = ProcessHandle.of(
                        Long.parseLong(await(Step.VM_STARTED).detail()))
                .orElseThrow();

        show("", "Killing h1 with SIGKILL. Its VM keeps running, so the others must not start it yet.");
        hosts.get(0).descendants().forEach(orphans::add);
        hosts.get(0).destroyForcibly();
        // A killed process has no command, even before it is reaped.
        while (vm.info().command().isPresent()) {
            if (incoming.stream().anyMatch(report -> report.step() == Step.VM_STARTED)) {
                throw failure("db1 runs twice");
            }
            Thread.sleep(20);
        }
        show("", "The watchdog of h1 has fired, and killed process " + vm.pid() + ".");

        await(Step.FENCED);
        show("", "db1 runs on " + await(Step.VM_STARTED).host() + " now, and never ran twice. Cleaning up.");
    }

    private void start(int host, int port) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
        // Six JVMs start at once, and verifying the classes that Maven has just built would take a fifth of that time.
        command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        command.addAll(List.of("-Djna.tmpdir=" + directory, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(DemoHost.class.getName(), directory.toString(), "" + port, "" + host));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        hosts.add(process);
        Thread reader = new Thread(() -> follow("h" + host, process));
        reader.setDaemon(true);
        reader.start();
    }

    private void follow(String host, Process process) {
        try {
            process.inputReader().lines().forEach(line -> {
                log.add(host + " " + line);
                Stream.of(Step.values())
                        .filter(step -> line.startsWith(step + " "))
                        .forEach(step -> incoming.add(new Report(host, step, line.split(" ", 2)[1])));
            });
        } catch (UncheckedIOException e) {
            // The host has been killed.
        }
        if (log.stream().noneMatch(line -> line.startsWith(host + " " + Step.JOINED))) {
            incoming.add(new Report(host, Step.FAILED, host + " has ended before it joined"));
        }
    }

    /** Shows the hosts' reports as they arrive, and takes the oldest one of this step. */
    private Report await(Step step) throws InterruptedException {
        while (true) {
            for (Report report : shown) {
                if (report.step() == step) {
                    shown.remove(report);
                    return report;
                }
            }
            Report next = incoming.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (next == null || next.step() == Step.FAILED) {
                throw failure(next == null ? "no host reported " + step : next.detail());
            }
            show(next.host() + ": ", next.step().format.formatted(next.detail()));
            shown.add(next);
        }
    }

    private IllegalStateException failure(String why) {
        log.forEach(System.err::println);
        return new IllegalStateException("The demo has failed: " + why + ". The hosts' logs are above.");
    }

    private void show(String who, String text) {
        System.out.printf(Locale.ROOT, "%4.1f s  %s%s%n", (System.nanoTime() - startNanos) / 1e9, who, text);
    }

    private void cleanUp() {
        hosts.forEach(host -> host.descendants().forEach(orphans::add));
        hosts.forEach(host -> host.destroyForcibly().onExit().join());
        orphans.forEach(ProcessHandle::destroyForcibly);
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException e) {
            System.err.println("Could not remove " + directory + ": " + e);
        }
    }
}
