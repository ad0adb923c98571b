package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.internal.Edition;
import dev.liveset.recovery.table.RegionKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirroredVdiTest {
    private static final PoolKeys KEYS = PoolKeys.none();
    private static final int MAX_VMS = 8;

    private final PoolConfig pool = pool(3).withEdition(new Edition(1, 0, 0, null));

    @Test
    void shouldCopyTheBlankRegionsOfAnAddedHostAsNewlyCreatedOnes() throws IOException {
        ImageVdi restored = formatted(pool(2));
        ImageVdi mirror = formatted(pool);
        MirroredVdi both = new MirroredVdi(pool, KEYS, restored, mirror);

        both.copy(HostSet.of(2), () -> true); // The second call reads the copy back.
        assertTrue(both.copy(HostSet.of(2), () -> true));

        try (PoolCodec codec = new PoolCodec(pool, 0, KEYS);
                RegionStore regions = new RegionStore(codec, mirror)) {
            for (RegionKind kind : RegionKind.values()) {
                assertEquals(RegionContent.initial(2, kind), regions.read(2, kind));
            }
        }
    }

    private ImageVdi formatted(PoolConfig with) throws IOException {
        ImageVdi disk = new ImageVdi(new byte[Math.toIntExact(StatefileFormat.sizeBytes(pool, MAX_VMS))]);
        StatefileFormat.format(disk, with, MAX_VMS, KEYS);
        return disk;
    }

    private static PoolConfig pool(int hosts) {
        return new PoolConfig(
                "P",
                new Generation("5eed0000000000000000000000000001"),
                IntStream.rangeClosed(1, hosts)
                        .mapToObj(number -> new HostConfig(
                                new HostId(String.format(Locale.ROOT, "%032x", number)),
                                "h" + number,
                                List.of(new InetSocketAddress("10.0.0." + number, 21694))))
                        .toList(),
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT);
    }
}
