package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.Command;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.support.Signals;
import dev.liveset.daemon.watchdog.WatchdogOptions;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.runtime.host.StartResult;
import dev.liveset.tools.xhad.XhadConf;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs one incarnation of a pool host: starts the agent, and executes commands from standard input until the agent
 * ends.
 */
final class PoolHostRun {
    private final XhadConf conf;
    private final Path stateDirectory;
    private final String watchdogName;
    private final WatchdogOptions watchdogOptions;
    private final PriorityOptions care;
    private final PoolKeys keys;
    private final HealthPrograms health;
    private final StateLines lines;

    /** @param health null when the management agent is not looked at */
    PoolHostRun(
            XhadConf conf,
            Path stateDirectory,
            String watchdogName,
            WatchdogOptions watchdogOptions,
            PriorityOptions care,
            PoolKeys keys,
            HealthPrograms health,
            StateLines lines) {
        this.health = health;
        this.watchdogOptions = watchdogOptions;
        this.care = care;
        this.conf = conf;
        this.stateDirectory = stateDirectory;
        this.watchdogName = watchdogName;
        this.keys = keys;
        this.lines = lines;
    }

    /** Returns the exit code. */
    int run() throws Exception {
        conf.warnings().forEach(System.err::println);
        HeartbeatInterface.check(conf).ifPresent(System.err::println);
        HostRuntime host;
        try {
            host = build();
        } catch (LivesetException e) {
            System.err.println(e.getMessage());
            return lines.stopped(e.code());
        }
        Signals.onTermination(() -> order(host, "stop"));
        CompletableFuture<StartResult> start = host.start();
        readOrders(host); // Commands are read only now, so that a running host answers them.
        StartResult result = start.get();
        if (result instanceof StartResult.StartFailure failure) {
            System.err.println(failure.sentence());
            return lines.stopped(failure.code());
        }
        HostEnd end = host.ended().get();
        if (end instanceof HostEnd.Stopped stopped) {
            if (stopped.code() != null) {
                System.err.println(stopped.sentence());
            }
            return lines.stopped(stopped.code());
        }
        TimeUnit.DAYS.sleep(1); // The watchdog ends this, at once or at its deadline.
        return NoWatchdog.FENCED;
    }

    private HostRuntime build() throws IOException {
        HostBuilder host = care.apply(new HostBuilder())
                .stateDirectory(stateDirectory)
                .bootId(Watchdogs.resetsMachine(watchdogName) ? null : UUID.randomUUID())
                .keys(keys)
                .observer(lines);
        return XhadHost.build(conf, host, () -> Watchdogs.open(watchdogName, watchdogOptions), health, lines);
    }

    /** Reads commands from standard input. The host keeps running when the input ends. */
    private void readOrders(HostRuntime host) {
        Thread reader = new Thread(
                () -> {
                    try (BufferedReader in =
                            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
                        for (String line = in.readLine(); line != null; line = in.readLine()) {
                            if (!line.isBlank()) {
                                order(host, line.strip());
                            }
                        }
                    } catch (IOException e) {
                        System.err.println("Standard input cannot be read any more: " + e.getMessage());
                    }
                },
                "pool-host-orders");
        reader.setDaemon(true);
        reader.start();
    }

    private void order(HostRuntime host, String line) {
        if (line.equals("query")) {
            query(host);
            return;
        }
        if (line.equals("times")) {
            lines.tell(host.times().text());
            return;
        }
        try {
            Command command = StdinCommand.parse(line);
            var unused = host.requests().submit(command).thenAccept(result -> answer(line, result));
        } catch (LivesetException e) {
            System.err.println(e.getMessage());
        }
    }

    private void query(HostRuntime host) {
        var unused = host.requests().report().whenComplete((report, trouble) -> {
            if (trouble != null) {
                System.err.println("query: " + trouble.getMessage());
            } else {
                HealthPrograms.Checks checks = health == null ? HealthPrograms.Checks.NONE : health.checks();
                lines.tell(LivesetQuery.of(conf, report, host.figures(""), checks));
            }
        });
    }

    private static void answer(String line, CommandResult result) {
        String sentence = result.sentence().isEmpty() ? "" : " " + result.sentence();
        System.err.println(line + ": " + result.status() + sentence);
    }
}
