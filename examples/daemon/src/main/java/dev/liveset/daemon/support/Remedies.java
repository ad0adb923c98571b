package dev.liveset.daemon.support;

import dev.liveset.ShellWords;

/**
 * Finds the command for a remedy that the library gives in words. Only those words reach the other hosts, and the
 * tests that follow the advice pin them.
 */
public final class Remedies {
    private Remedies() {}

    /** Returns a space and a sentence that ends with the command, or an empty string. */
    public static String commandFor(String text, String vm) {
        String anyway = " --anyway " + (vm.startsWith("-") ? "-- " : "") + ShellWords.quote(vm);
        if (text.contains(", or start the VM anyway")) {
            return " To start it with the data that is there: liveset vm start" + anyway;
        } else if (text.contains(", or protect the VM anyway")) {
            return " To accept the local file, run on the host that has it: liveset vm protect" + anyway;
        } else if (text.contains("set maintenance=restart")) {
            return " For this VM: " + ShellWords.command("vm", "set", vm, "maintenance=restart");
        }
        return text.contains("The start check has the fix") ? " To see the fix: liveset doctor" : "";
    }

    /** Like {@link #commandFor}, for the refusal of a maintenance. */
    public static String commandForHost(String text, String host) {
        return text.contains("begin the maintenance anyway")
                ? " To do so: "
                        + ShellWords.command("host", "maintenance", host).replaceFirst("maintenance", "$0 --anyway")
                : "";
    }
}
