package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.TimingPresets;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.LocalPool;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.control.Verb;
import dev.liveset.daemon.status.Reports;
import dev.liveset.daemon.support.Terminal;
import dev.liveset.daemon.vms.GuestNames;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import dev.liveset.member.Setting;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/**
 * The options that all client commands share: which running host to contact, and whether to print JSON. Also sends the
 * request and prints the reply.
 */
public final class RunningHost {
    private static final Path CONFIG = Path.of("/etc/liveset.conf");
    private static final Path STATE_DIRECTORY = Path.of(StatePaths.DEFAULT_DIRECTORY);
    private static final int QUIET_SECONDS = 3;
    private static final int REPEAT_SECONDS = 30;

    @Spec(Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The local host's configuration file (default: /etc/liveset.conf).")
    private Path config = CONFIG;

    @Option(
            names = "--state-dir",
            paramLabel = "DIR",
            description = "The local host's state directory, instead of --config.")
    private Path stateDirectory;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    private boolean exact;

    /** Adds these options to a command that is built without annotations. */
    void mixInto(CommandSpec built) {
        built.addMixin("host", CommandSpec.forAnnotatedObject(this));
        command = built;
    }

    /** Turns off line wrapping on a terminal, for an answer that a program will read in again. */
    RunningHost exactly() {
        exact = true;
        return this;
    }

    /** Whether the command has these options. */
    public static boolean isAskedBy(CommandSpec command) {
        return command.mixins().values().stream().anyMatch(mixin -> mixin.userObject() instanceof RunningHost);
    }

    /** Sends the request, prints the reply, and returns the exit code. */
    int ask(String... words) {
        return ask(List.of(words));
    }

    int ask(List<String> words) {
        return print(exchange(words));
    }

    /** Sends the request and returns the reply without printing it. */
    Reply exchange(List<String> words) {
        List<String> all =
                json ? Stream.concat(Stream.of("--json"), words.stream()).toList() : words;
        Request request = Request.of(all);
        return Verb.of(request.words())
                .filter(Reports::has)
                .flatMap(verb -> report(verb, request))
                .orElseGet(() -> withProgress(all));
    }

    /** Renders here, so that it works with any member. Returns empty if the host should answer in its own words. */
    private Optional<Reply> report(Verb verb, Request request) {
        // The view of a large pool takes megabytes. But the daemon does not know a caller's own time zone.
        if (Reports.isShort(verb, request) && System.getenv("TZ") == null && isDaemon()) {
            return Optional.empty();
        }
        try (PoolClient pool = PoolClient.connect(directory())) {
            PoolView view = pool.view().exceptionally(olderOrAway -> null).join();
            // The daemon knows why it is offline, and waits while its agent is replaced.
            if (view == null || view.isStale() && isDaemon()) {
                return Optional.empty();
            }
            try {
                return Optional.of(Reports.of(
                        verb,
                        request,
                        pool,
                        view,
                        () -> GuestNames.parse(reply("host", "guest-names").text())));
            } catch (LivesetException e) {
                return Optional.of(request.refuse(e));
            }
        }
    }

    private boolean isDaemon() {
        return reply("host", "process").code() == 0;
    }

    /** Sends the request, and reports on standard error what the pool is doing while it takes long. */
    Reply withProgress(List<String> request) {
        return withProgress(() -> ControlClient.ask(directory(), request));
    }

    private <T> T withProgress(Supplier<T> call) {
        AtomicBoolean waiting = new AtomicBoolean(true);
        reportLater(waiting, QUIET_SECONDS, null);
        try {
            return call.get();
        } finally {
            waiting.set(false);
        }
    }

    private void reportLater(AtomicBoolean waiting, int seconds, String before) {
        CompletableFuture.delayedExecutor(QUIET_SECONDS, TimeUnit.SECONDS).execute(() -> {
            String now = waiting.get() ? activity() : "";
            if (waiting.get()) {
                if (!now.equals(before) || seconds % REPEAT_SECONDS == 0) {
                    System.err.println("Waiting for the pool ..." + now);
                }
                reportLater(waiting, seconds + QUIET_SECONDS, now);
            }
        });
    }

    /** A busy daemon may not tell, and the socket is closed for a moment when the pool changes. */
    private String activity() {
        try {
            return " " + answer("progress");
        } catch (LivesetException e) {
            return "";
        }
    }

    /** Prints a success message of the client, and returns the exit code. */
    int say(String sentence) {
        return print(json ? Reply.done(sentence).inJson() : Reply.done(sentence));
    }

    /** Prints a failure message of the client, and returns the exit code. */
    int refuse(String sentence) {
        return print(json ? Reply.refused(sentence).inJson() : Reply.refused(sentence));
    }

    /** Prints a plain-text reply, as JSON if that was asked for, and returns its exit code. */
    int printPlain(Reply reply) {
        return print(json ? reply.inJson() : reply);
    }

    /** Prints a report on standard output, whether or not it is good news, and returns its exit code. */
    int report(Reply reply) {
        command.commandLine().getOut().println(json ? reply.inJson().text() : reply.text());
        command.commandLine().getOut().flush();
        return reply.code();
    }

    /** Prints the reply, and returns its exit code. */
    int print(Reply reply) {
        var out = reply.code() == 0 || json
                ? command.commandLine().getOut()
                : command.commandLine().getErr();
        out.println(json || exact || !Terminal.shows(Terminal.OUTPUT) ? reply.text() : LineWrapper.of(reply.text()));
        out.flush();
        return reply.code();
    }

    /** Appends {@code --json} to the words if this command has that option. */
    List<String> withOptions(List<String> typed) {
        List<String> words = new ArrayList<>(typed);
        if (json) {
            words.add("--json");
        }
        return words;
    }

    /** Whether the command is for this machine's real host: the default file, and no {@code --state-dir}. */
    boolean isDefaultHost() {
        return config.equals(CONFIG) && stateDirectory == null;
    }

    /** Returns the host's reply to these words without printing it. */
    Reply reply(String... words) {
        return ControlClient.ask(directory(), List.of(words));
    }

    /** Returns the text of the host's reply; throws {@link LivesetException} unless the reply's code is 0. */
    String answer(String... words) {
        Reply reply = reply(words);
        if (reply.code() != 0) {
            throw new LivesetException(Code.INVALID_LOCALHOST_STATE, reply.text());
        }
        return reply.text();
    }

    /** The id of the process that currently runs the host. */
    long processId() {
        return Long.parseLong(answer("host", "process"));
    }

    /** Returns how long to wait for a host to rejoin: at least the given time, and longer with slow timings. */
    long patienceNanos(long leastNanos) {
        try {
            String timings = Setting.valuesOf(pool().call(Pool::view)).get("timings");
            return TimingPresets.NAMES.stream()
                    .filter(name -> name.equals(timings))
                    .mapToLong(name -> leastNanos + TimingPresets.named(name).bootJoinTimeoutNanos())
                    .findFirst()
                    .orElse(leastNanos);
        } catch (LivesetException e) {
            return leastNanos; // The caller reports a daemon that does not answer.
        }
    }

    /** Prepares the restart of a daemon. A failure is left to the checks that follow. */
    void pauseRebalancing() {
        try {
            var unused =
                    withProgress(() -> pool().call(pool -> pool.operations().pauseRebalancing()));
        } catch (LivesetException e) {
            // Those checks wait for a daemon that does not answer, or report it.
        }
    }

    /** Throws if a running host is too old for an upgrade. With only {@code --state-dir}, the new daemon finds that out. */
    void requireUpgradable() {
        if (stateDirectory == null || !config.equals(CONFIG)) {
            HostFile.requireUpgradable(config, directory());
        }
    }

    boolean isIn() {
        return reply("status").code() == 0;
    }

    /** The stream for progress messages. With {@code --json}, standard output is kept for the answer alone. */
    PrintWriter progress() {
        return json ? command.commandLine().getErr() : command.commandLine().getOut();
    }

    void tell(String line) {
        progress().println(line);
        progress().flush();
    }

    LocalPool pool() {
        return new LocalPool(directory());
    }

    Path config() {
        return config;
    }

    Path directory() {
        if (!config.equals(CONFIG) && !Files.isReadable(config)) {
            throw new LivesetException(
                    Code.INVALID_CONFIG, "The file " + config + " cannot be read. Check the path given with --config.");
        }
        Path named = stateDirectory == null ? HostFile.stateDirectory(config) : stateDirectory;
        return named == null ? STATE_DIRECTORY : named;
    }
}
