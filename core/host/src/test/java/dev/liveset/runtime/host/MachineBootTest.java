package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.runtime.state.MachineBoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class MachineBootTest {
    private static final String CARD = "52:54:00:a1:7c:3e";

    @Test
    void shouldKeepTheNumbersThatFormerReleasesGaveToRealIds() {
        String uuid = "8d1f0c52-6a3b-4e97-b2c4-51e7a90d3f68";
        assertEquals(uuid.hashCode() | 1, MachineBoot.number(uuid, CARD));
        assertEquals(CARD.hashCode() | 1, MachineBoot.number("", CARD));
        assertEquals(CARD.hashCode() | 1, MachineBoot.number("ffffffff-ffff-ffff-ffff-ffffffffffff", CARD));
    }

    @Test
    void shouldGiveNoNumberForAPlaceholder() {
        for (String uuid : List.of(
                "03000200-0400-0500-0006-000700080009",
                "00020003-0004-0005-0006-000700080009",
                "12345678-1234-5678-90AB-CDDEEFAABBCC",
                "11111111-1111-1111-1111-111111111111",
                "00000000-0000-0000-0000-000000000001",
                "4c4c4544-0000-2010-8020-80c04f202020",
                "Not Settable")) {
            assertEquals(0, MachineBoot.number(uuid, CARD), uuid);
        }
        assertEquals(0, MachineBoot.number("", "00:00:00:00:00:00"));
        assertEquals(0, MachineBoot.number("", ""));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKnowAHostWithItsOwnBootIdByItsStateDirectoryOnly(@TempDir Path root) throws IOException {
        Path one = Files.createDirectory(root.resolve("one"));
        Path copy = Files.createDirectory(root.resolve("copy"));
        assertEquals(0, host(one).number());
        assertEquals(host(one).installation(), host(one).installation());
        assertNotEquals(host(one).installation(), host(copy).installation());
    }

    private static RealMachine host(Path stateDirectory) {
        return new RealMachine(new HostBuilder()
                .stateDirectory(stateDirectory)
                .bootId(UUID.randomUUID())
                .spec());
    }
}
