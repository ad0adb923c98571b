package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Real hosts on this machine. A test types into a shell, as an operator would, lets the pool {@link #form} hosts whose
 * processes it controls, or has it {@link #follow} hosts that take their commands on standard input.
 */
public final class CliPool {
    /** Below the ports that the kernel hands out, so that none is taken while its host is down. */
    private static final int HEARTBEAT_PORT = 21994;

    private static final long PATIENCE_SECONDS = 120;
    private static final Duration POLL = Duration.ofMillis(400);
    private static final Pattern LISTING =
            Pattern.compile("(?:cd (\\w+) && )?liveset ((?:status|vm list) --(?:state-dir|config)) ([\\w.]+)");

    /** A VM holds a lock for as long as it runs. */
    private static final String WITNESS = """
            #!/bin/sh
            exec 9>"../$2.lock"
            flock -n 9 || echo "$3 on $4" >>../twice
            echo "$3 on $4" >>../starts
            echo $$ >"$LIVESET_PIDFILE.new" && mv "$LIVESET_PIDFILE.new" "$LIVESET_PIDFILE"
            exec sleep infinity
            """;

    /** The hosts that {@link #form} has made. */
    public final List<LocalHost> hosts = new ArrayList<>();

    public final Path directory;
    private final List<String> shell;
    private final Map<String, ToolProcess> followed = new LinkedHashMap<>();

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

    public CliPool(Path directory) throws IOException {
        this(directory, List.of("bash", "-c"));
    }

    /**
     * Formats a pool of alpha, beta and gamma, but starts no daemon.
     *
     * @param tool the daemons' command line
     * @param settings further lines of the configuration, with the timings
     */
    public void form(List<String> tool, String settings) throws Exception {
        Path config = Files.writeString(directory.resolve("pool.conf"), """
                pool       = Local
                generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7a
                statefile  = statefile
                host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:%1$d
                host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:%1$d
                host.gamma = 00000000-0000-4000-8000-00000000000c 127.0.0.3:%1$d
                """.formatted(HEARTBEAT_PORT) + settings);
        done("liveset format --pool pool.conf");
        for (String name : List.of("alpha", "beta", "gamma")) {
            hosts.add(new LocalHost(tool, config, name));
        }
    }

    /** Starts a pool with the unit's options, a key and idle VMs, and turns HA on. */
    public void startAsShipped(String timings, String... optionsOfFirstHost) throws Exception {
        program("vm", WITNESS);
        program("key", "5e".repeat(32) + "\n");
        form(PackagedTool.asInTheUnit(), """
                vms        = 250
                timings    = %2$s
                memory     = 32 GiB
                key-file   = %1$s/key
                vm-program = %1$s/vm
                """.formatted(directory, timings));
        for (LocalHost host : hosts) {
            host.startDaemon(host == hosts.get(0) ? optionsOfFirstHost : new String[0]);
        }
        await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        done("liveset ha on --state-dir alpha");
    }

    /** Adds a process to the {@link #logs}, and kills it at the {@link #end}. It replaces and kills one of the same name. */
    public ToolProcess follow(String name, ToolProcess process) {
        ToolProcess former = followed.put(name, process);
        if (former != null) {
            former.close();
        }
        return process;
    }

    /** The process that is followed under this name, or null. */
    public ToolProcess process(String name) {
        return followed.get(name);
    }

    /** Connects to the first of the {@link #hosts}. */
    public PoolClient client() {
        return PoolClient.connect(hosts.get(0).directory);
    }

    /** Each start of a VM of {@link #startAsShipped}, as the VMs themselves have recorded it. */
    public List<String> starts() throws IOException {
        return Files.readAllLines(directory.resolve("starts"));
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
        String[] last = {""};
        await(() -> {
            last[0] = ask(question);
            return fits.test(last[0]) ? null : "'" + question + "' still says:\n" + last[0];
        });
        return last[0];
    }

    /** Waits until there is nothing to complain of, which null stands for. */
    public void await(Callable<String> complaint) throws Exception {
        await(POLL, complaint);
    }

    /** The same, for a test that measures the time and so must look more often. */
    public void await(Duration poll, Callable<String> complaint) throws Exception {
        await(PATIENCE_SECONDS, poll, complaint);
    }

    private void await(long seconds, Duration poll, Callable<String> complaint) throws Exception {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (String now = complaint.call(); now != null; now = complaint.call()) {
            if (System.nanoTime() - limit > 0) {
                throw new AssertionError("After " + seconds + " s: " + now + logs());
            }
            watch(poll);
        }
        watch(Duration.ZERO);
    }

    /** Waits for up to five minutes, which hundreds of VMs on a busy machine may need. */
    public void awaitView(String what, Predicate<PoolView> condition) throws Exception {
        try (PoolClient client = client()) {
            await(300, POLL, () -> condition.test(client.view().get()) ? null : "not so: " + what + "\n");
        }
    }

    /** Lets time pass, and fails if one of the {@link #hosts} was reset, or a VM has found that it runs twice. */
    public void watch(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        for (LocalHost host : hosts) {
            Process daemon = host.daemon();
            assertTrue(
                    daemon == null || daemon.isAlive(),
                    () -> host + " was reset, or its daemon has ended; see " + directory);
        }
        assertFalse(
                Files.exists(directory.resolve("twice")), () -> "a VM ran twice; see the file 'twice' in " + directory);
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
        StringBuilder logs = new StringBuilder(type("tail -n 30 *.log */*.log").text());
        followed.forEach((name, process) -> logs.append("\n==> " + name + " <==\n" + process.output()));
        return logs.toString();
    }

    /** Kills the hosts whose ids stand in files {@code NAME.pid}, and waits for their VMs, which still write meanwhile. */
    public void end() throws Exception {
        followed.values().forEach(ToolProcess::close);
        for (LocalHost host : hosts) {
            host.powerOff();
        }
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
