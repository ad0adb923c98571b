package dev.liveset;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the table in {@code .ci/paths.txt}, and the two commands that read it, in a small repository of their own. */
@Tag("slow")
class StagePathsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String FUNCTIONS = ". .ci/release.sh; . .ci/paths.sh; ";
    private static final String ADAPTER = "io-native/linux/src/main/java/dev/liveset/io/libvirt/Some.java";

    @TempDir
    Path clone;

    @Test
    void shouldNameOnlyFilesAndStagesThatExist() throws Exception {
        List<String> files = shell(ROOT, "git ls-files").lines().toList();
        List<String> stages = List.of(
                shell(ROOT, FUNCTIONS + "all_stages; all_stages | cut -d: -f1").split("\n"));
        List<String> lines = Files.readAllLines(ROOT.resolve(".ci/paths.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        for (String line : lines) {
            String[] cells = line.split("[|=]", 2);
            for (String name : cells[1].replace("|", " ").strip().split(" +", -1)) {
                boolean isGroup = lines.stream().anyMatch(other -> other.startsWith(name + " "));
                assertTrue(isGroup || stages.contains(name), name + " is no stage: " + line);
            }
            if (!line.startsWith("@")) {
                assertEquals(2, cells[1].split("\\|", -1).length, line);
                assertEachAlternativeMatches(cells[0].strip(), files);
            }
        }
    }

    /** A folder that has been renamed would otherwise lose its stages without notice. */
    private static void assertEachAlternativeMatches(String glob, List<String> files) {
        int open = glob.indexOf('{');
        if (open < 0) {
            Pattern pattern = Pattern.compile(glob.replace(".", "\\.").replace("*", ".*"));
            assertTrue(files.stream().anyMatch(pattern.asMatchPredicate()), "no file matches " + glob);
            return;
        }
        int close = glob.indexOf('}');
        String before = glob.substring(0, open);
        String after = glob.substring(close + 1);
        for (String choice : glob.substring(open + 1, close).split(",", -1)) {
            assertEachAlternativeMatches(before + choice + after.replaceAll("\\{[^}]*}", "*"), files);
        }
        assertEachAlternativeMatches(before + "*" + after, files);
    }

    @Test
    void shouldSuggestTheStagesOfCommittedEditedAndNewFiles() throws Exception {
        createTheRepository();
        assertTrue(shell(clone, ".ci/run suggest").startsWith("No file has changed"));

        shell(clone, "git branch -q main-line && git branch -q -u main-line");
        commit(ADAPTER);
        write("core/models/new one.pml");
        String advice = shell(clone, ".ci/run suggest");

        assertTrue(advice.contains("\n    .ci/run release planted libvirt models days:1-12\n"), advice);
        assertTrue(advice.contains(" days:76-100 debian:guests\n"), advice);
        assertFalse(shell(clone, ".ci/run suggest HEAD").contains("libvirt"));
        assertTrue(shell(clone, "! .ci/run suggest nowhere").contains("There is no commit"));
    }

    @Test
    void shouldOutdateOnlyTheRowsThatCoverAChange() throws Exception {
        createTheRepository();
        passEveryStage();

        commit("core/docs/internals/PROTOCOL.md");
        assertEquals(List.of("quick", "libraries"), outdated());

        commit(ADAPTER);
        String table = table();
        assertTrue(table.matches("(?s).*\nlibvirt [^\n]*outdated: " + ADAPTER + " has changed\n.*\nRED: .*"), table);
        assertTrue(table.matches("(?s).*\nmatrix:balanced/2/majority/pool [^\n]* passed\n.*"), table);

        passEveryStage();
        shell(clone, "{ echo Record; .ci/run release table; } | git commit -q --allow-empty -F - && rm -r .ci/results");
        table = table();
        assertTrue(table.contains("GREEN"), table);
    }

    @Test
    void shouldOutdateTheRowsOfAFileThatHasMovedAway() throws Exception {
        createTheRepository();
        commit("core/models/lock.pml");
        passEveryStage();

        shell(clone, "git mv core/models/lock.pml LICENSE && git commit -qm Move");

        assertTrue(outdated().contains("models"));
    }

    @Test
    void shouldOutdateEveryRowForAFileThatTheTableDoesNotKnow() throws Exception {
        createTheRepository();
        passEveryStage();

        commit("core/new-module/src/main/java/New.java");

        String table = table();
        assertTrue(table.contains("\nRED: ") && !table.contains(" passed\n"), table);
    }

    private void createTheRepository() throws Exception {
        shell(
                ROOT,
                "cp --parents .gitignore pom.xml .ci/{run,*.sh,paths.txt} examples/debian/run"
                        + " $(find examples/src/test -name '*E2E.java') '" + clone + "'");
        shell(clone, "git init -q && git config user.name Test && git config user.email test@example.org");
        commit("README.md");
    }

    private void write(String file) throws Exception {
        Files.createDirectories(clone.resolve(file).getParent());
        Files.writeString(clone.resolve(file), file);
    }

    private void commit(String file) throws Exception {
        write(file);
        shell(clone, "git add -A && git commit -qm Change");
    }

    private void passEveryStage() throws Exception {
        shell(
                clone,
                ". .ci/stages.sh; " + FUNCTIONS + "results=.ci/results/$(version) built=$(commit); mkdir -p $results;"
                        + " for stage in $(all_stages); do record 1 passed; done");
    }

    private String table() throws Exception {
        return shell(clone, ".ci/run release table || true");
    }

    private List<String> outdated() throws Exception {
        return table().lines()
                .filter(row -> row.contains(" outdated: "))
                .map(row -> row.substring(0, row.indexOf(' ')))
                .toList();
    }

    private static String shell(Path directory, String command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command);
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
