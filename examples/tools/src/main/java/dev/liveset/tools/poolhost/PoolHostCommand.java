package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.output.OutputQueue;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.daemon.watchdog.WatchdogOptions;
import dev.liveset.tools.xhad.XhadConf;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code liveset pool-host}: runs one host of the pool that an {@code xhad.conf} describes. */
@Command(
        name = "pool-host",
        description = {
            "Runs one host without VMs, configured by an xhad.conf as XenServer writes it. The host"
                    + " joins the liveset, sends heartbeats, fences itself when necessary, and can become master.",
            "Prints a line on standard output for each change: the seconds since the start; STARTING,"
                    + " ONLINE, FENCED or STOPPED; the host sets by index; and the master. Errors go to standard"
                    + " error."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nLines on standard input:%n",
        footer = {
            "  propose-master        ask for the master lock, until it is cancelled",
            "  cancel-master         give the master lock up and do not ask for it",
            "  set-excluded          mark this host as excluded in its section, and leave",
            "  clear-excluded        clear that mark; only before this host is online",
            "  set-pool-state STATE  write NONE, INIT, ACTIVE or INVALID to the disk",
            "  set-weight N          add 0 to 10000 to this host's weight of 1",
            "  disarm                disable fencing of this host",
            "  query                 print the state in the format of xhad's liveset query",
            "  times                 print measured latencies for 'liveset timings --measured'",
            "  stop                  leave cleanly, as SIGTERM does"
        })
public final class PoolHostCommand implements Callable<Integer> {
    @Mixin
    private LogOptions log = new LogOptions();

    @Option(names = "--config", paramLabel = "FILE", required = true, description = "The xhad.conf of this host.")
    private Path config;

    @Option(
            names = "--interop",
            description = "Allow xhad hosts in the pool, and accept their unsigned sections and packets."
                    + " Without this option all hosts must run Liveset.")
    private boolean interop;

    @Option(
            names = "--watchdog",
            paramLabel = "none|keeper|PATH",
            defaultValue = "keeper",
            description = "The watchdog: none, a keeper process that kills this process, or a hardware"
                    + " watchdog device; ${DEFAULT-VALUE} by default. WatchdogMode is ignored.")
    private String watchdog;

    @Mixin
    private WatchdogOptions watchdogOptions = new WatchdogOptions();

    @Mixin
    private PriorityOptions care = new PriorityOptions();

    @Option(
            names = "--state-dir",
            paramLabel = "DIR",
            description = "This host's private directory, which must survive reboots. By default, a directory"
                    + " for this pool and host under /var/lib/liveset or the user's home.")
    private Path stateDirectory;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "The pool's keys in hexadecimal, one per line; the first one signs. Only for a pool without xhad.")
    private Path keyFile;

    @Mixin
    private HealthOptions health = new HealthOptions();

    @Override
    public Integer call() throws Exception {
        long startNanos = System.nanoTime();
        log.apply();
        return prepare(startNanos).run();
    }

    /**
     * Reads the configuration. What is wrong with it is also told in the status lines, for the program that follows
     * them.
     */
    private PoolHostRun prepare(long startNanos) {
        try {
            XhadConf conf = XhadConf.read(config, interop ? PoolConfig.Mode.INTEROP : PoolConfig.Mode.STRICT);
            Path state = stateDirectory == null ? StateDirectory.of(conf) : stateDirectory;
            PoolKeys keys = keyFile == null ? PoolKeys.none() : PoolKeys.read(keyFile);
            HealthPrograms programs = health.programs(conf.health());
            StateLines lines = new StateLines(conf, new OutputQueue(System.out), startNanos);
            return new PoolHostRun(conf, state, watchdog, watchdogOptions, care, keys, programs, lines);
        } catch (LivesetException e) {
            System.out.printf(
                    Locale.ROOT,
                    "%.3f STOPPED liveset=- hb=- sf=- master=- code=%s%n",
                    (System.nanoTime() - startNanos) / 1e9,
                    e.code());
            throw e;
        }
    }
}
