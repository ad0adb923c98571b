package dev.liveset.daemon.config;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.words.NearestWord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Validates the settings of a pool file and builds the pool from them. Reports every error with its line. */
final class PoolFileReader {
    /** The entries that a {@code timings} preset replaces. */
    private static final List<String> TIMING_KEYS = List.of(
            "heartbeat", "statefile-io", "watchdog", "join", "granularity", "io-bound", "pause-budget", "drift");

    private static final List<String> OTHER_KEYS =
            List.of("pool", "generation", "statefile", "vms", "policy", "timings", "witness");

    private static final String HOST = "host.";
    private static final int MOST_VMS = 65_536;

    private final Path file;
    private final List<LivesetException> mistakes = new ArrayList<>();
    private final SettingsFile settings;
    /** By key. */
    private final Map<String, HostConfig> hosts = new TreeMap<>();
    /** The key of the host that has each id and address. */
    private final Map<Object, String> taken = new HashMap<>();

    PoolFileReader(Path file) throws IOException {
        this.file = file;
        settings = SettingsFile.read(file, mistakes::add);
    }

    /** See {@link HostFile#read}. */
    HostFile read(BiFunction<String, String, Optional<String>> validator) {
        if (settings.keys().isEmpty() && mistakes.isEmpty()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The pool file " + file + " is empty; write or save it again.");
        }
        Map<String, String> options = new LinkedHashMap<>();
        settings.values().forEach((key, value) -> {
            if (HostFile.isOption(key)) {
                options.put(key, value);
                validator.apply(key, value).ifPresent(what -> mistakes.add(settings.mistake(key, what)));
            } else {
                attempt(() -> check(key));
            }
        });
        boolean hasTimes = TIMING_KEYS.stream().anyMatch(settings::has);
        boolean hasHosts = settings.keys().stream().anyMatch(key -> key.startsWith(HOST));
        Stream.of("generation", "pool", "statefile", "vms", hasTimes ? "" : "timings", hasHosts ? "" : HOST + "NAME")
                .filter(key -> !key.isEmpty() && !settings.has(key))
                .forEach(key -> attempt(() -> settings.value(key)));
        if (!mistakes.isEmpty()) {
            mistakes.stream().skip(1).forEach(mistakes.get(0)::addSuppressed);
            throw mistakes.get(0);
        }
        PoolConfig pool = new PoolConfig(
                settings.value("pool"),
                parsed("generation", Generation::parse),
                List.copyOf(hosts.values()),
                timings(),
                PoolConfig.Mode.STRICT,
                policy());
        return new HostFile(new PoolFile(pool, statefile(), maxVms(), witness()), options);
    }

    private void attempt(Runnable check) {
        try {
            check.run();
        } catch (LivesetException e) {
            mistakes.add(e);
        }
    }

    /** Validates one entry on its own, so that one error cannot hide another. */
    private void check(String key) {
        switch (key.toLowerCase(Locale.ROOT).startsWith(HOST) ? HOST : key) {
            case HOST -> addHost(key);
            case "pool" -> name(key, settings.value(key));
            case "generation" -> parsed(key, Generation::parse);
            case "statefile" -> statefile();
            case "vms" -> maxVms();
            case "policy" -> policy();
            case "timings" -> preset();
            case "witness" -> witness();
            case "heartbeat", "statefile-io", "watchdog", "join" -> pair(key);
            case "granularity", "io-bound", "pause-budget" -> parsed(key, Amounts::time);
            case "drift" -> fraction(key);
            default -> {
                List<String> known = Stream.of(OTHER_KEYS, TIMING_KEYS, HostFile.OPTIONS)
                        .flatMap(List::stream)
                        .toList();
                throw settings.mistake(
                        key, "'" + key + "' is an unknown entry; " + NearestWord.hint(key, known) + ", or remove it");
            }
        }
    }

    private int maxVms() {
        return number("vms", settings.value("vms"), "room for so many VMs", 1, MOST_VMS);
    }

    private InetSocketAddress witness() {
        return settings.has("witness") ? address("witness", settings.value("witness")) : null;
    }

    /** Rejects a trailing comment, which would become part of the path and name a new file instead of the disk. */
    private Path statefile() {
        String path = settings.value("statefile");
        if (path.matches(".*\\s#.*")) {
            throw settings.mistake("statefile", "'" + path + "' ends in a comment; give that a line of its own");
        }
        try {
            return StatefileDisk.named(file, path);
        } catch (LivesetException e) {
            throw settings.mistake("statefile", e.getMessage().replaceFirst("\\.$", ""));
        } catch (InvalidPathException e) {
            throw settings.mistake(
                    "statefile",
                    "'" + path + "' cannot be a path here (" + e.getReason()
                            + "); set LC_ALL=C.UTF-8 to allow any character");
        }
    }

