package dev.liveset.io.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PathFailoverTest {
    @TempDir
    Path classes;

    private void write(String name, String value) throws IOException {
        Files.createDirectories(classes.resolve(name).getParent());
        Files.writeString(classes.resolve(name), value + "\n");
    }

    private Optional<String> againstBalanced(String device) throws IOException {
        return PathFailover.of(classes, BlockLayer.stack(classes, device))
                .orElseThrow()
                .against(TimingPresets.named("balanced"));
    }

    @Test
    void shouldAddUpTheTimeoutsOfAnIscsiPathBelowALogicalVolume() throws IOException {
        write("block/dm-1/slaves/dm-0", "");
        write("block/dm-0/slaves/sdb", "");
        write("block/dm-0/dm/uuid", "mpath-3600");
        write("host2/session7/block/sdb/device/timeout", "30");
        Files.createSymbolicLink(classes.resolve("block/sdb"), classes.resolve("host2/session7/block/sdb"));
        write("iscsi_session/session7/recovery_tmo", "15");
        write("iscsi_connection/connection7:0/recv_tmo", "5");
        write("iscsi_connection/connection7:0/ping_tmo", "5");
        assertEquals(Optional.of("path failover takes up to 25 s, but 21 s are tolerated"), againstBalanced("dm-1"));
        assertTrue(PathFailover.of(classes, BlockLayer.stack(classes, "sdb"))
                .orElseThrow()
                .description()
                .contains("only one path"));

        write("iscsi_connection/connection7:0/recv_tmo", "1");
        write("iscsi_connection/connection7:0/ping_tmo", "2");
        assertEquals(Optional.empty(), againstBalanced("dm-1"));

        write("iscsi_connection/connection7:0/recv_tmo", "0");
        assertEquals(
                45,
                PathFailover.of(classes, BlockLayer.stack(classes, "dm-1"))
                        .orElseThrow()
                        .seconds());
        assertEquals(Optional.empty(), PathFailover.of(classes, BlockLayer.stack(classes, "vda")));
    }

    @Test
    void hasNoObjectionToANewFileOnALocalDisk() throws IOException {
        assertEquals(Optional.empty(), HostStorage.ofThisMachine().pathFailover(classes.resolve("new/statefile")));
    }
}
