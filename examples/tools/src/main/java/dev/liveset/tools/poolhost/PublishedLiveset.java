package dev.liveset.tools.poolhost;

import dev.liveset.agent.step.LivesetReport;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.view.HostMetrics;
import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.host.HostFigures;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.tools.xhad.XhadConf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the answer to xapi's liveset query, and the metrics, in files. A query then only reads a file, so it needs no
 * JVM and cannot be blocked by the daemon.
 */
final class PublishedLiveset {
    private static final String QUERY = "liveset.xml";
    private static final String METRICS = "liveset.prom";

    private final XhadConf conf;
    private final Path directory;
    private final HostRuntime host;
    private final HealthPrograms health;
    private final RecentLatencies recent = new RecentLatencies();
    /** The status in the file; null while there is no file. */
    private PoolStatus written;

    private boolean failing;

    PublishedLiveset(XhadConf conf, Path directory, HostRuntime host, HealthPrograms health) {
        this.conf = conf;
        this.directory = directory;
        this.host = host;
        this.health = health;
    }

    /** Rewrites the files. xapi rejects the status of a stopping host, so the last answer stays until the exit. */
    synchronized void update() {
        LivesetReport report = host.requests()
                .report()
                .exceptionally(ended -> null)
                .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                .join();
        if (report == null) {
            return;
        }
        PoolStatus status = report.status();
        if (LivesetQuery.isStopping(status) || (written != null && written.online() && !status.online())) {
            return;
        }
        HostFigures figures = host.figures("");
        recent.add(System.nanoTime(), figures, health == null ? HealthPrograms.Checks.NONE : health.checks());
        try {
            write(QUERY, LivesetQuery.of(conf, report, recent.figures(), recent.checks()) + "\n");
            written = status;
            write(METRICS, HostMetrics.withoutVms(conf.pool(), report, figures, host.times()));
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                System.err.println("The state cannot be written to " + directory + " (" + e + "); free some space.");
            }
            failing = true;
            // If an old answer showed a host as dead after it rejoined, xapi would restart that host's guests.
            if (written != null && (written.liveset() != status.liveset() || written.master() != status.master())) {
                withdraw();
            }
        }
    }

    /** Removes the answer, so that a query reports that there is no daemon. */
    synchronized void withdraw() {
        if (directory.resolve(QUERY).toFile().delete()) {
            written = null;
        }
    }

    private void write(String name, String text) throws IOException {
        AtomicFiles.replaceVolatile(directory.resolve(name), text);
    }
}