    /** A name that can be printed and logged as it is. */
    private String name(String key, String name) {
        if (name.isBlank() || !PlainText.of(name).equals(name)) {
            throw settings.mistake(
                    key, "the name '" + name + "' is empty or has control characters in it; write plain text");
        }
        return name;
    }

    private <T> T parsed(String key, Function<String, T> parser) {
        String value = settings.value(key);
        try {
            return parser.apply(value);
        } catch (LivesetException e) {
            throw settings.mistake(key, e.getMessage().replaceFirst("\\.$", ""));
        }
    }

    private PoolConfig.Policy policy() {
        String name = settings.value("policy", "xenserver");
        for (PoolConfig.Policy policy : PoolConfig.Policy.values()) {
            if (policy.name().equalsIgnoreCase(name)) {
                return policy;
            }
        }
        throw settings.mistake("policy", "'" + name + "' is not a policy; write xenserver, or majority");
    }

    private Timings timings() {
        if (settings.has("timings")) {
            for (String key : TIMING_KEYS) {
                if (settings.has(key)) {
                    throw settings.mistake(
                            key,
                            "the pool file has both 'timings' and '" + key
                                    + "'; keep 'timings' for a ready set of times, or give every time by itself");
                }
            }
            return preset();
        }
        Duration[] heartbeat = pair("heartbeat");
        Duration[] statefile = pair("statefile-io");
        Duration[] watchdog = pair("watchdog");
        Duration[] join = pair("join");
        return Timings.builder()
                .heartbeat(heartbeat[0], heartbeat[1])
                .statefile(statefile[0], statefile[1])
                .watchdog(watchdog[0], watchdog[1])
                .join(join[0], join[1])
                .watchdogGranularity(parsed("granularity", Amounts::time))
                .ioBound(parsed("io-bound", Amounts::time))
                .pauseBudget(parsed("pause-budget", Amounts::time))
                .drift(fraction("drift"))
                .build();
    }

    private Timings preset() {
        String name = settings.value("timings").toLowerCase(Locale.ROOT);
        if (name.equals("default")) {
            return Timings.builder().build();
        }
        if (!TimingPresets.NAMES.contains(name)) {
            throw settings.mistake(
                    "timings",
                    "there are no timings '" + name + "'; write " + String.join(", ", TimingPresets.NAMES)
                            + " or default");
        }
        return TimingPresets.named(name);
    }

    private void addHost(String written) {
        String key = HOST + written.substring(HOST.length());
        if (!key.equals(written)) {
            settings.rename(written, key);
        }
        String name = name(key, key.substring(HOST.length()));
        String[] parts = settings.value(key).split("\\s+", -1);
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int network = 1; network < parts.length; network++) {
            InetSocketAddress address = address(key, parts[network]);
            refuseSecond(taken.putIfAbsent(address, key), key, "address " + parts[network]);
            addresses.add(address);
        }
        HostId id = parsed(key, value -> HostId.parse(parts[0]));
        refuseSecond(taken.putIfAbsent(id, key), key, "id " + parts[0]);
        hosts.put(key, new HostConfig(id, name, addresses));
    }

    private void refuseSecond(String former, String key, String what) {
        if (former != null) {
            throw settings.mistake(
                    key,
                    "the " + what + " is configured twice, in line " + settings.line(former)
                            + " too; give every host its own");
        }
    }

    private InetSocketAddress address(String key, String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw settings.mistake(key, "'" + text + "' is not an address; write address:port");
        }
        return new InetSocketAddress(
                text.substring(0, colon), number(key, text.substring(colon + 1), "a port", 1, 65_535));
    }

    private Duration[] pair(String key) {
        String[] parts = settings.value(key).split("/", -1);
        if (key.equals("watchdog") && parts[0].isEmpty()) {
            throw settings.mistake(
                    key, "'watchdog' is two times; write " + HostFile.WATCHDOG_DEVICE + " for the device");
        } else if (parts.length != 2) {
            throw settings.mistake(key, "'" + key + "' needs two times, for example 250 ms / 2 s");
        }
        return parsed(key, value -> new Duration[] {Amounts.time(parts[0]), Amounts.time(parts[1])});
    }

    private int number(String key, String text, String what, int least, int most) {
        if (text.matches("[0-9]{1,9}") && Integer.parseInt(text) >= least && Integer.parseInt(text) <= most) {
            return Integer.parseInt(text);
        }
        throw settings.mistake(
                key, "'" + text + "' must be a whole number from " + least + " to " + most + ", " + what);
    }

    private double fraction(String key) {
        String text = settings.value(key);
        try {
            return Double.parseDouble(text.replace(',', '.'));
        } catch (NumberFormatException e) {
            throw settings.mistake(key, "'" + text + "' is not a fraction; write the drift as one, for example 0.01");
        }
    }
}
