package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockedMountsTest {
    @TempDir
    Path root;

    private static String mount(int device, String name, String usual, String other) {
        return "2 1 0:" + device + " / /" + name + " rw - nfs4 nas:/" + name + " "
                + FakeMachine.OPTIONS.replace(usual, other) + "\n";
    }

    private Set<String> found(Set<NfsClient> covered) {
        return LockedMounts.find(root, NfsClient.mounts(root), covered).values().stream()
                .map(Path::toString)
                .collect(Collectors.toSet());
    }

    @Test
    void shouldFindOneMountForEachServerAndVersionWithLocks() throws IOException {
        FakeMachine machine = FakeMachine.named("alpha", root, root);
        NfsClient ofThePool = machine.client();
        machine.write(
                "proc/self/mountinfo",
                mount(40, "idle", "", "")
                        + mount(41, "pool", "", "")
                        + mount(42, "same-client", "", "")
                        + mount(43, "other-version", "4.1", "4.2")
                        + mount(300, "other-server", "127.0.0.1", "127.0.0.2")
                        + mount(45, "only-a-witness", "127.0.0.1", "127.0.0.3")
                        + mount(46, "read-only", "rw,vers=4.1", "ro,vers=4.3")
                        + mount(47, "too-old", "4.1", "4.0"));
        machine.write("proc/locks", """
                1: OFDLCK ADVISORY  READ -1 00:29:12 100 101
                2: POSIX  ADVISORY  WRITE 812 00:2a:13 0 EOF
                3: OFDLCK ADVISORY  READ -1 00:2b:12 201 201
                4: OFDLCK ADVISORY  READ -1 00:12c:12 201 201
                5: FLOCK  ADVISORY  WRITE 813 00:2d:14 0 EOF
                6: OFDLCK ADVISORY  READ -1 00:2e:12 201 201
                7: OFDLCK ADVISORY  READ -1 00:2f:12 201 201
                """);
        assertEquals(Set.of("/pool", "/other-version", "/other-server"), found(Set.of()));
        assertEquals(Set.of("/other-version", "/other-server"), found(Set.of(ofThePool)));
    }
}
