package dev.liveset.member.control;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import java.io.IOException;
import java.util.List;

/** Frames a reply: a line with a code, the lines of the answer, and a last line that shows that nothing was cut off. */
public final class Replies {
    private static final String END = "end";
    private static final String ERROR = "error";

    private Replies() {}

    public static String of(List<Line> lines) {
        StringBuilder text = new StringBuilder("0\n");
        lines.forEach(line -> text.append(line).append('\n'));
        return text.append(END).toString();
    }

    public static String of(LivesetException failure) {
        int code = failure.code() == LivesetException.Code.INVALID_CONFIG ? 2 : 1;
        return code + "\n" + line(failure) + "\n" + END;
    }

    /** Returns the refusal of a request that exceeds its limit. */
    public static LivesetException tooLong(int limitBytes) {
        return new LivesetException(
                LivesetException.Code.INVALID_CONFIG,
                "The request is too long. Nothing was changed. Shorten its names, settings or list to less than "
                        + (limitBytes >> 10) + " KiB.");
    }

    private static Line line(LivesetException failure) {
        return Line.of(ERROR)
                .with("code", failure.code())
                .with("reason", failure.reason())
                .flag("unknown", failure.isOutcomeUnknown())
                .with("message", failure.getMessage())
                .build();
    }

    /**
     * Returns the lines of a reply.
     *
     * @throws LivesetException if the server has refused the request
     * @throws IOException if the reply is incomplete, so that it says nothing about the request
     */
    public static List<Line> parse(String reply) throws IOException {
        List<String> texts = reply == null ? List.of() : reply.strip().lines().toList();
        String code = texts.isEmpty() ? "" : texts.get(0);
        boolean isWhole = texts.size() > 1 && texts.get(texts.size() - 1).equals(END);
        if (!isWhole || !code.matches("[012]")) {
            throw new IOException("the reply is incomplete");
        }
        List<Line> lines =
                texts.subList(1, texts.size() - 1).stream().map(Line::parse).toList();
        if (!code.equals("0")) {
            throw failure(lines.isEmpty() ? Line.parse(ERROR) : lines.get(0));
        }
        return lines;
    }

    private static LivesetException failure(Line line) {
        String message = line.text("message");
        Reason reason = line.constant("reason", Reason.class, Reason.OTHER);
        LivesetException.Code code =
                line.constant("code", LivesetException.Code.class, LivesetException.Code.INVALID_LOCALHOST_STATE);
        return line.flag("unknown")
                ? LivesetException.outcomeUnknown(reason, message, null)
                : new LivesetException(code, reason, message, null);
    }
}
