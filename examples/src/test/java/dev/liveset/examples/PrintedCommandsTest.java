package dev.liveset.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Every command that a help text or the man page shows can be copied from it in one piece. */
class PrintedCommandsTest {
    /** A quotation, or a command that has a line to itself or follows a colon. */
    private static final Pattern SHOWN =
            Pattern.compile("(?m)(?<![^ (\\n])'[^'\\n]+'(?!\\w)|(?<=^  |: )liveset (?:(?!  )[^\\n])*[^.\\n]$");

    private final List<CommandSpec> commands = below(Commands.all()).toList();

    private static Stream<CommandSpec> below(CommandLine command) {
        Stream<CommandLine> children =
                command.getSubcommands().values().stream().distinct();
        return Stream.concat(Stream.of(command.getCommandSpec()), children.flatMap(PrintedCommandsTest::below));
    }

    /** Reads the texts as their author wrote them, before anything has wrapped them. */
    private static List<String> examplesOf(CommandSpec command) {
        List<String> texts = new ArrayList<>(List.of(command.usageMessage().description()));
        texts.addAll(List.of(command.usageMessage().footer()));
        for (ArgSpec argument : command.args()) {
            if (!argument.hidden()) {
                texts.addAll(List.of(argument.description()));
            }
        }
        String text = String.join("\n", texts).replace("%n", "\n").replace("%%", "%");
        return SHOWN.matcher(text).results().map(shown -> shown.group()).toList();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {55, 80, 132})
    void shouldBreakNoCommandInAnyHelp(int columns) {
        int examples = 0;
        for (CommandSpec command : commands) {
            command.usageMessage().width(columns);
            for (Ansi colors : List.of(Ansi.OFF, Ansi.ON)) {
                String help = command.commandLine().getUsageMessage(colors);
                for (String example : examplesOf(command)) {
                    assertTrue(help.contains(example), () -> example + " is broken in:\n" + help);
                    examples++;
                }
            }
        }
        assertTrue(examples > 100, "only " + examples + " examples were found");
    }

    @Test
    void shouldPassAptItsArgumentsWhenTheExampleOfAnUpdateIsPasted() throws Exception {
        CommandRun tool = new CommandRun();
        tool.run("pool", "update", "--help");
        String example = tool.out
                .toString()
                .lines()
                .filter(line -> line.contains("--run 'apt"))
                .findFirst()
                .orElseThrow();
        String standIns =
                "apt-get() { echo \"$DEBIAN_FRONTEND: $*\"; }; liveset() { eval \"$4\"; }; DEBIAN_FRONTEND=\n";

        assertEquals(
                ": --error-on=any update\nnoninteractive: -y --with-new-pkgs -o Dpkg::Options::=--force-confold upgrade\n",
                outputOf("bash", "-c", standIns + example));
    }

    @Test
    @Tag("slow")
    void shouldBreakNoCommandInTheTypesetManPage(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/groff")), "needs groff");
        CommandRun tool = new CommandRun();
        tool.run("manual");
        Path source = Files.writeString(directory.resolve("liveset.1"), tool.out.toString());
        for (int columns : List.of(40, 80, 200)) {
            String page = outputOf("groff", "-man", "-Tutf8", "-P-cbou", "-rLL=" + columns + "n", source.toString());
            for (CommandSpec command : commands) {
                examplesOf(command).forEach(example -> assertTrue(page.contains(example), example));
            }
        }
    }

    private static String outputOf(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
