package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.DiskId;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Detects whether any host is writing to a statefile, for tools that must not change the statefile of a running pool.
 * This class watches the raw bytes of the blocks to which hosts write their heartbeats. It therefore needs no key and
 * detects hosts of any pool, including hosts that run XenServer's HA daemon. It cannot detect a host that is running
 * without access to this disk.
 */
public final class StatefileWriters {
    /** Covers several write intervals of any common timings, for hosts whose sections give no watchdog timeout. */
    private static final long MIN_MILLIS = 10_000;

    /** Sections are read without checking their signatures, so the timeout in one could be any number. */
    private static final long MAX_STATED_MILLIS = 3_600_000;

    private static final long POLL_MILLIS = 200;
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;

    /** Waits between two reads. */
    interface Pause {
        void sleep(long millis) throws InterruptedException;
    }

    private StatefileWriters() {}

    /**
     * Watches the disk for {@link #watchTime} and returns if no host writes to it. Returns at once if no host has ever
     * written to it. The disk is not changed.
     *
     * @param atLeast the statefile timeout of the pool that is expected on the disk, or zero if that is unknown
     * @throws LivesetException as soon as a host writes to the disk
     */
    public static void requireNone(StatefileVdi vdi, Duration atLeast) throws IOException {
        requireNone(vdi, atLeast, TimeUnit.MILLISECONDS::sleep);
    }

    static void requireNone(StatefileVdi vdi, Duration atLeast, Pause pause) throws IOException {
        Sections first = Sections.read(vdi);
        for (long left = first.watchMillis(atLeast); left > 0; left -= POLL_MILLIS) {
            try {
                pause.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while checking whether hosts write to the statefile");
            }
            long writers = Sections.read(vdi).writtenSince(first);
            if (writers != HostSet.EMPTY) {
                throw new LivesetException(
                        Code.INVALID_CONFIG,
                        "The statefile is in use: host number " + (HostSet.lowest(writers) + 1)
                                + " of a running pool is writing to it. Nothing was changed. Check that this is the"
                                + " disk you mean, and stop all hosts of that pool first.");
            }
        }
    }

    /**
     * Returns how long {@link #requireNone} watches the disk: the longest of {@code atLeast}, 10 s and the watchdog
     * timeouts recorded in the statefile. Returns zero if no host has ever written to the disk.
     */
    public static Duration watchTime(StatefileVdi vdi, Duration atLeast) throws IOException {
        return Duration.ofMillis(Sections.read(vdi).watchMillis(atLeast));
    }

    /** The host sections as seen in one read. */
    private static final class Sections {
        private final int[] fingerprints = new int[HostSet.MAX_HOSTS];
        private long written;
        private long unreadable;
        private long watchdogMillis;

        static Sections read(StatefileVdi vdi) throws IOException {
            Sections found = new Sections();
            int hosts = (int) Math.min(HostSet.MAX_HOSTS, vdi.sizeBytes() / SECTION - 1);
            if (hosts <= 0) {
                return found;
            }
            try (CheckedMemory memory = CheckedMemory.allocate(hosts * SECTION)) {
                try {
                    vdi.read(HostSectionLayout.offset(0), memory.buffer(0, hosts * SECTION));
                } catch (IOException e) {
                    found.unreadable = readOneByOne(vdi, hosts, memory, e);
                }
                for (int host = 0; host < hosts; host++) {
                    if (!HostSet.contains(found.unreadable, host)) {
                        found.add(host, memory, host * SECTION);
                    }
                }
            }
            return found;
        }

        /**
         * Returns the hosts whose sections are unreadable. A bad block must not prevent the format that would repair
         * it.
         */
        private static long readOneByOne(StatefileVdi vdi, int hosts, CheckedMemory memory, IOException whole)
                throws IOException {
            vdi.read(0, memory.buffer(0, SECTION)); // Fail now if the disk is gone, not after 64 timeouts.
            long unreadable = HostSet.EMPTY;
            for (int host = 0; host < hosts; host++) {
                try {
                    vdi.read(HostSectionLayout.offset(host), memory.buffer(host * SECTION, SECTION));
                } catch (IOException e) {
                    unreadable = HostSet.with(unreadable, host);
                }
            }
            if (unreadable == HostSet.firstHosts(hosts)) {
                throw whole;
            }
            return unreadable;
        }

        private void add(int host, CheckedMemory memory, int at) {
            if (memory.getInt(at, HostSectionLayout.SIGNATURE) != HostSectionLayout.SIGNATURE_VALUE
                    || DiskId.isZero(memory, at + HostSectionLayout.HOST_ID)) {
                return;
            }
            written = HostSet.with(written, host);
            // Without the section's own CRC: with it, all undamaged sections would have the same fingerprint.
            fingerprints[host] = memory.crcOf(at, HostSectionLayout.TRAILER + TrailerLayout.CRC)
                    .crc();
            int stated = memory.getInt(at, HostSectionLayout.TRAILER + TrailerLayout.WATCHDOG_TIMEOUT);
            if (stated <= MAX_STATED_MILLIS) {
                watchdogMillis = Math.max(watchdogMillis, stated);
            }
        }

        long watchMillis(Duration atLeast) {
            return (written | unreadable) == HostSet.EMPTY
                    ? 0
                    : Math.max(Math.max(MIN_MILLIS, atLeast.toMillis()), watchdogMillis);
        }

        long writtenSince(Sections before) {
            long changed = written & ~before.written;
            for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
                if (HostSet.contains(written, host) && fingerprints[host] != before.fingerprints[host]) {
                    changed = HostSet.with(changed, host);
                }
            }
            return changed;
        }
    }
}
