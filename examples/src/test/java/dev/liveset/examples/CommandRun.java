package dev.liveset.examples;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/** The tool in this process, as its main runs it; keeps what it says. */
public final class CommandRun {
    public final StringWriter out = new StringWriter();
    public final StringWriter err = new StringWriter();

    /** Returns the exit code. */
    public int run(String... arguments) {
        return Commands.parserFor(List.of(arguments))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }
}
