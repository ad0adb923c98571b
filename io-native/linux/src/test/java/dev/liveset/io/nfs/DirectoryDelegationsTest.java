package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryDelegationsTest {
    @Test
    void shouldTurnThemOffOnlyOnAKernelThatHasThem(@TempDir Path root) throws IOException {
        List<String> warnings = new ArrayList<>();
        Path parameter = Files.createDirectories(root.resolve("sys/module/nfsv4/parameters"))
                .resolve("directory_delegations");
        DirectoryDelegations delegations = new DirectoryDelegations(root, warnings::add);
        delegations.turnOff();
        assertFalse(Files.exists(parameter));

        Files.writeString(parameter, "Y\n");
        delegations.turnOff();
        assertEquals("N", Files.readString(parameter));
        assertEquals(List.of(), warnings);
    }
}
