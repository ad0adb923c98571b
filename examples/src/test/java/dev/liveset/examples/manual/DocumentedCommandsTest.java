package dev.liveset.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.daemon.config.HostFile;
import dev.liveset.examples.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the guides' commands that need no pool, with fewer schedules. {@link OperatingIT} runs those that need one. */
@Tag("slow")
class DocumentedCommandsTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {4}(?:\\$ )?liveset ((?:simulate|whatif) .*)");
    private static final Pattern STORAGE_CHECK = Pattern.compile("(?m)^ {4}liveset (storage check PATH --place \\d)");
    private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");
    private static final Pattern SHOWN_FILE = Pattern.compile("(?m)^ {4}\\$ cat (\\S+)\n([^$]*)\n");

    @ParameterizedTest
    @ValueSource(strings = {"embed/SIMULATING", "operate/CAPACITY"})
    void theCommandsSucceed(String name, @TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("../core/docs", name + ".md"));
        Files.writeString(directory.resolve("liveset.conf"), HostFile.EXAMPLE);
        for (MatchResult shown : SHOWN_FILE.matcher(page).results().toList()) {
            Path file = directory.resolve(shown.group(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, shown.group(2).stripIndent());
        }
        List<MatchResult> commands = COMMAND.matcher(page).results().toList();
        assertFalse(commands.isEmpty());
        for (MatchResult command : commands) {
            String words = command.group(1)
                    .replaceAll("--schedules \\d+", "--schedules 2")
                    .replace("0/64", "0/2")
                    .replace("part-*", "part-0")
                    .replace("benchmarks/", "../benchmarks/")
                    .replaceAll("(--(?:pool|scenario|campaign|join|picture) )(?:/etc/)?", "$1" + directory + "/");
            assertSucceeds(words);
        }
    }

    @Test
    void theTwoStorageChecksSeeEachOther(@TempDir Path directory) throws IOException {
        List<CompletableFuture<Void>> checks = STORAGE_CHECK
                .matcher(Files.readString(Path.of("../core/docs/operate/STORAGE.md")))
                .results()
                .map(command -> command.group(1).replace("PATH", directory + "/new") + " --seconds 5")
                .map(words ->
                        CompletableFuture.runAsync(() -> assertSucceeds(words), check -> new Thread(check).start()))
                .toList();
        assertEquals(2, checks.size());
        checks.forEach(CompletableFuture::join);
    }

    private static void assertSucceeds(String words) {
        CommandRun tool = new CommandRun();
        String[] arguments = WORD.matcher(words)
                .results()
                .map(word -> word.group().replace("\"", ""))
                .toArray(String[]::new);
        assertEquals(0, tool.run(arguments), () -> words + "\n" + tool.out + tool.err);
    }
}
