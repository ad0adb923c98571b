package dev.liveset;

import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The UUID of a VM. It is stored as two longs to save memory.
 *
 * @param high the most significant 64 bits
 * @param low the least significant 64 bits
 */
@NullMarked
public record VmId(long high, long low) implements Comparable<VmId> {
    /** Returns the VM id for the given UUID. */
    public static VmId of(UUID uuid) {
        return new VmId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /**
     * Parses a UUID in its standard form, with dashes.
     *
     * @throws LivesetException if the text is not a UUID
     */
    public static VmId parse(String text) {
        try {
            return of(UUID.fromString(text));
        } catch (IllegalArgumentException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The VM id '" + text + "' is not a UUID; write it with dashes.",
                    e);
        }
    }

    public UUID uuid() {
        return new UUID(high, low);
    }

    @Override
    public int compareTo(VmId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    // A record's own methods are slow without the optimizing compiler, which the daemon does not use.
    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof VmId id && high == id.high && low == id.low;
    }

    @Override
    public final int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public String toString() {
        return uuid().toString();
    }
}
