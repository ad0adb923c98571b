package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.LiveFiles;
import dev.liveset.examples.PoolOfOne;
import dev.liveset.examples.ToolProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The page, the metrics and the timeline of a pool of real hosts, the lab's. */
@Timeout(200)
@Tag("slow")
class PageIT {
    private static final Pattern ADDRESS = Pattern.compile("http://localhost:\\d+/");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(liveset_\\w+)\\{(.*)} [-0-9.E]+$");
    private static final Pattern LABEL = Pattern.compile("(\\w+)!?=~?\\\\?\"");
    private static final Pattern USED = Pattern.compile("(liveset_\\w+)(?:\\{([^}]*)})?");
    private static final Pattern GROUPED = Pattern.compile("by \\(([^)]*)\\)");

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private String get(String address) throws Exception {
        HttpResponse<String> answer =
                client.send(HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer::body);
        return answer.body();
    }

    /** The picture as soon as this stands in it. */
    private String awaitPicture(String address, String part) throws Exception {
        long limit = System.nanoTime() + 15_000_000_000L;
        String picture = get(address + "picture");
        while (!picture.contains(part) && System.nanoTime() < limit) {
            picture = get(address + "picture");
        }
        assertTrue(picture.contains(part), picture);
        return picture;
    }

    @Test
    void shouldShowAHostFromItsStartOn() throws Exception {
        PoolOfOne pool = new PoolOfOne(directory);
        pool.format();
        try (ToolProcess host = ToolProcess.start(pool.host("--page", "0"))) {
            Matcher address = ADDRESS.matcher(host.awaitError(line -> line.contains("The page is at"), 30));
            assertTrue(address.find(), host::output);
            assertTrue(get(address.group() + "metrics").contains("liveset_online{pool=\"Lab\",host=\"lab1\"} "));
            String picture = awaitPicture(address.group(), "\"master\":\"lab1\"");
            assertTrue(picture.contains("[\"lab1\",\"online\","), picture);
        }
    }

    @Test
    void shouldShowMeasureChangeAndDrawALab() throws Exception {
        Path state = directory.resolve("lab");
        Path drawn = directory.resolve("lab.html");
        try (ToolProcess lab = ToolProcess.start(
                "lab",
                "--steps",
                "1",
                "--page",
                "0",
                "--timeline",
                drawn.toString(),
                "--state-dir",
                state.toString())) {
            Matcher address = ADDRESS.matcher(lab.awaitLine(line -> line.contains("The page is at"), 30));
            assertTrue(address.find(), lab::output);
            lab.awaitLine(line -> line.contains("until you press Enter"), 120);

            String picture = get(address.group() + "picture");
            assertTrue(picture.contains("[\"lab1\",\"online\",") && picture.contains("[\"lab2\",\"online\","), picture);
            assertTrue(picture.contains("\"tolerates\":1,"), picture);
            assertTrue(picture.contains("\"Minion 1\",\"restart\",0,\"runs\",256,"), picture);

            String metrics = get(address.group() + "metrics");
            assertTrue(metrics.endsWith("# EOF\n"), metrics);
            assertUsesOnlyWhatThereIs(metrics);

            String token = Files.readString(state.resolve("page-token")).strip();
            HttpResponse<String> done = client.send(
                    HttpRequest.newBuilder(URI.create(address.group() + "order"))
                            .header("Authorization", "Bearer " + token)
                            .POST(HttpRequest.BodyPublishers.ofString("ha=off"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals("Done.\n", done.body());
            awaitPicture(address.group(), "HA is off: no VM is restarted when its host fails.");
            assertTokenIsNowhereElse(state, token, lab.output());

            lab.order("");
            assertEquals(0, lab.awaitExit(30), lab::output);
        }
        String timeline = Files.readString(drawn);
        assertTrue(timeline.contains("<h3>lab2</h3>") && timeline.contains("<b>Minion 1</b>"), timeline);
    }

    private static void assertTokenIsNowhereElse(Path state, String token, String output) throws Exception {
        assertFalse(output.contains(token), output);
        List<Path> logs = LiveFiles.named(state, ".*\\.(log|err)");
        assertFalse(logs.isEmpty());
        for (Path file : logs) {
            assertFalse(Files.readString(file).contains(token), file::toString);
        }
    }

    /** The names and labels in the alert rules and the dashboard exist in what the hosts really say. */
    private static void assertUsesOnlyWhatThereIs(String metrics) throws Exception {
        Map<String, Set<String>> labels = new HashMap<>();
        for (Matcher sample = SAMPLE.matcher(metrics); sample.find(); ) {
            Set<String> names = labels.computeIfAbsent(sample.group(1), name -> new TreeSet<>());
            LABEL.matcher(sample.group(2)).results().forEach(label -> names.add(label.group(1)));
        }
        assertEquals(Set.of("host", "pool"), labels.get("liveset_online"));
        // Nothing was refused in so short a time, so these have a head only.
        for (String silent : List.of("liveset_refused_packets", "liveset_refused_sections")) {
            assertTrue(metrics.contains("# TYPE " + silent + " counter"), metrics);
            labels.putIfAbsent(silent + "_total", Set.of("host", "pool", "reason"));
        }
        int used = 0;
        for (String file : List.of("alerts.yml", "dashboard.json")) {
            for (String line : Files.readAllLines(Path.of("monitoring", file))) {
                Set<String> known = new TreeSet<>();
                for (Matcher use = USED.matcher(line); use.find(); used++) {
                    Set<String> has = labels.get(use.group(1));
                    assertTrue(has != null, file + " uses " + use.group(1));
                    known.addAll(has);
                    LABEL.matcher(use.group(2) == null ? "" : use.group(2))
                            .results()
                            .forEach(label -> assertTrue(has.contains(label.group(1)), line));
                }
                for (Matcher group = GROUPED.matcher(line); group.find(); ) {
                    assertTrue(known.containsAll(List.of(group.group(1).split(", ", -1))), line);
                }
            }
        }
        assertTrue(used > 25, "the files were read: " + used);
    }
}
