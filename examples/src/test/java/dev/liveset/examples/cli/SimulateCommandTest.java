package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CommandRun;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SimulateCommandTest {
    @TempDir
    Path stories;

    private final CommandRun command = new CommandRun();
    private final StringWriter out = command.out;
    private final StringWriter err = command.err;

    private int run(String... arguments) {
        return command.run(arguments);
    }

    @Test
    void playsASampleOfThePairs() {
        assertEquals(
                0, run("simulate", "--pairs", "2/*/crash:*", "--sample", "2", "--timings", "patient"), out::toString);
        assertTrue(out.toString().contains("pairs=2 failed=0"), out::toString);
    }

    @Test
    void printsTheHistoryOfOnePairAndTheLimitThatItMet() {
        assertEquals(0, run("simulate", "--pair", "2/xenserver/pool/idle/switch-hang/0"), out::toString);
        assertTrue(out.toString().contains("fences itself"), out::toString);
        assertTrue(out.toString().contains("1 met a known limit"), out::toString);
    }

    @Test
    void refusesAnOptionThatThePairsWouldIgnore() {
        assertTrue(run("simulate", "--pairs", "--hosts", "5") != 0);
        assertTrue(err.toString().contains("--hosts cannot be combined with --pairs"), err::toString);
    }

    @Test
    void shouldCountWhatItRanInTheLastLine() {
        assertEquals(
                0,
                run("simulate", "--hosts", "2", "--networks", "2", "--schedules", "4", "--threads", "2"),
                out::toString);
        List<String> lines = out.toString().lines().toList();
        String last = lines.get(lines.size() - 1);
        assertTrue(last.matches("schedules=4 violations=0 simulatedSeconds=\\d+ wallSeconds=\\d+\\.\\d"), () -> last);
    }

    @Test
    void shouldGoOnWithACampaignWhereItWas(@TempDir Path folder) {
        String file = folder.resolve("campaign").toString();
        assertEquals(0, run("simulate", "--hosts", "2-3", "--schedules", "3", "--campaign", file), out::toString);
        assertEquals(0, run("simulate", "--hosts", "2-3", "--schedules", "5", "--campaign", file), out::toString);
        assertTrue(err.toString().contains("3 of 5 schedules were done before"), err::toString);
        assertTrue(out.toString().contains("schedules=5 violations=0"), out::toString);
        assertTrue(out.toString().contains("eventsPerSecond="), out::toString);
        assertEquals(1, run("simulate", "--hosts", "2-4", "--schedules", "5", "--campaign", file));
        assertTrue(err.toString().contains("was started with --hosts 2-3 --networks 1 --seed 1;"), err::toString);
    }

    @Test
    @Tag("release")
    void shouldRunPartsAndJoinThem(@TempDir Path folder) throws IOException {
        String[] all = {
            "simulate",
            "--hosts",
            "2-3",
            "--schedules",
            "9",
            "--campaign",
            folder.resolve("all").toString()
        };
        String[] parts = new String[3];
        for (int part = 0; part < 3; part++) {
            parts[part] = folder.resolve("part" + part).toString();
            int code = run(
                    "simulate", "--hosts", "2-3", "--schedules", "9", "--campaign", parts[part], "--part", part + "/3");
            assertEquals(0, code, err::toString);
        }
        String last = parts[2];
        assertTrue(out.toString().contains("schedules=3 violations=0"), out::toString);

        assertEquals(0, run(with(all, "--join", parts[0], parts[1])), err::toString);
        assertTrue(err.toString().contains("5 of 9 schedules were done before"), err::toString);
        assertEquals(0, run(with(all, "--join", parts[0], last)), err::toString);
        assertTrue(err.toString().contains("9 of 9 schedules were done before"), err::toString);
        List<String> joined = Files.readAllLines(folder.resolve("all"));
        assertEquals(joined.size(), joined.stream().distinct().count());

        assertEquals(1, run(with(all, "--join", folder.resolve("part9").toString())));
        assertTrue(err.toString().contains("does not exist; run that part first"), err::toString);
        assertEquals(1, run("simulate", "--part", "3/3"));
        assertTrue(err.toString().contains("'3/3' is not valid"), err::toString);
    }

    private static String[] with(String[] some, String... more) {
        return Stream.concat(Stream.of(some), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void shouldRefuseNonsenseWithOneSentence() {
        assertEquals(1, run("simulate", "--hosts", "65"));
        assertTrue(err.toString().contains("2 to 64 hosts; 65 were asked for"), err::toString);
        assertEquals(1, run("simulate", "--schedules", "0"));
        assertEquals(1, run("simulate", "--hosts", "2", "--pool", "none"));
        assertEquals(2, run("simulate", "--policy", "NOBODY"));
    }

    private Path scenario(String timeline) throws IOException {
        Files.writeString(stories.resolve("setup.properties"), "hosts = 2\nvms = 2\n");
        Files.writeString(stories.resolve("timeline.txt"), timeline);
        return stories;
    }

    @Test
    void shouldPlayAFolderAndSayThatWhatItExpectsHeld() throws IOException {
        Path own = scenario("20 power-off h2 for 20\n30 expect-online 10\n30 expect-vm 2 h1\n");
        assertEquals(0, run("simulate", "--scenario", own.toString()), out::toString);
        assertTrue(out.toString().contains("h1     starts VM vm2"), out::toString);
        assertTrue(out.toString().contains("Every rule and every expectation held."), out::toString);
    }

    @Test
    void shouldFailWhenWhatAFolderExpectsDoesNotHold() throws IOException {
        Path own = scenario("20 power-off h2 for 20\n22 expect-vm 2 h1\n");
        assertEquals(1, run("simulate", "--scenario", own.toString(), "--everything"));
        assertTrue(out.toString().contains("FAILED: Expectations at 22.000 s"), out::toString);
        assertTrue(out.toString().contains("it runs on []"), out::toString);
    }

    @Test
    void shouldDrawAScenarioOrASingleSeed(@TempDir Path folder) throws IOException {
        String page = folder.resolve("timeline.html").toString();
        Path own = scenario("20 power-off h2 for 20\n30 expect-vm 2 h1\n");
        assertEquals(0, run("simulate", "--scenario", own.toString(), "--timeline", page), out::toString);
        String drawn = Files.readString(Path.of(page));
        assertTrue(drawn.contains("h2 off: its power was cut") && drawn.contains("Every rule and every"), drawn);

        String none = folder.resolve("none.html").toString();
        assertEquals(0, run("simulate", "--hosts", "2", "--schedules", "2", "--timeline", none), err::toString);
        assertTrue(err.toString().contains("Every rule held, so there is no failing schedule"), err::toString);
        assertEquals(
                0,
                run("simulate", "--hosts", "2", "--seed", "7", "--schedules", "1", "--timeline", none),
                err::toString);
        drawn = Files.readString(Path.of(none));
        assertTrue(drawn.contains("<h2>Seed 7</h2>") && drawn.contains("Every rule held."), drawn);
    }

    @Test
    void shouldRefuseAFolderThatCannotBeReadWithOneSentence() throws IOException {
        assertEquals(1, run("simulate", "--scenario", stories.toString()));
        assertTrue(err.toString().contains("setup.properties and a timeline.txt"), err::toString);
        assertEquals(
                1, run("simulate", "--scenario", scenario("20 explode h2\n").toString()));
        assertTrue(err.toString().contains("there is no verb 'explode'"), err::toString);
        Files.writeString(stories.resolve("setup.properties"), "hosts = many\n");
        assertEquals(1, run("simulate", "--scenario", stories.toString()));
        assertTrue(err.toString().contains("line 1: 'hosts' is 'many'"), err::toString);
    }
}
