package dev.liveset.daemon.control;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.daemon.support.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request to a running host.
 *
 * @param options the words with dashes that precede the command
 * @param words the command and its arguments
 */
public record Request(List<String> options, List<String> words) {
    public static Request of(List<String> all) {
        List<String> options =
                all.stream().takeWhile(word -> word.startsWith("--")).toList();
        return new Request(options, all.subList(options.size(), all.size()));
    }

    /** Throws {@link LivesetException} if there is no such command. */
    public Verb verb() {
        String typed = String.join(" ", words.subList(0, Math.min(2, words.size())));
        return Verb.of(words)
                .orElseThrow(() -> invalid(
                        typed.isBlank()
                                ? "The request is empty."
                                : "There is no command '" + typed + "'; 'liveset --help' lists the commands."));
    }

    /** Returns the words after the command, without flags. Throws {@link LivesetException} if they do not fit it. */
    public List<String> arguments() {
        Verb verb = verb();
        if (has(Flag.DRY_RUN) && verb != Verb.HOST_MAINTENANCE) {
            throw invalid("--dry-run works only with host maintenance.");
        }
        List<String> arguments = new ArrayList<>(words.subList(verb.words().size(), words.size()));
        Stream.of(Flag.EVACUATE, Flag.FOR_REBOOT)
                .filter(verb::has)
                .map(Flag::word)
                .forEach(arguments::remove);
        if (!verb.takes(arguments.size())) {
            throw invalid("Usage: " + verb.usage());
        } else if (has(Flag.WAIT) && !verb.has(Flag.WAIT)) {
            throw invalid("--wait works only with vm start, vm stop, vm restart, vm migrate and host on.");
        }
        return arguments;
    }

    public boolean json() {
        return options.contains("--json");
    }

    public boolean has(Flag flag) {
        return (flag.word().startsWith("--") ? options : words).contains(flag.word());
    }

    /** Returns the reply to a request that is invalid for this reason. */
    public Reply refuse(LivesetException invalid) {
        return formatted(new Reply(2, json() ? invalid.getMessage() : PlainText.of(invalid.getMessage())));
    }

    /** Converts a plain-text reply to JSON if the request asked for JSON. */
    public Reply formatted(Reply reply) {
        return json() ? reply.inJson() : reply;
    }
}
