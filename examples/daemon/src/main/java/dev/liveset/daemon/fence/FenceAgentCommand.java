package dev.liveset.daemon.fence;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.udp.UdpPoolObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code liveset fence-agent}, which is installed as {@code fence_liveset}. It asks the pool as an observer. */
@Command(
        name = FenceAgentCommand.NAME,
        description = {
            "A fence agent for Pacemaker and oVirt, installed as fence_liveset. It cannot switch a host off: 'off'"
                    + " and 'reboot' succeed only when the pool has proof that the host is fenced.",
            "Without options, it reads them from standard input, one NAME=VALUE per line."
        },
        // The usual code 2 would mean that the host is off.
        exitCodeOnInvalidInput = FenceActions.FAILURE,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:success; for 'status', the host is alive", "1:failure", "2:for 'status', the host is fenced"
        },
        mixinStandardHelpOptions = true)
public final class FenceAgentCommand implements Callable<Integer> {
    public static final String NAME = "fence-agent";

    private static final List<String> ACTIONS =
            List.of("off", "reboot", "on", "status", "monitor", "list", "list-status", "validate-all", "metadata");
    private static final List<String> OF_THE_POOL = List.of("monitor", "list", "list-status");
    private static final int KEY_SECONDS = 3;
    private static final int MAX_INPUT_BYTES = 65_536;
    private static final long POLL_MILLIS = 250;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-o", "--action"},
            paramLabel = "ACTION",
            description =
                    "off, reboot (the default), on, status, monitor, list, list-status, validate-all or metadata.")
    private String action = "reboot";

    @Option(
            names = {"-n", "--plug"},
            paramLabel = "HOST",
            description = "The name or id of the host.")
    private String plug;

    @Option(names = "--config", paramLabel = "FILE", description = "The pool's file; /etc/liveset.conf by default.")
    private String config = "/etc/liveset.conf";

    @Option(names = "--key-file", paramLabel = "FILE", description = "The pool's keys, instead of the file's entry.")
    private String keyFile;

    @Option(
            names = "--power-timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the proof, or 0 for no limit; by default 50, and 0 under Pacemaker.")
    private String timeout;

    private long begunNanos;
    private long limitNanos;

    @Override
    public Integer call() throws IOException, InterruptedException {
        begunNanos = System.nanoTime();
        if (spec.commandLine().getParseResult().matchedArgs().isEmpty()) {
            readOptions(System.in);
        }
        action = action.toLowerCase(Locale.ROOT);
        if (!ACTIONS.contains(action)) {
            throw invalid("'" + action + "' is not an action. Use one of: " + String.join(", ", ACTIONS));
        }
        if (action.equals("metadata")) {
            try (InputStream xml = FenceAgentCommand.class.getResourceAsStream("metadata.xml")) {
                out().print(new String(xml.readAllBytes(), StandardCharsets.UTF_8));
                out().flush();
            }
            return FenceActions.SUCCESS;
        }
        limitNanos = limitNanos(timeout, System.getenv());
        PoolConfig pool = HostFile.pool(Path.of(config)).pool();
        Path keyPath = keyFile == null ? HostFile.keyFile(Path.of(config)) : Path.of(keyFile);
        PoolKeys keys = keyPath == null ? defaultKeys(Path.of(config)) : KeyOption.given(keyPath);
        if (action.equals("validate-all")) {
            return FenceActions.SUCCESS;
        }
        if (plug == null && !OF_THE_POOL.contains(action)) {
            throw invalid("The action '" + action + "' needs a host. Give its name with plug=HOST or --plug HOST.");
        }
        try (PoolObserver observer = UdpPoolObserver.open(pool.name(), firstAsked(pool), keys.secrets())) {
            return run(observer, pool);
        }
    }

    /** A host has a copy. Another machine may have the share, but storage that hangs must not hold up the fence. */
    private static PoolKeys defaultKeys(Path config) {
        PoolKeys copy = KeyOption.copyOf(config);
        if (copy.isPresent()) {
            return copy;
        }
        Path statefile = HostFile.pool(config).statefile();
        FutureTask<PoolKeys> beside = new FutureTask<>(() -> KeyOption.orBeside(null, statefile));
        Thread reader = new Thread(beside, "read-key");
        reader.setDaemon(true);
        reader.start();
        try {
            return beside.get(KEY_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw invalid(e.getCause().getMessage());
        } catch (TimeoutException | InterruptedException e) {
            return copy;
        }
    }

    /** Unknown names are ignored, because the callers pass their own settings along. */
    private void readOptions(InputStream in) throws IOException {
        Map<String, String> options = new HashMap<>();
        new String(in.readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2 && !pair[1].isBlank())
                .forEach(pair -> options.put(pair[0].strip(), pair[1].strip()));
        action = options.getOrDefault("action", options.getOrDefault("option", action));
        plug = options.getOrDefault("plug", options.getOrDefault("port", options.get("nodename")));
        config = options.getOrDefault("config", config);
        keyFile = options.get("key_file");
        timeout = options.getOrDefault("power_timeout", timeout);
    }

    /**
     * For {@code on}, the host itself must answer. After a quick reboot, the others may still call the previous
     * incarnation alive, and later report its fence although the machine is running.
     */
    private List<InetSocketAddress> firstAsked(PoolConfig pool) {
        Stream<HostConfig> hosts = pool.hosts().stream();
        List<InetSocketAddress> addresses = hosts.filter(host -> !action.equals("on") || Names.isNamed(host, plug))
                .flatMap(host -> host.addresses().stream())
                .toList();
        if (addresses.isEmpty()) {
            throw invalid("The file " + config + " has no address for " + (action.equals("on") ? plug : "any host")
                    + ". Add the host to it.");
        }
        return addresses;
    }

    private int run(PoolObserver observer, PoolConfig pool) throws InterruptedException {
        boolean isQuery = action.equals("status") || OF_THE_POOL.contains(action);
        Map<UUID, String> hosts = observer.hosts();
        while (hosts.isEmpty() && !isQuery && waits()) {
            hosts = observer.hosts();
        }
        if (hosts.isEmpty()) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    (action.equals("on")
                                    ? "Host " + plug + " does not answer as a member"
                                    : "No host answers as a member")
                            + " of the pool " + pool.name() + ". If it is running, check the addresses in " + config
                            + ", the key and the firewall.");
        }
        if (action.equals("list")) {
            hosts.forEach((id, name) -> out().println(PlainText.of(name) + "," + id));
        } else if (action.equals("list-status")) {
            hosts.forEach((id, name) -> out().println(PlainText.of(name) + "," + id + ","
                    + power(new FenceActions(observer, id, this::waits).status())));
        }
        if (OF_THE_POOL.contains(action)) {
            out().flush();
            return FenceActions.SUCCESS;
        }
        FenceActions actions = new FenceActions(observer, target(hosts), this::waits);
        return report(
                switch (action) {
                    case "status" -> actions.status();
                    case "on" -> actions.on();
                    case "off" -> actions.off();
                    default -> actions.reboot();
                });
    }

    /** The pool's own list decides, because a replaced host keeps its name but not its id. */
    private UUID target(Map<UUID, String> hosts) {
        return hosts.entrySet().stream()
                .filter(host ->
                        Names.isNamed(new HostConfig(HostId.of(host.getKey()), host.getValue(), List.of()), plug))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> invalid("The pool has no host named '" + plug + "'. Its hosts are: "
                        + String.join(", ", hosts.values())));
    }

    private int report(FenceActions.Result result) {
        String fate = PlainText.of(plug + " is " + result.fate().kind() + " (incarnation "
                + result.fate().incarnation() + "). " + result.fate().evidence());
        PrintWriter to =
                result.code() == FenceActions.FAILURE ? spec.commandLine().getErr() : out();
        if (result.code() == FenceActions.FAILURE) {
            to.println("Failed: " + fate);
        } else if (action.equals("status")) {
            to.println("Status: " + power(result));
        } else {
            to.println("Success: " + fate);
        }
        to.flush();
        return result.code();
    }

    private static String power(FenceActions.Result status) {
        return switch (status.code()) {
            case FenceActions.SUCCESS -> "ON";
            case FenceActions.STATUS_OFF -> "OFF";
            default -> "UNKNOWN";
        };
    }

    /** As with the standard agents, 0 means no limit, and is the default under Pacemaker, which has its own timeout. */
    static long limitNanos(@Nullable String given, Map<String, String> environment) {
        String usual = "pacemaker-fenced".equals(environment.get("PCMK_service")) ? "0" : "50";
        String timeout = given == null ? usual : given;
        if (!timeout.matches("\\d{1,6}s?")) {
            throw invalid("'" + timeout + "' is not a power_timeout. Give a whole number of seconds.");
        }
        long seconds = Long.parseLong(timeout.replace("s", ""));
        return seconds == 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(seconds);
    }

    private boolean waits() throws InterruptedException {
        boolean hasTime = System.nanoTime() - begunNanos < limitNanos;
        if (hasTime) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return hasTime;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
