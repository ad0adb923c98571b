package dev.liveset.daemon.support;

import dev.liveset.ShellWords;

/**
 * Finds the command for a remedy that the libvirt adapter gives in words. Only those words reach the other hosts, and the
 * tests that follow the advice pin them.
 */
public final class Remedies {
    private Remedies() {}

    /** Whether the text is about a start that is refused because the VM's data may be outdated. */
    public static boolean isOfOutdatedData(String text) {
        return text.contains(", or start the VM anyway");
    }

    /** Returns a space and a sentence that ends with the command, or an empty string. */
    public static String commandFor(String text, String vm) {
        String anyway = " --anyway " + (vm.startsWith("-") ? "-- " : "") + ShellWords.quote(vm);
        if (isOfOutdatedData(text)) {
            return " To start it with the data that is there: liveset vm start" + anyway;
        } else if (text.contains(", or protect the VM anyway")) {
            return " To accept the local file, run on the host that has it: liveset vm protect" + anyway;
        } else if (text.contains("set maintenance=restart")) {
            return " For this VM: " + ShellWords.command("vm", "set", vm, "maintenance=restart");
        }
        return text.contains("The start check has the fix") ? " To see the fix: liveset doctor" : "";
    }
}
