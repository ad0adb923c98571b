package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CommandRun;
import dev.liveset.examples.PoolOfOne;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceAgentCommandTest {
    @TempDir
    Path directory;

    /** The usual exit code for a mistake is 2, which the callers of a fence agent read as "the host is off". */
    @ParameterizedTest
    @CsvSource({
        "-o status -n lab1 --colour, Unknown option",
        "-o status -n, --plug",
        "-o status, needs a host",
        "-o destroy -n lab1, is not an action",
        "-o off -n lab1 --power-timeout soon, whole number of seconds",
        "-o status -n lab1 --key-file missing.key, missing.key",
        "-o on -n lab9, has no address for lab9"
    })
    void shouldFailWithCodeOneAndAReason(String arguments, String reason) throws IOException {
        List<String> words = new ArrayList<>(List.of("fence-agent", "--config", new PoolOfOne(directory).file + ""));
        words.addAll(List.of(arguments.split(" ", -1)));
        CommandRun agent = new CommandRun();
        assertEquals(1, agent.run(words.toArray(String[]::new)));
        assertTrue(agent.err.toString().contains(reason), agent.err::toString);
    }

    @Test
    void shouldDescribeItselfWithoutAPool() {
        CommandRun agent = new CommandRun();
        assertEquals(0, agent.run("fence-agent", "-o", "metadata"));
        assertTrue(agent.out.toString().contains("<action name=\"on\" on_target=\"1\" automatic=\"1\"/>"));
    }
}
