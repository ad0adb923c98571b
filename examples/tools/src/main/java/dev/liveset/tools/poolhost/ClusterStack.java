package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.daemon.watchdog.WatchdogOptions;
import dev.liveset.fencing.Watchdog;
import dev.liveset.internal.PoolState;
import dev.liveset.io.HardwareWatchdog;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.tools.xhad.XhadConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The Java side of the cluster stack that xapi runs (XAPI.md). Only the stack's script calls it, so it is not a
 * subcommand of {@code liveset}.
 *
 * <p>The pool runs in interop mode, because xapi's statefile need not have room for the extension area.
 */
@Command(name = "cluster-stack")
public final class ClusterStack {
    private final Function<HardwareWatchdogConfig, Watchdog> watchdogs;

    @Option(names = "--config", required = true)
    private Path config;

    @Option(names = "--run-dir", required = true)
    private Path runDirectory;

    private ClusterStack(Function<HardwareWatchdogConfig, Watchdog> watchdogs) {
        this.watchdogs = watchdogs;
    }

    /** Runs one call, and exits with xhad's code for the outcome. */
    public static void main(String[] arguments) {
        System.exit(run(HardwareWatchdog::of, arguments));
    }

    static int run(Function<HardwareWatchdogConfig, Watchdog> watchdogs, String... arguments) {
        new LogOptions().apply();
        return new CommandLine(new ClusterStack(watchdogs))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((thrown, command, parsed) -> {
                    XhadFailure failure = XhadFailure.of(thrown);
                    System.err.println(failure.getMessage());
                    return failure.exitCode;
                })
                .execute(arguments);
    }

    @Command(name = "daemon")
    void daemon(
            @Option(names = "--watchdog", required = true) Path device,
            @Mixin WatchdogOptions watchdogOptions,
            @Mixin PriorityOptions priority,
            @Mixin HealthOptions health)
            throws IOException, InterruptedException {
        try {
            XhadConf conf = readConfig();
            conf.warnings().forEach(System.err::println);
            HeartbeatInterface.check(conf).ifPresent(System.err::println);
            requireEnabled(conf);
            Watchdog watchdog = watchdogs.apply(watchdogOptions.config(device));
            requireUsable(watchdog, conf);
            HostBuilder host = priority.apply(new HostBuilder()).stateDirectory(StateDirectory.of(conf));
            new StackDaemon(conf, runDirectory, host, watchdog, health.programs(conf.health())).run();
        } catch (IOException | RuntimeException e) {
            XhadFailure failure = XhadFailure.of(e);
            PrivateFiles.write(runDirectory.resolve("failure"), failure.text() + "\n"); // For ha_start_daemon.
            throw failure;
        }
    }

    /** The agent would find this out only after it has waited for the other hosts, and xapi's start waits with it. */
    private static void requireEnabled(XhadConf conf) {
        withStatefile(conf, vdi -> {
            StatefileFormat.inspect(vdi, conf.pool(), PoolKeys.none());
            StatefileDump.Part global =
                    StatefileDump.of(vdi, PoolKeys.none()).parts().get(0);
            String state = String.valueOf(global.fields().get("pool_state"));
            if (state.contains(PoolState.INVALID.name()) || state.contains(PoolState.NONE.name())) {
                throw new LivesetException(Code.INVALID_POOL_STATE, Code.INVALID_POOL_STATE.sentence());
            }
        });
    }

    private static void requireUsable(Watchdog watchdog, XhadConf conf) {
        try {
            watchdog.checkTimeout(conf.pool().timings().watchdogTimeoutNanos());
        } catch (LivesetException e) {
            throw new XhadFailure(
                    XhadFailure.WATCHDOG_ERROR,
                    "HA needs a watchdog that resets the whole machine, or its guests could run twice. "
                            + e.getMessage() + " See XAPI.md in the manual.");
        }
    }

    @Command(name = "ask")
    void ask(@Parameters List<String> request) {
        Reply reply;
        try {
            reply = ControlClient.ask(runDirectory, request);
        } catch (LivesetException e) {
            throw new XhadFailure(
                    XhadFailure.TRANSIENT_ERROR, "The daemon does not answer; it may be starting or stopping.");
        }
        if (reply.code() != 0) {
            throw XhadFailure.parse(reply.text());
        }
        if (!reply.text().isEmpty()) {
            System.out.println(reply.text());
        }
    }

    @Command(name = "write-pool-state")
    void writePoolState(@Parameters PoolState state) {
        XhadConf conf = readConfig();
        withStatefile(conf, vdi -> {
            if (state == PoolState.INIT) {
                StatefileDisk.announceWatch(
                        vdi, Duration.ofNanos(conf.pool().timings().statefileTimeoutNanos()));
                // xapi made this volume for the statefile. Other data on it is left over from a deleted disk.
                StatefileFormat.format(vdi, conf.pool(), 1, PoolKeys.none(), true);
            } else {
                StatefileFormat.inspect(vdi, conf.pool(), PoolKeys.none());
                StatefileFormat.setPoolState(vdi, state, PoolKeys.none());
            }
        });
    }

    @Command(name = "write-excluded")
    void writeExcluded() {
        XhadConf conf = readConfig();
        withStatefile(conf, vdi -> StatefileFormat.setExcluded(vdi, conf.pool(), conf.selfIndex()));
    }

    private XhadConf readConfig() {
        try {
            return XhadConf.read(config, PoolConfig.Mode.INTEROP);
        } catch (LivesetException e) {
            throw new XhadFailure(
                    Files.isReadable(config) ? XhadFailure.INVALID_CONFIG : XhadFailure.UNREADABLE_CONFIG,
                    e.getMessage());
        }
    }

    private interface StatefileUse {
        void accept(StatefileVdi vdi) throws IOException;
    }

    private static void withStatefile(XhadConf conf, StatefileUse use) {
        try (StatefileVdi vdi = XhadHost.openStatefile(conf)) {
            use.accept(vdi);
        } catch (IOException e) {
            throw new XhadFailure(
                    XhadFailure.NO_STATEFILE,
                    "The statefile " + conf.statefile() + " cannot be used (" + e.getMessage()
                            + "); check its storage repository.");
        }
    }
}
