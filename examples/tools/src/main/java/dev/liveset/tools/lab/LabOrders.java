package dev.liveset.tools.lab;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.Command;
import dev.liveset.daemon.output.OutputQueue;
import dev.liveset.daemon.page.PageSource;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.host.HostRuntime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Carries out the {@link Message}s that the lab sends to one of its hosts, and answers them. */
final class LabOrders {
    private static final String NOT_YET = "The host does not run yet.";

    private final PoolConfig pool;
    private final Supplier<HostRuntime> host;
    private final Cables cables;
    private final OutputQueue outbox;
    private final PageSource view;

    /**
     * @param host supplies the current agent; null before the first start
     * @param view what the lab's page shows
     */
    LabOrders(PoolConfig pool, Supplier<HostRuntime> host, Cables cables, OutputQueue outbox, PageSource view) {
        this.pool = pool;
        this.host = host;
        this.cables = cables;
        this.outbox = outbox;
        this.view = view;
    }

    /** Returns at the end of the input. */
    void follow(InputStream input) {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                execute(Message.parse(line));
            }
        } catch (IOException e) {
            // The lab is gone. That counts as the end of the input.
        }
    }

    private void execute(Message request) {
        switch (request.verb()) {
            case "network" -> cables.network(request.isTrue("plugged"));
            case "storage" -> cables.storage(Cables.Storage.valueOf(request.text("state")));
            case "why" -> why(request);
            case PageMessages.VERB -> PageMessages.answer(view, request, outbox::send);
            default -> submit(request);
        }
    }

    private void why(Message question) {
        HostRuntime current = host.get();
        if (current == null) {
            answer(question, CommandResult.refused(NOT_YET));
        } else {
            outbox.send(WhyMessage.of(question, current, pool).line());
        }
    }

    private void submit(Message request) {
        HostRuntime current = host.get();
        CommandResult refused = null;
        try {
            Command command = MessageParser.parse(request);
            if (command != null && current != null) {
                var unused = current.requests().submit(command).thenAccept(result -> answer(request, result));
            } else {
                refused = CommandResult.refused(
                        command == null ? "There is no command '" + request.verb() + "'." : NOT_YET);
            }
        } catch (LivesetException e) {
            refused = CommandResult.refused(e.getMessage());
        }
        if (refused != null) {
            answer(request, refused);
        }
    }

    private void answer(Message request, CommandResult result) {
        outbox.send(
                Message.of("answer", "id", request.text("id"), "status", result.status(), "sentence", result.sentence())
                        .line());
    }
}
