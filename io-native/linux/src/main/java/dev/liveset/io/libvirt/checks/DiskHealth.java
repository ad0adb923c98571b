package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.DiskCounters;
import dev.liveset.io.libvirt.binding.DiskCounters.Requests;
import dev.liveset.recovery.VmSight.DiskError;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether one disk fails for its guest. A guest may give up after a single error, as a file system does that
 * turns read-only, so silence proves nothing: an error lasts until the disk has served a request. A guest may also just
 * be idle, so for the first seconds QEMU {@linkplain #wantsRead reads} in its place. Pure.
 */
final class DiskHealth {
    static final long LASTING_NANOS = 5_000_000_000L;

    private static final String FULL = "FULL";

    /** The last error that libvirt has reported since the previous counters. */
    record Heard(long nanos, boolean isFull) {}

    /**
     * A cache can serve reads and writes of a lost disk, so a failed write or flush needs a success of its own kind. Other
     * hosts read these names; see {@link #lastingError}.
     */
    private enum Proof {
        ANY_REQUEST,
        WRITE,
        FLUSH
    }

    private final Set<Proof> missing = EnumSet.noneOf(Proof.class);
    /** The proofs that the last counters have shown together with errors. They count if no further error follows. */
    private final Set<Proof> likely = EnumSet.noneOf(Proof.class);

    private Requests done = Requests.NONE;
    private Requests failed;
    private Requests settled;
    private long sinceNanos;
    private boolean isFull;

    /** @param settled see {@link #settled} */
    DiskHealth(Requests settled) {
        this.settled = settled;
        failed = settled;
    }

    /**
     * For a disk that nobody has watched. Its failures may be months old, or the guest may have given up on a dead disk,
     * so they count until any request succeeds, also a {@linkplain #wantsRead read by QEMU}.
     */
    static DiskHealth atFirstSight(DiskCounters now, long nowNanos) {
        DiskHealth disk = new DiskHealth(now.failed());
        disk.done = now.done();
        if (!now.failed().equals(Requests.NONE)) {
            disk.missing.add(Proof.ANY_REQUEST);
            disk.sinceNanos = nowNanos;
        }
        return disk;
    }

    /** Takes over the {@link #lastingError} of the guest's former host, unless this QEMU has served such requests. */
    void inherit(String error, DiskCounters now, long nowNanos) {
        List<String> words = List.of(error.split(",", -1));
        Set<Proof> open = EnumSet.allOf(Proof.class);
        open.removeIf(proof -> !words.contains(proof.name()));
        open.removeAll(proofs(now.done()));
        if (open.isEmpty()) {
            return;
        }
        missing.addAll(open);
        sinceNanos = nowNanos - LASTING_NANOS;
        isFull = words.contains(FULL);
    }

    /** Describes an error that lasts, for {@link #inherit}. A change aborts a migration, so a cached read causes none. */
    Optional<String> lastingError(long nowNanos) {
        if (error(nowNanos) == DiskError.NONE) {
            return Optional.empty();
        }
        Set<Proof> open = EnumSet.copyOf(missing);
        open.add(Proof.ANY_REQUEST); // Each other proof includes this one.
        String proofs = open.stream().map(Proof::name).collect(Collectors.joining(","));
        return Optional.of(isFull ? proofs + "," + FULL : proofs);
    }

    /** @param heard null if libvirt has reported nothing */
    void onCounters(DiskCounters now, Heard heard, long nowNanos) {
        if (!now.done().isAtLeast(done) || !now.failed().isAtLeast(failed)) {
            forgetFormerProcess();
        }
        Set<Proof> given = proofs(now.done().minus(done));
        Set<Proof> needed = proofs(now.failed().minus(failed));
        boolean hasRequestFollowed = heard != null && now.lastRequestNanos() - heard.nanos > 0;
        // In a burst, the counters can show an error before its event is taken.
        boolean wasCountedBefore = hasRequestFollowed && needed.isEmpty() && !failed.equals(settled);
        if (heard != null && !wasCountedBefore) {
            needed.add(Proof.ANY_REQUEST); // QEMU counts no failure under the error policy "ignore".
            isFull = heard.isFull;
        }
        if (needed.isEmpty()) {
            missing.removeAll(given);
            missing.removeAll(likely);
        } else {
            sinceNanos = missing.isEmpty() ? nowNanos : sinceNanos;
            missing.addAll(needed);
        }
        likely.clear();
        if (hasRequestFollowed) {
            likely.addAll(given);
        }
        done = now.done();
        failed = now.failed();
        isFull &= isFailing();
        if (!isFailing() || isFull) {
            settled = failed;
        }
    }

    /** For failures that the guest has not seen, and so will not repeat. Call it before {@link #onCounters}. */
    void ignoreNewFailures(DiskCounters now) {
        failed = now.failed();
    }

    private void forgetFormerProcess() {
        done = Requests.NONE;
        failed = Requests.NONE;
        settled = Requests.NONE;
        missing.clear();
    }

    private static Set<Proof> proofs(Requests requests) {
        Set<Proof> proofs = EnumSet.noneOf(Proof.class);
        if (!requests.equals(Requests.NONE)) {
            proofs.add(Proof.ANY_REQUEST);
        }
        if (requests.writes() > 0) {
            proofs.add(Proof.WRITE);
        }
        if (requests.flushes() > 0) {
            proofs.add(Proof.FLUSH);
        }
        return proofs;
    }

    boolean showsNewFailures(DiskCounters now) {
        return !now.failed().equals(failed);
    }

    /**
     * Whether a read by QEMU would tell more than the counters. It ends a failed read of a guest that has become idle. After
     * a failed write that some request has followed, it shows whether that was the retry, or a cache hiding a dead disk.
     */
    boolean wantsRead(long nowNanos) {
        boolean isFresh = isFailing() && nowNanos - sinceNanos < LASTING_NANOS;
        return isFresh && !isFull && (missing.equals(Set.of(Proof.ANY_REQUEST)) || likely.containsAll(missing));
    }

    boolean isFailing() {
        return !missing.isEmpty();
    }

    /** Returns the failed requests that are no reason for a restart, because they have passed or the disk was full. */
    Requests settled() {
        // A new agent could not tell that a request has followed the errors, and would restart an idle guest.
        return likely.containsAll(missing) ? failed : settled;
    }

    DiskError error(long nowNanos) {
        if (!isFailing() || nowNanos - sinceNanos < LASTING_NANOS) {
            return DiskError.NONE;
        }
        return isFull ? DiskError.FULL : DiskError.LOST;
    }
}
