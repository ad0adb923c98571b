package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class CommandsTest {
    private static CommandLine only(CommandLine parent, String name) {
        assertEquals(1, Set.copyOf(parent.getSubcommands().values()).size());
        return parent.getSubcommands().get(name);
    }

    @Test
    void shouldListEveryCommandOnOneLine() {
        CommandRun tool = new CommandRun();
        assertEquals(0, tool.run("--help"));
        String help = tool.out.toString();
        Commands.all().getSubcommands().keySet().forEach(name -> assertTrue(help.contains("\n  " + name + " "), name));
        help.lines().forEach(line -> assertTrue(line.length() <= 80, line));
    }

    @Test
    void shouldTakeHelpAsAWord() {
        assertEquals(printedBy("--help"), printedBy("help"));
        assertEquals(printedBy("rebalance", "--help"), printedBy("help", "rebalance"));
        assertEquals(printedBy("pool", "--help"), printedBy("help", "pool", "off"));
    }

    private static String printedBy(String... words) {
        CommandRun tool = new CommandRun();
        assertEquals(0, tool.run(words), tool.err::toString);
        return tool.out.toString();
    }

    @Test
    void shouldBuildOnlyTheTypedCommandWithTheSameOptions() {
        CommandLine all = Commands.all();
        for (List<String> words : List.of(List.of("vm", "migrate"), List.of("host", "off"), List.of("pool", "join"))) {
            assertEquals(
                    all.getSubcommands()
                            .get(words.get(0))
                            .getSubcommands()
                            .get(words.get(1))
                            .getUsageMessage(),
                    only(only(Commands.parserFor(words), words.get(0)), words.get(1))
                            .getUsageMessage());
        }
    }

    @Test
    void shouldSuggestACommandForATypingMistake() {
        CommandRun tool = new CommandRun();
        assertEquals(2, tool.run("statsu"));
        assertEquals(2, tool.run("vm", "lis"));
        assertTrue(
                tool.err.toString().contains("liveset status")
                        && tool.err.toString().contains("vm list"),
                tool.err::toString);
    }
}
