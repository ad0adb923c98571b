package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An administrator who does what a message says, and knows nothing else. A command is either cited in quotes, or follows
 * a colon and ends its step.
 */
final class Advice {
    private static final Pattern COMMAND = Pattern.compile(
            "'((?:liveset vm|virsh managedsave-remove) [^']*)'|: ((?:liveset|virsh|cp|mkdir|mount|printf|sed|touch|unshare) .*)");

    private final DaemonPair pair;

    Advice(DaemonPair pair) {
        this.pair = pair;
    }

    /** Follows a message that this host has printed, and returns the commands that it had. */
    List<String> follow(String host, String message) throws Exception {
        List<String> given = new ArrayList<>();
        for (String step : message.split("\n| ; then ", -1)) {
            Matcher found = COMMAND.matcher(step);
            if (found.find()) {
                String command = found.group(found.group(1) == null ? 2 : 1);
                for (String where : step.contains("n every host") ? LibvirtPair.NAMES : List.of(host)) {
                    give(where, command, step);
                }
                given.add(command);
            }
        }
        return given;
    }

    private void give(String host, String command, String step) throws Exception {
        if (command.startsWith("virsh edit ")) {
            edit(host, command.substring("virsh edit ".length()), xml -> edited(xml, step));
        } else {
            // A guest without an operating system ignores the power button.
            pair.type(host, command.replace("virsh shutdown ", "virsh destroy "));
        }
    }

    void edit(String host, String vm, UnaryOperator<String> change) throws Exception {
        String xml = change.apply(pair.type(host, "virsh dumpxml --inactive " + vm));
        pair.type(host, "virsh define " + Files.writeString(pair.stored().resolveSibling("edited.xml"), xml));
    }

    private static String edited(String xml, String step) {
        Matcher variables = Pattern.compile("ut (<nvram.*</nvram>) into <os>").matcher(step);
        Matcher attribute = Pattern.compile("Add (\\S+) to the TPM's <backend>").matcher(step);
        Matcher backend = Pattern.compile("Use (<backend .*/>) instead").matcher(step);
        if (variables.find()) {
            return xml.replaceFirst("<nvram.*", "").replace("</os>", variables.group(1) + "</os>");
        } else if (attribute.find()) {
            return xml.replaceFirst("<backend type='emulator'", "$0 " + attribute.group(1));
        }
        assertTrue(backend.find(), () -> "This does not say what to edit: " + step);
        return xml.replaceFirst("(?s)<backend type='passthrough'.*?</backend>", backend.group(1));
    }
}
