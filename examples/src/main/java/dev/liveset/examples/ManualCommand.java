package dev.liveset.examples;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code liveset manual}: generates the man page from the help texts, so it always matches this version. */
@Command(
        name = "manual",
        description = {"Prints the man page. To read it: liveset manual | man -l -"},
        mixinStandardHelpOptions = true)
final class ManualCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        CommandSpec tool = spec.root();
        PrintWriter out = spec.commandLine().getOut();
        out.println(".TH LIVESET 1 \"\" \"" + tool.version()[0] + "\"");
        out.println(".SH NAME");
        out.println(roff(tool.name() + " - " + tool.usageMessage().description()[0]));
        section(out, tool);
        out.flush();
    }

    /** Returns the man page of {@code fence_liveset}, which runs this subcommand. */
    static String ofFenceAgent(CommandSpec agent) {
        StringWriter page = new StringWriter();
        page.write(".TH FENCE_LIVESET 8\n.SH NAME\nfence_liveset \\- fence agent for hosts of a Liveset pool\n");
        section(new PrintWriter(page), agent);
        return page.toString();
    }

    private static void section(PrintWriter out, CommandSpec command) {
        out.println(".SH " + roff(command.qualifiedName(" ")).toUpperCase(Locale.ROOT));
        out.println(".nf");
        command.commandLine().getUsageMessage(Ansi.OFF).lines().forEach(line -> out.println(roff(line)));
        out.println(".fi");
        command.subcommands().values().stream().distinct().forEach(below -> section(out, below.getCommandSpec()));
    }

    /** Escapes what roff would interpret: backslashes and leading dots, and the characters that it would typeset for prose. */
    private static String roff(String text) {
        String plain = text.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("^", "\\(ha")
                .replace("~", "\\(ti");
        return plain.startsWith(".") ? "\\&" + plain : plain;
    }
}
