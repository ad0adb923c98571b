package dev.liveset.sim.runs;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.words.NearestWord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Makes scenarios of a setup and a timeline, as {@link Scenario#of} describes them. */
final class ScenarioReader {
    private static final Set<String> KEYS =
            Set.of("hosts", "seed", "vms", "networks", "late-writes", "timings", "policy", "power");
    private static final String EACH = "each.";

    private final Map<String, String> setup;
    private final List<String> timeline;
    private final UnaryOperator<String> place;

    ScenarioReader(Map<String, String> setup, List<String> timeline, UnaryOperator<String> place) {
        this.setup = setup;
        this.timeline = timeline;
        this.place = place;
    }

    List<Scenario> scenarios() {
        for (String key : setup.keySet()) {
            if (!KEYS.contains(key) && !key.startsWith(EACH)) {
                throw wrong(
                        key,
                        "is not known"
                                + NearestWord.of(key, KEYS)
                                        .map(near -> "; write " + near)
                                        .orElse("")
                                + "; known are "
                                + String.join(", ", KEYS.stream().sorted().toList())
                                + " and each.NAME");
            }
        }
        return choices().stream().map(this::scenario).toList();
    }

    private Scenario scenario(Map<String, String> choice) {
        int hosts = number("hosts", choice.get("hosts"), 1, 64);
        int networks = number("networks", setup.getOrDefault("networks", "1"), 1, 8);
        int late = number("late-writes", setup.getOrDefault("late-writes", "1"), 0, 3_600);
        String vms = setup.get("vms");
        int vmCount = vms == null ? 0 : vms.equals("each") ? hosts : number("vms", vms, 0, ScenarioPreamble.MAX_VMS);
        List<String> written =
                timeline.stream().map(line -> filledIn(line, choice)).toList();
        // Parse before the beginning is put in front, so that errors name the author's line numbers.
        if (Timeline.parse(written, hosts).isEmpty()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The timeline is empty; write what happens and what is expected, a line each.");
        }
        List<String> lines =
                new ArrayList<>(vms == null ? List.of() : ScenarioPreamble.lines(hosts, vmCount, stretch()));
        lines.addAll(written);
        return new Scenario(
                name(choice),
                pool(hosts).withPolicy(policy(choice.get("policy"))),
                settings().withNetworks(networks).withLateWrites(Duration.ofSeconds(late)),
                number("seed", setup.getOrDefault("seed", "1"), 0, Integer.MAX_VALUE),
                lines,
                vms == null ? 0 : ScenarioPreamble.SECONDS * stretch());
    }

    private static String filledIn(String line, Map<String, String> choice) {
        String text = line;
        for (Map.Entry<String, String> each : choice.entrySet()) {
            text = text.replace("$" + each.getKey(), each.getValue());
        }
        return text;
    }

    /** Every combination of a number of hosts, a policy and a value of each variable. */
    private List<Map<String, String>> choices() {
        Map<String, String> variables = new TreeMap<>();
        setup.forEach((key, values) -> {
            if (key.startsWith(EACH)) {
                variables.put(key.substring(EACH.length()), values);
            }
        });
        variables.put("hosts", setup.getOrDefault("hosts", "3"));
        variables.put("policy", setup.getOrDefault("policy", "xenserver"));
        List<Map<String, String>> choices = List.of(Map.of());
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            List<Map<String, String>> longer = new ArrayList<>();
            for (Map<String, String> choice : choices) {
                for (String value : variable.getValue()
                        .strip()
                        .split(variable.getValue().contains(",") ? "\\s*,\\s*" : "\\s+", -1)) {
                    Map<String, String> next = new TreeMap<>(choice);
                    next.put(variable.getKey(), value);
                    longer.add(next);
                }
            }
            choices = longer;
        }
        return choices;
    }

    /** The name of a scenario: its values of the variables, and of the settings that have several values. */
    private String name(Map<String, String> choice) {
        List<String> words = new ArrayList<>();
        choice.forEach((key, value) -> {
            boolean isSetting = key.equals("hosts") || key.equals("policy");
            if (!isSetting || !setup.getOrDefault(key, value).strip().equals(value)) {
                words.add(key.equals("hosts") ? value + "-hosts" : value.replace(' ', '-'));
            }
        });
        return String.join("-", words);
    }

    private PoolConfig pool(int hosts) {
        String timings = setup.getOrDefault("timings", "fast");
        return switch (timings) {
            case "fast" -> SimPools.fast(hosts);
            case "original" -> SimPools.original(hosts);
            case "balanced", "patient" -> SimPools.withTimings(hosts, TimingPresets.named(timings));
            default -> throw wrong("timings", "is '" + timings + "' and must be fast, balanced, patient or original");
        };
    }

    /** Returns how many times as long as with fast timings the pool gets to come to rest. */
    private int stretch() {
        return switch (setup.getOrDefault("timings", "fast")) {
            case "balanced" -> 3;
            case "patient" -> 10;
            default -> 1;
        };
    }

    private SimSettings settings() {
        String power = setup.getOrDefault("power", "none");
        return switch (power) {
            case "none" -> SimSettings.calm();
            case "fenced" -> SimSettings.calm().withPowerFencers();
            default -> throw wrong("power", "is '" + power + "' and must be none or fenced");
        };
    }

    private PoolConfig.Policy policy(String name) {
        for (PoolConfig.Policy policy : PoolConfig.Policy.values()) {
            if (policy.name().toLowerCase(Locale.ROOT).equals(name)) {
                return policy;
            }
        }
        throw wrong("policy", "is '" + name + "' and must be xenserver or majority");
    }

    private int number(String key, String text, int least, int most) {
        if (text.matches("[0-9]{1,10}") && Long.parseLong(text) >= least && Long.parseLong(text) <= most) {
            return Integer.parseInt(text);
        }
        throw wrong(key, "is '" + text + "' and must be a number from " + least + " to " + most);
    }

    private LivesetException wrong(String key, String what) {
        return new LivesetException(
                LivesetException.Code.INVALID_CONFIG, place.apply(key) + "'" + key + "' " + what + ".");
    }
}
