package dev.liveset.statefile.sections;

import dev.liveset.HostId;

/**
 * How one incarnation of a host ended; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>, <i>Host fate</i>.
 *
 * @param host the {@link #key} of the host. An index would not do, because another host may get the same place later.
 * @param first the lowest incarnation whose VMs cannot outlive the boot in which {@code last} ran
 * @param last the incarnation that this record is about
 * @param handled whether the application's scheduler has restarted the VMs
 */
public record BootRecord(long host, long first, long last, End end, boolean handled) {
    /**
     * What is known about the end. If two hosts disagree, the later constant applies. The statefile stores the ordinal.
     */
    public enum End {
        /** Nothing guarantees that the machine was reset. */
        UNARMED,
        /** The watchdog was armed to the end, but it is not yet proven to have fired. */
        ARMED,
        LEFT,
        LEFT_AND_REBOOTED,
        CONFIRMED,
        REBOOTED,
        WATCHDOG,
        POWERED_OFF;

        /** Returns whether the host was lost, and is proven to have stopped. */
        public boolean isFenced() {
            return compareTo(CONFIRMED) >= 0;
        }

        /** Returns whether the incarnation left cleanly. */
        public boolean hasLeft() {
            return this == LEFT || this == LEFT_AND_REBOOTED;
        }

        /** Returns whether the machine's boot is proven to be over. */
        public boolean isFinal() {
            return compareTo(LEFT_AND_REBOOTED) >= 0;
        }
    }

    /** Returns a hash of the id. Its lowest byte is 0, which leaves room for the other fields on the statefile. */
    public static long key(HostId id) {
        String digits = id.value();
        return key(Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16));
    }

    /** Like {@link #key(HostId)}, for the two halves of any UUID. */
    public static long key(long high, long low) {
        return mix(mix(high) + low) & ~0xFFL;
    }

    /** Spreads the bits of a number. Different numbers give different results. */
    public static long mix(long number) {
        long mixed = (number ^ number >>> 32) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 32;
    }

    /** Returns whether the incarnation is from {@link #first} to {@link #last}. */
    public boolean covers(long incarnation) {
        return first <= incarnation && incarnation <= last;
    }

    /** Returns a copy with a different end. */
    public BootRecord with(End other) {
        return new BootRecord(host, first, last, other, handled);
    }
}
