package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.daemon.output.OutputQueue;
import dev.liveset.daemon.support.Signals;
import dev.liveset.fencing.Watchdog;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.runtime.host.PoolListener;
import dev.liveset.runtime.host.StartResult;
import dev.liveset.tools.xhad.XhadConf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The daemon of the cluster stack: runs one incarnation of the host, and keeps its published state current. */
final class StackDaemon {
    private final Semaphore changes = new Semaphore(0);
    private final Path runDirectory;
    private final StateLines lines;
    private final HostRuntime host;
    private final PublishedLiveset published;
    private final StackRequests requests;

    StackDaemon(XhadConf conf, Path runDirectory, HostBuilder builder, Watchdog watchdog, HealthPrograms health)
            throws IOException {
        this.runDirectory = runDirectory;
        lines = new StateLines(conf, new OutputQueue(System.out), System.nanoTime());
        builder.observer(new PoolListener() {
            @Override
            public void onEvent(PoolEvent event) {
                changes.release();
                lines.onEvent(event);
            }
        });
        host = XhadHost.build(conf, builder, () -> watchdog, health, lines);
        published = new PublishedLiveset(conf, runDirectory, host, health);
        requests = new StackRequests(conf.pool(), host, published);
    }

    /** Returns when the host has left the pool. Throws {@link LivesetException} if it stopped for another reason. */
    void run() throws IOException, InterruptedException {
        // Leaving disarms the watchdog. Unless xapi asked for that, it would restart guests that still run here.
        Signals.onTermination(() -> System.err.println(
                "The signal is ignored, because guests may be running. To stop HA, run: xe pool-ha-disable"));
        CompletableFuture<StartResult> start;
        try (ControlSocket unused = ControlSocket.open(runDirectory, requests::answer)) {
            start = host.start();
            while (!host.ended().isDone() && !(start.getNow(null) instanceof StartResult.StartFailure)) {
                published.update();
                changes.tryAcquire(1, TimeUnit.SECONDS);
                changes.drainPermits();
            }
        }
        if (start.join() instanceof StartResult.StartFailure failure) {
            lines.stopped(failure.code());
            throw new LivesetException(failure.code(), failure.sentence());
        }
        if (host.ended().join() instanceof HostEnd.Stopped stopped) {
            lines.stopped(stopped.code());
            // An invalid pool state is how xapi disables HA.
            if (stopped.code() != null && stopped.code() != LivesetException.Code.INVALID_POOL_STATE) {
                throw new LivesetException(stopped.code(), stopped.sentence());
            }
            return;
        }
        published.withdraw();
        TimeUnit.DAYS.sleep(1); // The host has fenced itself. Closing the watchdog now could delay the reset.
    }
}
