package dev.liveset.daemon.page;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Verb;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Translates the form that the page posts into the words of a {@link Verb}. */
public final class PageCommand {
    /** The fields of the form. */
    public static final List<String> FIELDS = List.of("ha", "tolerate", "vm", "protection", "host", "action");

    /** All that the page's token permits besides settings, by the field and its value. */
    private static final Map<String, Verb> ACTIONS = Map.of(
            "ha on", Verb.HA_ON,
            "ha off", Verb.HA_OFF,
            "vm start", Verb.VM_START,
            "vm stop", Verb.VM_STOP,
            "vm migrate", Verb.VM_MIGRATE,
            "host maintenance", Verb.HOST_DRAIN,
            "host on", Verb.HOST_ON);

    private PageCommand() {}

    /** Throws {@link LivesetException} with a sentence if the page offers no such change. */
    static List<String> parse(Map<String, String> fields) {
        String subject = FIELDS.stream().filter(fields::containsKey).findFirst().orElse("");
        if (subject.equals("tolerate")) {
            return List.of("ha", subject, fields.get(subject));
        } else if (subject.equals("vm") && !fields.containsKey("action")) {
            return List.of(
                    "vm",
                    "set",
                    fields.get("vm"),
                    "protection=" + fields.getOrDefault("protection", "").replace("unprotected", "none"));
        }
        Verb verb = ACTIONS.get(subject + " " + fields.get(subject.equals("ha") ? "ha" : "action"));
        if (verb == null) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "There is nothing to change: give tolerate, a VM's protection, or one of "
                            + String.join(", ", new TreeSet<>(ACTIONS.keySet())) + ".");
        }
        return Stream.concat(
                        verb.words().stream(),
                        Stream.of("vm", "host").filter(fields::containsKey).map(fields::get))
                .toList();
    }
}
