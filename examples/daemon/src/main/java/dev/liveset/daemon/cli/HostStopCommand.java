package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.daemon.commands.Handover;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code liveset host stop}: the stop command of the systemd unit. On a restart it hands the host over to an interim
 * process. Otherwise it takes the host out of the pool.
 */
@Command(
        name = "stop",
        description = {
            "Stops the host on this machine. Meant to be called by its systemd unit.",
            "When the unit restarts, the VMs keep running: an interim process of the installed version"
                    + " runs the host until the unit's new process takes over.",
            "When the unit stops or the machine shuts down, this is the same as 'liveset host off --for-reboot'.",
            "With liveset-only, a host that still has VMs is suspended instead."
        },
        mixinStandardHelpOptions = true)
public final class HostStopCommand implements Callable<Integer> {
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int HANDOVER_TRIES = 3;

    @Mixin
    private RunningHost host;

    @Option(
            names = "--unit",
            paramLabel = "NAME",
            defaultValue = "liveset.service",
            description = "The unit; ${DEFAULT-VALUE} by default.")
    private String unit;

    @Override
    public Integer call() throws IOException, InterruptedException {
        SystemdUnit systemd = new SystemdUnit(unit);
        if (System.getenv("INVOCATION_ID") != null && !awaitMainProcess()) {
            // The main process is gone. If another process runs the host, end it only when the unit is stopping.
            boolean isLeftOver = systemd.job().equals("stop") && ControlClient.isAnswered(host.directory());
            return isLeftOver ? leave() : 0;
        }
        if (systemd.job().equals("restart")) {
            if (handOver(systemd)) {
                return 0;
            }
            System.err.println(
                    "No new daemon could take over, so this host is migrating its VMs and leaving the pool.");
        }
        return leave();
    }

    /** Returns whether an interim process runs the host. A migration or a fault may begin while that process loads. */
    private boolean handOver(SystemdUnit systemd) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        for (int tried = 0; tried < HANDOVER_TRIES && System.nanoTime() - begun < START_NANOS; tried++) {
            awaitQuietMoment(begun);
            if (awaitHost(InterimProcess.start(host.config(), systemd), Long.MAX_VALUE)) {
                // systemd starts the unit's new process as soon as this command ends.
                InterimProcess.awaitAgent(host.directory());
                return true;
            }
        }
        return false;
    }

    /** systemd cannot call a restart off, and the fault that forbids a handover usually forbids a migration too. */
    private void awaitQuietMoment(long begun) throws InterruptedException {
        String told = "";
        while (System.nanoTime() - begun < START_NANOS && ControlClient.isAnswered(host.directory()) && host.isIn()) {
            Reply check = host.reply("host", Handover.CHECK);
            if (check.code() != 1) {
                return;
            } else if (!check.text().equals(told)) {
                told = check.text();
                System.err.println("The restart is waiting. " + told);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private int leave() {
        Reply left = host.exchange(List.of("host", "off", "reboot"));
        return left.code() != 0 && suspend()
                ? host.say("The host is suspended, and its VMs keep running.")
                : host.print(left);
    }

    /** A daemon that leaves the VMs to other software suspends its host on a signal. Returns whether it has. */
    private boolean suspend() {
        try (PoolClient pool = PoolClient.connect(host.directory())) {
            if (!pool.view()
                    .thenApply(PoolView::isLivesetOnly)
                    .exceptionally(older -> false)
                    .join()) {
                return false;
            }
        }
        ProcessHandle daemon = ProcessHandle.of(host.processId()).orElse(null);
        return daemon != null
                && daemon.destroy()
                && daemon.onExit()
                                .completeOnTimeout(null, START_NANOS / 4, TimeUnit.NANOSECONDS)
                                .join()
                        != null;
    }

    /**
     * Waits until the unit's main process runs the host. A process that has just begun would otherwise take the host
     * over while the host leaves. Returns whether the unit has a main process.
     */
    private boolean awaitMainProcess() throws InterruptedException {
        String pid = System.getenv("MAINPID");
        ProcessHandle main =
                pid == null ? null : ProcessHandle.of(Long.parseLong(pid)).orElse(null);
        return main != null && awaitHost(main, START_NANOS);
    }

    /** Waits until the given process runs the host, or the time is over. Returns false when that process has ended. */
    private boolean awaitHost(ProcessHandle process, long patienceNanos) throws InterruptedException {
        long begun = System.nanoTime();
        Backoff backoff = new Backoff();
        while (process.isAlive() && !isServedBy(process) && System.nanoTime() - begun < patienceNanos) {
            backoff.pause();
        }
        return process.isAlive();
    }

    private boolean isServedBy(ProcessHandle process) {
        try {
            return host.processId() == process.pid();
        } catch (LivesetException e) {
            return false; // Between two processes.
        }
    }
}
