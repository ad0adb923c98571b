package dev.liveset.io.libvirt.files;

import dev.liveset.ShellWords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Why the pool does not start a VM on this host. Other hosts learn only the first 150 bytes or so of a long reason, so the
 * remedy comes before the details, which have paths.
 */
public final class StartRefusal extends IOException {
    private static final long serialVersionUID = 1L;

    /** As long as a UUID. */
    private static final int LONGEST_NAME_BYTES = 36;

    public StartRefusal(String summary, String remedy, String details) {
        super(summary + ". " + remedy + ". Details: " + details);
    }

    /** Whether a remedy with this VM's name is certain not to be cut. */
    public static boolean hasRoomFor(String name) {
        return ShellWords.quote(name).getBytes(StandardCharsets.UTF_8).length <= LONGEST_NAME_BYTES;
    }

    /** Returns the command that overrules a guard. */
    public static String anyway(String verb, String vm) {
        return "liveset vm " + verb + " --anyway " + (vm.startsWith("-") ? "-- " : "") + ShellWords.quote(vm);
    }

    /** Returns a command in quotation marks, for the middle of a sentence. */
    public static String cited(String command) {
        return command.contains("'") ? '"' + command + '"' : "'" + command + "'";
    }
}
