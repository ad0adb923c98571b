package dev.liveset.member.view;

import dev.liveset.member.Problem;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Watches this host's statefile I/O, so that failures and storage warnings appear in the view.
 * Thread-safe.
 */
final class StatefileWatch {
    /** A failure is still shown for this long, because reads may succeed between writes that fail. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long HANGS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final CopyOnWriteArrayList<Watched> open = new CopyOnWriteArrayList<>();
    private final LongSupplier clock;
    /** The number of successful writes to any of the disks. */
    private final AtomicLong written = new AtomicLong();

    StatefileWatch(LongSupplier clock) {
        this.clock = clock;
    }

    /** The same disk, watched until it is closed. */
    StatefileVdi watch(StatefileVdi disk) {
        Watched watched = new Watched(disk);
        open.add(watched);
        return watched;
    }

    /** Forgets the disks of the previous agent. Those that the next one takes over return with their first use. */
    void onNewAgent() {
        open.clear();
    }

    /** False while no disk is open. */
    boolean allowsConcurrentCalls() {
        return !open.isEmpty() && open.stream().allMatch(Watched::allowsConcurrentCalls);
    }

    /** @param usualNanos how long an I/O has lately taken, so that slow storage is not reported as hanging */
    List<Problem> problems(long usualNanos) {
        List<Problem> problems = new ArrayList<>();
        long now = clock.getAsLong();
        open.stream()
                .map(disk -> disk.failure(now, Math.max(HANGS_NANOS, 3 * usualNanos)))
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .ifPresent(reason -> problems.add(Finding.of(
                        Problem.Code.STORAGE_FAILING,
                        "This host cannot access the statefile: " + reason + ".",
                        "Check the storage and this host's path to it. If the mount is stale, mount it again.")));
        open.stream()
                .map(disk -> disk.warning)
                .filter(warning -> !warning.isEmpty())
                .findFirst()
                .ifPresent(warning ->
                        problems.add(Finding.ofReport(Problem.Code.STORAGE_WARNING, warning, "Check the storage.")));
        return problems;
    }

    private final class Watched implements StatefileVdi {
        private final StatefileVdi disk;
        private volatile int calls;

        /** When the disk became busy, or a call last returned. */
        private volatile long beganNanos;

        private volatile long writesBefore;
        private volatile boolean lastFailed;
        private volatile long failedNanos;
        private volatile String reason = "";
        private volatile String warning = "";

        Watched(StatefileVdi disk) {
            this.disk = disk;
        }

        /** Empty while the disk works. */
        String failure(long now, long hangsNanos) {
            if (calls > 0 && written.get() != writesBefore) {
                return ""; // The host has given this handle up, and uses another one.
            }
            if (calls > 0 && now - beganNanos > hangsNanos && !lastFailed) {
                return "it does not answer";
            }
            // A handle that was given up stays open for as long as the previous agent shares it.
            return lastFailed && written.get() == writesBefore || now - failedNanos < RECENT_NANOS ? reason : "";
        }

        @Override
        public long sizeBytes() throws IOException {
            return disk.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            transfer(false, offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            transfer(true, offset, from);
        }

        private void transfer(boolean writes, long offset, ByteBuffer buffer) throws IOException {
            open.addIfAbsent(this);
            count(1);
            try {
                if (writes) {
                    disk.write(offset, buffer);
                    written.incrementAndGet();
                } else {
                    disk.read(offset, buffer);
                }
                lastFailed = false;
            } catch (IOException | RuntimeException e) {
                failedNanos = clock.getAsLong();
                reason = e instanceof IOException failure ? IoReason.of(failure) : e.toString();
                lastFailed = true;
                throw e;
            } finally {
                count(-1);
            }
        }

        private synchronized void count(int change) {
            if (calls == 0 || change < 0) {
                beganNanos = clock.getAsLong();
                writesBefore = written.get();
            }
            calls += change;
        }

        @Override
        public String warning() {
            String current = disk.warning();
            warning = current;
            return current;
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return disk.allowsConcurrentCalls();
        }

        @Override
        public void close() throws IOException {
            open.remove(this);
            disk.close();
        }
    }
}
