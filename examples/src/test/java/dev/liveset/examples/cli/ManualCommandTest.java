package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CommandRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManualCommandTest {
    @Test
    void shouldHaveAPageWithEveryCommandOnce() {
        CommandRun tool = new CommandRun();
        assertEquals(0, tool.run("manual"));
        List<String> lines = tool.out.toString().lines().toList();
        assertTrue(lines.get(0).startsWith(".TH LIVESET 1 "), lines.get(0));
        for (String section :
                List.of("LIVESET WHATIF", "LIVESET VM MIGRATE", "LIVESET STATEFILE DUMP", "LIVESET POOL\\-HOST")) {
            assertEquals(1, lines.stream().filter((".SH " + section)::equals).count(), section);
        }
        assertTrue(lines.stream().anyMatch(line -> line.contains("\\-\\-fail\\-below=N")));
    }

    @Test
    void shouldCompleteOptionsOfItsCommands() {
        CommandRun tool = new CommandRun();
        assertEquals(0, tool.run("completion"));
        String script = tool.out.toString();
        assertTrue(
                script.contains("--fail-below") && script.contains("_picocli_liveset_whatif"), "the options of whatif");
    }
}
