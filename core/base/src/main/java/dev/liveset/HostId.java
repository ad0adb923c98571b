package dev.liveset;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A host's UUID, written as 32 hexadecimal characters without dashes.
 *
 * <p>Upper and lower case are kept as configured. Case matters when ids are sorted (byte by byte) or looked up, but not
 * when they are compared with ids in the statefile or in a packet.
 *
 * @param value exactly 32 hexadecimal ASCII characters
 */
@NullMarked
public record HostId(String value) implements Comparable<HostId> {
    /** The length of an id in the statefile and in packets, in bytes. */
    public static final int LENGTH_BYTES = 32;

    public HostId {
        requireHex("host id", value);
    }

    /**
     * Parses a UUID, with or without dashes.
     *
     * @throws LivesetException if the text is not a UUID
     */
    public static HostId parse(String text) {
        return new HostId(withoutDashes(text));
    }

    /** Returns the id of the host with this UUID, in lower case. */
    public static HostId of(UUID uuid) {
        return parse(uuid.toString());
    }

    /** Returns this id as a UUID. */
    public UUID uuid() {
        return new UUID(
                Long.parseUnsignedLong(value.substring(0, 16), 16), Long.parseUnsignedLong(value.substring(16), 16));
    }

    /**
     * Returns whether the two ids are equal ignoring case, which is how ids in the statefile and in packets are
     * compared.
     */
    public boolean sameOnDisk(HostId other) {
        return value.equalsIgnoreCase(other.value);
    }

    /** Returns the 32 ASCII characters of the id in a new array. */
    public byte[] bytes() {
        return value.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public int compareTo(HostId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    static String withoutDashes(String text) {
        return Objects.requireNonNull(text, "text").strip().replace("-", "");
    }

    static void requireHex(String what, String value) {
        boolean hex = value.length() == LENGTH_BYTES;
        for (int i = 0; hex && i < value.length(); i++) {
            hex = Character.digit(value.charAt(i), 16) >= 0 && value.charAt(i) < 128;
        }
        if (!hex) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    String.format(
                            Locale.ROOT,
                            "The %s '%s' is not a UUID; give 32 hexadecimal digits, dashes allowed.",
                            what,
                            value));
        }
    }
}
