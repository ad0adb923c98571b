package dev.liveset.io.libvirt;

import dev.liveset.io.Finding;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.member.Problem;
import dev.liveset.runtime.threads.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Turns the check of the certificates into a problem of this host. The check runs elsewhere, because a disk can hang. */
final class CertificateWatch {
    private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

    private final Supplier<Finding> check;
    private final Executor threads;
    private final LongSupplier clock;
    private List<Problem> problems = List.of();
    private boolean isChecking;
    private long dueNanos;

    CertificateWatch(LibvirtPaths paths) {
        this(
                () -> MigrationCertificates.check(paths, "", Instant.now()),
                check -> DaemonThreads.startOnce("libvirt-certificates", check, null),
                System::nanoTime);
    }

    CertificateWatch(Supplier<Finding> check, Executor threads, LongSupplier clock) {
        this.check = check;
        this.threads = threads;
        this.clock = clock;
        dueNanos = clock.getAsLong();
    }

    /** Returns what the last check has found, and begins the next one if it is due. */
    synchronized List<Problem> problems() {
        if (!isChecking && clock.getAsLong() - dueNanos >= 0) {
            dueNanos = clock.getAsLong() + PAUSE_NANOS;
            threads.execute(this::check);
        }
        return problems;
    }

    private void check() {
        synchronized (this) {
            isChecking = true;
        }
        List<Problem> found = List.of();
        try {
            Finding finding = check.get();
            if (finding.level() != Finding.Level.OK) {
                found = List.of(Problem.of("migration-certificates", "", finding.what(), finding.fix()));
            }
        } finally {
            synchronized (this) {
                problems = found;
                isChecking = false;
            }
        }
    }
}
