package dev.liveset.sim.parts;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * A host's link to the shared disk, which can hang, fail or be slow. Hung I/O continues when the hang ends. Faults are
 * counted, so that overlapping ones end independently.
 */
public final class StorageLink {
    private final List<Runnable> parked = new ArrayList<>();
    private final SimMount mount = new SimMount();
    private final List<Runnable> goodbyes = new ArrayList<>();
    private int goodbyeDelays;
    private int regionFailures;
    private long readStallNanos;
    private boolean wasTruncated;
    private long writeStallNanos;
    /** How many times longer a request takes on slow storage. */
    public static final int SLOWDOWN = 40;

    private int hangs;
    private int failures;
    private int slow;
    private int tears;
    private int delays;
    private int loses;
    private int stale;
    private int late;
    private boolean slowest;
    private boolean isSerial;
    private long latencyNanos;
    private long meanLatencyNanos;
    private byte[] staleImage;
    private final TreeSet<Long> ends = new TreeSet<>();
    /** The blocks that are unreadable through this link, with one entry per active fault. */
    private final List<Long> blind = new ArrayList<>();

    private OptionalLong lastManifestFailureNanos = OptionalLong.empty();

    public void onManifestFailed(long nowNanos) {
        lastManifestFailureNanos = OptionalLong.of(nowNanos);
    }

    /** Returns when the last failed write of the host's manifest has returned. */
    public OptionalLong lastManifestFailureNanos() {
        return lastManifestFailureNanos;
    }

    /** Makes the host's disks take one call at a time, as an embedder's do unless they opt in to more. */
    public void beSerial() {
        isSerial = true;
    }

    public boolean isSerial() {
        return isSerial;
    }

    public SimMount mount() {
        return mount;
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault in which only the sections can be written. */
    public void failRegions(int change) {
        regionFailures += change;
    }

    boolean failsRegions() {
        return regionFailures > 0;
    }

    /** Starts ({@code +1}) a fault in which the write of one goodbye fails, or ends it ({@code -1}), so that the oldest lands. */
    public void delayGoodbye(int change) {
        goodbyeDelays += change;
        if (change < 0 && !goodbyes.isEmpty()) {
            goodbyes.remove(0).run();
        }
    }

    public boolean delaysGoodbye() {
        return goodbyeDelays > goodbyes.size();
    }

    public void holdGoodbye(Runnable landing) {
        goodbyes.add(landing);
    }

    /** Returns the least time that is added to each I/O. */
    public long leastLatencyNanos() {
        return latencyNanos;
    }

    public boolean hangs() {
        return hangs > 0;
    }

    public boolean fails() {
        return failures > 0;
    }

    public boolean slow() {
        return slow > 0;
    }

    public boolean works() {
        return hangs == 0
                && failures == 0
                && tears == 0
                && delays == 0
                && loses == 0
                && stale == 0
                && ends.isEmpty()
                && mount.isHealthy();
    }

    /** Whether writes land only partly and return errors. */
    public boolean tears() {
        return tears > 0;
    }

    /** Whether writes return errors and land later. */
    public boolean delays() {
        return delays > 0;
    }

    /** Whether writes succeed but never land. */
    public boolean loses() {
        return loses > 0;
    }

    /** Returns the old image that reads see instead of the disk, or null. */
    public byte[] staleImage() {
        return staleImage;
    }

    public void hang(int change) {
        hangs = Math.max(0, hangs + change);
        release();
    }

    public void fail(int change) {
        failures = Math.max(0, failures + change);
    }

    public void slow(int change) {
        slow = Math.max(0, slow + change);
    }

    /** Adds to the time that each I/O takes. */
    public void addLatency(long nanos) {
        latencyNanos += nanos;
    }

    /** Adds to the mean of a further, exponentially distributed time that each I/O takes. */
    public void addRandomLatency(long meanNanos) {
        meanLatencyNanos += meanNanos;
    }

    public boolean hasLatency() {
        return latencyNanos > 0 || meanLatencyNanos > 0;
    }

    /** Returns the added time for this many I/Os in a row. Draws nothing unless the latency is random. */
    public long latencyNanos(int count, SimRandom random) {
        long nanos = 0;
        for (int io = 0; io < count; io++) {
            nanos += latencyNanos + (meanLatencyNanos == 0 ? 0 : random.exponential(meanLatencyNanos));
        }
        return nanos;
    }

    /** Returns the device's size as seen through this link while it is truncated, otherwise {@link Long#MAX_VALUE}. */
    long endBytes() {
        return ends.isEmpty() ? Long.MAX_VALUE : ends.first();
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a truncation of the device to this size. */
    public void truncate(long sizeBytes, int change) {
        wasTruncated = true;
        if (change > 0) {
            ends.add(sizeBytes);
        } else {
            ends.remove(sizeBytes);
        }
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault in which the block is unreadable through this link. */
    public void blind(long offset, int change) {
        if (change > 0) {
            blind.add(offset);
        } else {
            blind.remove(offset);
        }
    }

    /** Returns whether this link can read the whole range. */
    boolean gives(long offset, int length) {
        return blind.isEmpty() || blind.stream().noneMatch(block -> SimDisk.touches(block, offset, length));
    }

    /** Makes all further I/O take the maximum time. */
    public void beSlowest() {
        slowest = true;
    }

    public boolean slowest() {
        return slowest;
    }

    public void tear(int change) {
        tears = Math.max(0, tears + change);
    }

    public void delay(int change) {
        delays = Math.max(0, delays + change);
    }

    /** Counts an abandoned write that will land later ({@code +1}) or has now landed ({@code -1}). */
    public void late(int change) {
        late += change;
    }

    /** Returns whether an abandoned write has yet to land. */
    public boolean owesWrite() {
        return late > 0;
    }

    public void lose(int change) {
        loses = Math.max(0, loses + change);
    }

    /** Starts or ends stale reads, which return the disk's content from the start of the fault. */
    public void stale(SimDisk disk, int change) {
        stale = Math.max(0, stale + change);
        if (stale == 0) {
            staleImage = null;
        } else if (staleImage == null) {
            staleImage = disk.image();
        }
    }

    /** Delays the next read or write by this duration. */
    public void stallNext(boolean write, long nanos) {
        if (write) {
            writeStallNanos = nanos;
        } else {
            readStallNanos = nanos;
        }
    }

    /** Returns and clears the extra delay for the read or write that starts now. */
    public long takeStall(boolean write) {
        long stall = write ? writeStallNanos : readStallNanos;
        stallNext(write, 0);
        return stall;
    }

    /** Parks an operation until {@link #release} retries it. */
    public void park(Runnable rest) {
        parked.add(rest);
    }

    /** Retries all parked operations, unless the link still hangs. */
    public void release() {
        if (hangs > 0 || parked.isEmpty()) {
            return;
        }
        List<Runnable> waiting = new ArrayList<>(parked);
        parked.clear();
        for (Runnable rest : waiting) {
            rest.run();
        }
    }

    /** Returns whether the end of the disk has ever been unreadable. */
    public boolean wasTruncated() {
        return wasTruncated;
    }
}
