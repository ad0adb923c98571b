package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.process.HostCommand;
import dev.liveset.examples.CommandRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class HostFileTest {
    @TempDir
    Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("liveset.conf"), text);
    }

    private HostFile read(String text) throws IOException {
        return HostFile.read(file(text), (name, value) -> Optional.empty());
    }

    /** The complaints, each without the file's name. */
    private List<String> complaints(String text) throws IOException {
        Path file = file(text);
        CommandRun tool = new CommandRun();
        assertEquals(1, tool.run("host", "--config", file.toString()), tool.out::toString);
        return tool.err
                .toString()
                .lines()
                .map(line -> line.replace(file.toString(), "").replaceFirst("^, ", ""))
                .toList();
    }

    @Test
    void shouldReadThePoolAndTheHostFromOneFileThatOtherCommandsTakeToo() throws Exception {
        HostFile read = read(HostFile.EXAMPLE);
        assertEquals("Office", read.pool().pool().name());
        assertEquals(3, read.pool().pool().hostCount());
        assertEquals("48 GiB", read.options().get("memory"));
        assertEquals("/dev/watchdog", read.options().get(HostFile.WATCHDOG_DEVICE));
        assertEquals(
                read.pool().pool().hosts(),
                PoolFile.read(directory.resolve("liveset.conf")).pool().hosts());
    }

    @Test
    void shouldNameEveryMistakeWithItsLineAndTheNearestWord() throws Exception {
        List<String> complaints = complaints("""
                pool       = Office
                generation = 6f1c8a52
                statefle   = /dev/sdx
                vms        = many
                timings    = balancd
                host.alpha = 00000000-0000-4000-8000-00000000000a 10.0.0.1
                memory     = lots
                watchdog   = /dev/watchdog
                pretimeout = soon
                retry      = maybe
                """);
        assertEquals(10, complaints.size(), complaints::toString);
        assertTrue(complaints.get(0).startsWith("line 2: "), complaints::toString);
        assertTrue(
                complaints.get(1).startsWith("line 3: 'statefle' is an unknown entry; write statefile"),
                complaints.get(1));
        assertTrue(complaints.get(2).startsWith("line 4: 'many' must be a whole number"), complaints.get(2));
        assertTrue(complaints.get(3).startsWith("line 5: there are no timings 'balancd'"), complaints.get(3));
        assertTrue(complaints.get(4).startsWith("line 6: '10.0.0.1' is not an address"), complaints.get(4));
        assertTrue(complaints.get(5).startsWith("line 7: 'lots' is not an amount of memory"), complaints.get(5));
        assertTrue(
                complaints.get(6).startsWith("line 8: 'watchdog' is two times; write watchdog-device"),
                complaints.get(6));
        assertTrue(complaints.get(7).startsWith("line 9: 'soon' is not an int"), complaints.get(7));
        assertTrue(complaints.get(8).startsWith("line 10: 'maybe' must be yes or no"), complaints.get(8));
        assertEquals(" has no entry 'statefile'; add it.", complaints.get(9));
    }

    @Test
    void shouldNameTwoHostsWithOneIdBesideOtherMistakes() throws Exception {
        List<String> complaints = complaints(
                HostFile.EXAMPLE.replace("00000000000b", "00000000000a").replace("balanced", "balancd"));
        assertEquals(2, complaints.size(), complaints::toString);
        assertTrue(complaints.get(1).contains("is configured twice"), complaints::toString);
    }

    @Test
    void shouldLetNoRepeatedEntryHideAnotherMistake() throws Exception {
        List<String> complaints = complaints(HostFile.EXAMPLE + "vms = 5\nretry = maybe\n");
        assertEquals(2, complaints.size(), complaints::toString);
        assertTrue(complaints.get(0).contains("'vms' is also in line 5"), complaints::toString);
        assertTrue(complaints.get(1).contains("'maybe' must be yes or no"), complaints::toString);
    }

    @Test
    void shouldTakeEveryOptionOfTheCommandThatTellsOfAHost() {
        List<String> notInTheFile = new CommandLine(new HostCommand())
                .getCommandSpec().options().stream()
                        .filter(option -> !option.hidden())
                        .map(option -> option.longestName().substring(2))
                        .filter(name -> !HostFile.isOption(name))
                        .sorted()
                        .toList();
        assertEquals(List.of("config", "help", "pool", "version", "watchdog"), notInTheFile);
    }

    @Test
    void shouldNameEveryEntryThatIsMissing() throws Exception {
        List<String> missing = new ArrayList<>();
        for (String key : Arrays.asList("generation", "pool", "statefile", "vms", "timings", "host.NAME")) {
            missing.add(" has no entry '" + key + "'; add it.");
        }
        assertEquals(missing, complaints("memory = 1 GiB\n"));
    }

    @Test
    void shouldFindAMistakeThatOnlyTheWholeFileShows() throws Exception {
        String twice = HostFile.EXAMPLE.replace("00000000000b", "00000000000a");
        LivesetException refused = assertThrows(LivesetException.class, () -> read(twice));
        assertTrue(
                refused.getMessage().contains("line 8: the id 00000000-0000-4000-8000-00000000000a"),
                refused::getMessage);
        assertEquals(
                Map.of(),
                read(HostFile.EXAMPLE.replaceAll("(?s)# The hosts.*", "")).options());
    }

    @Test
    void shouldSayWhichHostsThereAreWhereTheMachineHasNoneOfTheirNames() throws Exception {
        List<String> complaints = complaints(HostFile.EXAMPLE.replaceAll("(?s)# The hosts.*", "name = delta\n"));
        assertEquals(1, complaints.size(), complaints::toString);
        assertTrue(complaints.get(0).contains("no host named delta"), complaints::toString);
        assertTrue(complaints.get(0).endsWith("alpha, beta, gamma."), complaints::toString);
    }

    /** Such a file may name another state directory, in which a daemon runs. */
    @ParameterizedTest
    @ValueSource(strings = {"alert-program = /usr/bin/caf\u00e9", "state-dir = /srv/my\\x20state", "vms = 7"})
    void shouldRefuseAnUpgradeWithAFileThatCannotBeParsed(String line) throws IOException {
        Path file = Files.writeString(
                directory.resolve("liveset.conf"), HostFile.EXAMPLE + line, StandardCharsets.ISO_8859_1);

        String refusal = assertThrows(LivesetException.class, () -> HostFile.requireUpgradable(file, directory))
                .getMessage();

        assertTrue(
                refusal.startsWith(file + ", line " + (HostFile.EXAMPLE.lines().count() + 1)), refusal);
        HostFile.requireUpgradable(file(HostFile.EXAMPLE), directory);
        HostFile.requireUpgradable(directory.resolve("missing.conf"), directory);
    }
}
