package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.liveset.sim.runs.Scenario;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * The scenarios that tell of needless resets, as operators of HA systems report them, hold in a pool of any size and by each
 * policy. {@code ScenarioTest} has the histories of some sizes. {@code -Dliveset.stories=all} plays pools of 16 hosts too.
 */
@Tag("slow")
class CalmStoriesTest {
    private static final Path FOLDER = Path.of("src/test/resources/scenarios");
    private static final List<Integer> SIZES =
            "all".equals(System.getProperty("liveset.stories")) ? List.of(2, 3, 5, 16) : List.of(2, 3, 5);
    private static final List<String> POLICIES = List.of("xenserver", "majority");

    private static final List<String> ANY_SIZE = List.of(
            "agent-restarted-again-and-again",
            "agent-updated-on-a-running-host",
            "agents-updated-while-ha-is-off",
            "all-links",
            "backup-fills-the-network",
            "both-hosts-lose-the-gateway",
            "cable-moved-to-another-switch",
            "disarmed-host-keeps-nobody-out",
            "ha-on-with-full-local-disks",
            "halted-in-the-guest-on-purpose",
            "host-joins-over-a-bad-network",
            "host-shuts-down",
            "machine-moved-while-it-runs",
            "network-card-that-flaps",
            "network-reloaded-on-the-hosts",
            "packet-loss",
            "packets-come-twice",
            "packets-overtake-each-other",
            "policy-changed-and-changed-back",
            "power-back-before-the-switch",
            "reboot-that-takes-long",
            "resync-slows-the-disk",
            "spanning-tree-that-changes",
            "storage-fails-over-again-and-again",
            "storage-maintenance-while-a-host-is-down",
            "storage-maintenance-with-ha-off",
            "switch-maintenance-with-ha-off",
            "two-switches-updated-in-turn");

    private static final List<String> THREE_AND_MORE = List.of(
            "ha-off",
            "ha-off-and-a-host-stands-still",
            "ha-off-and-a-vm-is-started",
            "ha-off-and-the-master-dies",
            "host-dies-while-the-network-is-away",
            "hosts-back-from-maintenance-together",
            "link-after-link",
            "storage-hiccup-soon-after-maintenance",
            "storage-hiccup-while-a-host-is-down",
            "switch-and-a-host-lose-power",
            "switch-back-for-all-but-one",
            "switch-ports-come-back-in-turn",
            "switch-that-is-mute");

    /** In a pool of two that lives by a majority, the last host is reset when it loses the disk: one of two is none. */
    private static final String ONE_OF_TWO_WITHOUT_DISK = "reboot-that-takes-long";

    @TestFactory
    Stream<DynamicTest> stories() {
        List<DynamicTest> tests = new ArrayList<>();
        for (int hosts : SIZES) {
            for (String policy : POLICIES) {
                boolean isHalved = hosts == 2 && policy.equals("majority");
                ANY_SIZE.stream()
                        .filter(story -> !isHalved || !story.equals(ONE_OF_TWO_WITHOUT_DISK))
                        .forEach(story -> tests.add(test(story, hosts, policy)));
                if (hosts > 2) {
                    THREE_AND_MORE.forEach(story -> tests.add(test(story, hosts, policy)));
                }
            }
        }
        Collections.shuffle(tests, new Random(Campaign.FIRST_SEED));
        return tests.stream().limit(Campaign.share(tests.size()));
    }

    private static DynamicTest test(String story, int hosts, String policy) {
        return dynamicTest(story + ", " + hosts + " hosts, " + policy, () -> {
            for (Scenario scenario : scenarios(story, hosts, policy)) {
                RunReport report = scenario.play();
                assertNull(report.violation(), () -> report.violation() + "\n" + String.join("\n", report.story()));
            }
        });
    }

    private static List<Scenario> scenarios(String story, int hosts, String policy) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(FOLDER.resolve(story).resolve("setup.properties"))) {
            properties.load(reader);
        }
        Map<String, String> setup = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> setup.put(key, properties.getProperty(key)));
        setup.put("hosts", String.valueOf(hosts));
        setup.put("policy", policy);
        // Who lives by a majority needs no survival rule 2, and a story may mark what else that policy does not
        // promise.
        List<String> lines = Files.readAllLines(FOLDER.resolve(story).resolve("timeline.txt")).stream()
                .filter(line -> policy.equals("xenserver") || !line.matches(".*(expect-rule-2|# not by a majority).*"))
                .toList();
        return Scenario.of(setup, lines, key -> "In the setup, ");
    }
}
