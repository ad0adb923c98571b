package dev.liveset.sim.runs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.liveset.sim.PlantedBug;
import dev.liveset.sim.RunReport;
import dev.liveset.sim.Simulation;
import dev.liveset.sim.Violation;
import dev.liveset.sim.faults.Moment;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.faults.Verb;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays every folder under {@code scenarios} and compares the turns of its story with its golden log. With
 * {@code -Dliveset.scenarios.write=true} it writes the story as it is now; read the difference before you commit it.
 * {@code -Pfull -Dliveset.scenarios=rule-2.*} plays only the folders whose name matches.
 */
class ScenarioTest {
    private static final Path FOLDER = Path.of("src/test/resources/scenarios");
    private static final Pattern FOLDER_README = Pattern.compile("(?s)# ([^\n]+)\n\n.+\nRules?: (.+?)\\.?\n(\n.*)?");
    private static final Pattern TURN = Pattern.compile(" *[0-9.]+  (\\S+) +(.*)");
    private static final Pattern SERIAL = Pattern.compile("0 serial-disks(?:.* seed ([0-9]+))?.*");
    private static final String ONLY = System.getProperty("liveset.scenarios", ".*");
    private static final boolean WRITE = Boolean.getBoolean("liveset.scenarios.write");

    /** One scenario for each row of the README's table of faults. */
    private static final Set<String> OF_THE_README = Set.of(
            "crash-of-a-host",
            "lost-storage-alone",
            "lost-storage-pool-wide",
            "all-links",
            "lost-network",
            "bad-block-under-a-dead-host",
            "master-and-another-host-die-together");

    /**
     * A scenario as it is written, or with a planted bug.
     *
     * @param bug null if none is planted
     * @param brokenBy the checkers, one of which must detect the bug
     */
    private record Variant(Scenario scenario, PlantedBug bug, Set<String> brokenBy) {
        String name() {
            return bug == null
                    ? scenario.name()
                    : (scenario.name().isEmpty() ? "" : scenario.name() + "-") + bug.words();
        }

        RunReport play(List<String> timeline, long seed) {
            Simulation sound = new Simulation(scenario.pool(), scenario.settings());
            return bug == null ? sound.play(timeline, seed) : bug.in(sound).play(timeline, seed);
        }

        boolean holds(RunReport report) {
            Violation violation = report.violation();
            return bug == null ? violation == null : violation != null && brokenBy.contains(violation.checker());
        }
    }

    @TestFactory
    Stream<DynamicNode> scenariosOfTheReadme() throws IOException {
        assertTrue(folders().containsAll(OF_THE_README));
        return scenarios(ScenarioTest::isQuick);
    }

    @Tag("slow")
    @TestFactory
    Stream<DynamicNode> otherScenarios() throws IOException {
        return scenarios((folder, variant) -> !isQuick(folder, variant) && variant.bug() == null);
    }

    @Tag("slow")
    @Tag("planted")
    @TestFactory
    Stream<DynamicNode> scenariosWithABug() throws IOException {
        return scenarios((folder, variant) -> variant.bug() != null);
    }

    private static boolean isQuick(String folder, Variant variant) {
        return OF_THE_README.contains(folder) && variant.scenario().pool().hostCount() <= 3 && variant.bug() == null;
    }

    private static Stream<DynamicNode> scenarios(BiPredicate<String, Variant> chosen) throws IOException {
        return folders().stream()
                .filter(folder -> folder.matches(ONLY))
                .map(folder -> dynamicContainer(
                        folder,
                        variants(folder).stream()
                                .filter(variant -> chosen.test(folder, variant))
                                .map(variant -> dynamicTest(
                                        variant.name().isEmpty() ? folder : variant.name(),
                                        () -> play(folder, variant)))));
    }

    @Test
    void shouldSayWhatEachFolderShows() throws IOException {
        for (String folder : folders()) {
            String readme = Files.readString(FOLDER.resolve(folder).resolve("README.md"));
            assertTrue(
                    FOLDER_README.matcher(readme).matches(),
                    () -> folder + "/README.md needs a title, a text, and a paragraph \"Rules: ...\"");
        }
    }

    @Test
    void shouldListEveryWordOfTheLanguage() throws IOException {
        String words = Files.readString(FOLDER.resolve("WORDS.md"));
        for (Verb verb : Verb.values()) {
            assertTrue(words.contains("- `" + verb.word()), () -> verb.word() + " is missing in WORDS.md");
        }
        for (Moment moment : Moment.values()) {
            assertTrue(words.contains("- `" + moment.word() + "`: "), () -> moment.word() + " is missing in WORDS.md");
        }
    }

