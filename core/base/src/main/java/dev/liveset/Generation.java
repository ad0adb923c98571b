package dev.liveset;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * A UUID that is written to a pool's statefile when it is formatted, and that distinguishes it from earlier statefiles.
 * Use a new generation each time you format the statefile. A host rejects heartbeats and statefiles of any other
 * generation.
 *
 * @param value exactly 32 hexadecimal ASCII characters, in upper or lower case as configured
 */
@NullMarked
public record Generation(String value) {
    public Generation {
        HostId.requireHex("generation", value);
    }

    /**
     * Parses a UUID, with or without dashes.
     *
     * @throws LivesetException if the text is not a UUID
     */
    public static Generation parse(String text) {
        return new Generation(HostId.withoutDashes(text));
    }

    /** Returns the 32 ASCII characters of this UUID in a new array. */
    public byte[] bytes() {
        return value.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public String toString() {
        return value;
    }
}
