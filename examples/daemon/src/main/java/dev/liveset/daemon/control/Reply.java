package dev.liveset.daemon.control;

import dev.liveset.daemon.support.JsonText;
import dev.liveset.recovery.CommandResult;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A running host's reply to a request.
 *
 * @param code the client's exit code: 0 for success, 1 for a refusal or failure, 2 for an invalid request
 * @param text plain text, or JSON if requested; without a final line break
 * @param status how a command has ended; a client sees it only in JSON
 */
public record Reply(int code, String text, CommandResult.Status status) {
    /** The code of a reply whose text begins with the real one. */
    private static final int FRAMED = -1;

    public Reply(int code, String text) {
        this(code, text, code == 0 ? CommandResult.Status.DONE : CommandResult.Status.REFUSED);
    }

    public CommandResult result() {
        return new CommandResult(status, text);
    }

    public static Reply done(String text) {
        return new Reply(0, text);
    }

    /** Wraps the library's reply to a client without a copy, because hundreds of clients may share one view. */
    public static Reply framed(String reply) {
        return new Reply(FRAMED, reply);
    }

    /** Returns what is sent on the socket. */
    String wire() {
        return code == FRAMED ? text : code + "\n" + text;
    }

    public static Reply refused(String text) {
        return new Reply(1, text);
    }

    /** Converts a plain-text reply to the JSON that all commands return. */
    public Reply inJson() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("status", status.name());
        all.put("sentence", text);
        if (code == 2) {
            all.put("error", text);
        }
        return new Reply(code, JsonText.of(all));
    }
}
