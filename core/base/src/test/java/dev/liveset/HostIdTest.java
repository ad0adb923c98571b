package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HostIdTest {
    private static final String TEXT = "FF1C8A52-6A3E-4C53-9A9B-0D0F3C9A1B77";

    @Test
    void shouldConvertToAndFromAUuidWhateverItsCaseAndSign() {
        assertEquals(UUID.fromString(TEXT), HostId.parse(TEXT).uuid());
        assertEquals(
                "ff1c8a526a3e4c539a9b0d0f3c9a1b77",
                HostId.of(UUID.fromString(TEXT)).value());
    }

    @Test
    void shouldKeepTheCaseOfIdsAndGenerationsInTheirBytes() {
        byte[] expected = "FF1C8A526A3E4C539A9B0D0F3C9A1B77".getBytes(StandardCharsets.US_ASCII);
        assertArrayEquals(expected, HostId.parse(TEXT).bytes());
        assertArrayEquals(expected, Generation.parse(TEXT).bytes());
    }
}
