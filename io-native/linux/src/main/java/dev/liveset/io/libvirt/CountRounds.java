package dev.liveset.io.libvirt;

import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.io.libvirt.files.Shares;
import dev.liveset.io.libvirt.files.StampCounter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Gives each running VM's {@link StampCounter} its turn. It needs a thread of its own, since busy storage syncs slowly. */
final class CountRounds implements Runnable {
    private static final long MIN_PAUSE_MILLIS = 5_000;
    private static final long MAX_PAUSE_MILLIS = 30_000;
    private static final long PAUSE_MILLIS_PER_VM = 250;

    private final Supplier<List<StampCounter>> counters;
    private final CountDownLatch closed;

    CountRounds(Supplier<List<StampCounter>> counters, CountDownLatch closed) {
        this.counters = counters;
        this.closed = closed;
    }

    @Override
    public void run() {
        try {
            long restedMillis = 0;
            for (long pause = pauseMillis(); !closed.await(pause, TimeUnit.MILLISECONDS); pause = pauseMillis()) {
                restedMillis += pause;
                // An idle guest gets the last turn that keeps it within the longest pause.
                if (restedMillis + pause > MAX_PAUSE_MILLIS) {
                    restedMillis = 0;
                    countAll(counters.get());
                } else {
                    countAll(
                            counters.get().stream().filter(StampCounter::isBusy).toList());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long pauseMillis() {
        return Math.max(
                MIN_PAUSE_MILLIS, Math.min(MAX_PAUSE_MILLIS, counters.get().size() * PAUSE_MILLIS_PER_VM));
    }

    /** Leaves out the VMs with a share that hangs. */
    private void countAll(List<StampCounter> all) {
        boolean doAllAnswer = answer(all.stream()
                .flatMap(counter -> counter.directories().stream())
                .distinct()
                .toList());
        Map<Path, List<Object>> versions = new HashMap<>();
        for (StampCounter counter : all) {
            if (closed.getCount() > 0 && (doAllAnswer || answer(counter.directories()))) {
                counter.countIfWritten(directory -> versions.computeIfAbsent(directory, DomainFile::version));
            }
        }
    }

    private static boolean answer(Collection<Path> directories) {
        try {
            Shares.requireAnswers(directories);
            return true;
        } catch (Shares.HangException e) {
            return false;
        }
    }
}