    @Test
    void shouldHaveNoHistoryOfAScenarioThatIsGone() throws IOException {
        for (String folder : folders()) {
            Set<String> names = new TreeSet<>();
            variants(folder).forEach(variant -> names.add(golden(variant)));
            try (Stream<Path> files = Files.list(FOLDER.resolve(folder))) {
                Set<String> there = new TreeSet<>();
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.endsWith(".log"))
                        .forEach(there::add);
                assertEquals(names, there, folder);
            }
        }
    }

    @Test
    void shouldExpectSomethingInEveryScenario() throws IOException {
        for (String folder : folders()) {
            for (Scenario scenario : scenarios(folder)) {
                List<SimAction> actions =
                        Timeline.parse(scenario.timeline(), scenario.pool().hostCount());
                assertTrue(
                        actions.stream()
                                .anyMatch(action -> action.verb().isExpectation()
                                        && action.atNanos() > scenario.beginSeconds() * 1e9),
                        folder);
            }
        }
    }

    private static List<String> folders() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    private static Map<String, String> properties(Path file) {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return values;
    }

    private static List<Scenario> scenarios(String folder) {
        try {
            return Scenario.of(
                    properties(FOLDER.resolve(folder).resolve("setup.properties")),
                    Files.readAllLines(FOLDER.resolve(folder).resolve("timeline.txt")),
                    key -> "In the setup, ");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Variant> variants(String folder) {
        Path file = FOLDER.resolve(folder).resolve("planted.properties");
        List<Variant> variants = new ArrayList<>();
        for (Scenario scenario : scenarios(folder)) {
            variants.add(new Variant(scenario, null, Set.of()));
            if (Files.exists(file)) {
                Map<String, String> planted = properties(file);
                PlantedBug bug = PlantedBug.valueOf(
                        planted.get("rule").toUpperCase(Locale.ROOT).replace('-', '_'));
                variants.add(new Variant(
                        scenario, bug, Set.of(planted.get("broken-by").split("[,\\s]+", -1))));
            }
        }
        return variants;
    }

    private static String golden(Variant variant) {
        return variant.name().isEmpty() ? "golden.log" : variant.name() + ".log";
    }

    private static void play(String folder, Variant variant) throws IOException {
        Scenario scenario = variant.scenario();
        RunReport report = variant.play(scenario.timeline(), scenario.seed());
        Path golden = FOLDER.resolve(folder).resolve(golden(variant));
        List<String> history = scenario.history(report);
        assertTrue(
                variant.holds(report),
                () -> golden + ": " + (report.violation() == null ? "no violation" : report.violation()) + "\n"
                        + String.join("\n", report.story()));
        if (WRITE) {
            Files.write(golden, history);
        }
        assertEquals(
                gist(Files.readAllLines(golden)),
                gist(history),
                golden
                        + ": the story is another one; when it is as good, write it anew with -Dliveset.scenarios.write=true");
        assertFalse(history.isEmpty());
        playOnConcurrentDisks(variant);
    }

    /** A scenario that is timed for serial disks also runs without them, with the seed that its comment may name. */
    private static void playOnConcurrentDisks(Variant variant) {
        Scenario serial = variant.scenario();
        for (String line : serial.timeline()) {
            Matcher option = SERIAL.matcher(line);
            if (option.matches()) {
                RunReport report = variant.play(
                        serial.timeline().stream()
                                .filter(other -> !other.equals(line))
                                .toList(),
                        option.group(1) == null ? serial.seed() : Long.parseLong(option.group(1)));
                assertTrue(variant.holds(report), () -> "on concurrent disks: " + report.violation());
            }
        }
    }

    /**
     * What must stay the same: the turns of each host's story in their order. Times, the livesets on the way and what
     * hosts do alike at the same time may change with every millisecond.
     */
    private static String gist(List<String> history) {
        Map<String, List<String>> turns = new TreeMap<>();
        for (String line : history) {
            Matcher turn = TURN.matcher(line);
            assertTrue(turn.matches(), line);
            for (String who : names(turn.group(1))) {
                List<String> own = turns.computeIfAbsent(who, key -> new ArrayList<>());
                String what = turn.group(2).replaceFirst(", liveset .*", "").replaceFirst("^(VIOLATION \\S+) .*", "$1");
                if (own.isEmpty() || !own.get(own.size() - 1).equals(what)) {
                    own.add(what);
                }
            }
        }
        StringBuilder gist = new StringBuilder();
        turns.forEach((who, lines) ->
                lines.forEach(line -> gist.append(who).append(' ').append(line).append('\n')));
        return gist.toString();
    }

    private static List<String> names(String words) {
        List<String> names = new ArrayList<>();
        for (String word : words.split(",", -1)) {
            Matcher range = Pattern.compile("h([0-9]+)-h([0-9]+)").matcher(word);
            if (range.matches()) {
                for (int i = Integer.parseInt(range.group(1)); i <= Integer.parseInt(range.group(2)); i++) {
                    names.add("h" + i);
                }
            } else {
                names.add(word);
            }
        }
        return names;
    }
}
