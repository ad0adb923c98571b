package dev.liveset.tools.lab;

import dev.liveset.daemon.page.PageCommand;
import dev.liveset.daemon.page.PageSource;
import dev.liveset.recovery.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Carries page requests from the lab to one of its hosts, and the responses back, as {@link Message}s. */
final class PageMessages {
    /** The verb of a question; its field {@code what} is picture, metrics or order. */
    static final String VERB = "page";

    /** Stands for the end of a line within a line: ASCII's record separator. */
    private static final char NEXT = '\u001e';

    private PageMessages() {}

    /** Answers a question at a host, now or later. */
    static void answer(PageSource pool, Message question, Consumer<String> out) {
        if (question.text("what").equals("order")) {
            var unused = pool.order(question.fields()).thenAccept(result -> out.accept(answer(question, result)));
        } else {
            String text = question.text("what").equals("metrics") ? pool.metrics() : pool.picture(question.text("vms"));
            CommandResult result = new CommandResult(CommandResult.Status.DONE, text.replace('\n', NEXT));
            out.accept(answer(question, result));
        }
    }

    private static String answer(Message question, CommandResult result) {
        return Message.of("answer", "id", question.text("id"), "status", result.status(), "sentence", result.sentence())
                .line();
    }

    /** The fields of a question that asks for a change, as name, value…; only what {@link PageCommand} knows. */
    static Object[] order(Map<String, String> fields) {
        List<Object> question = new ArrayList<>(List.of("what", "order"));
        for (String name : PageCommand.FIELDS) {
            if (fields.containsKey(name)) {
                question.add(name);
                question.add(fields.get(name));
            }
        }
        return question.toArray();
    }

    /** The text of an answer, with its lines. */
    static String text(Message answer) {
        return answer.text("sentence").replace(NEXT, '\n');
    }
}
