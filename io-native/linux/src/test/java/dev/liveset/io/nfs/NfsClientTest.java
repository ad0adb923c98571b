package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NfsClientTest {
    @TempDir
    Path root;

    private FakeMachine machine;

    @BeforeEach
    void boot() throws IOException {
        machine = FakeMachine.named("alpha.example.org", root, root);
    }

    private void assertRefused(String reason) {
        String message = assertThrows(IOException.class, machine::client).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldDeriveTheNameThatLinuxSends() throws IOException {
        machine.write("sys/fs/nfs/net/nfs_client/identifier", "(null)\n");
        machine.write("sys/module/nfs/parameters/nfs4_unique_id", "\n");
        assertEquals(new NfsClient("Linux NFSv4.1 alpha.example.org", "127.0.0.1", 2049), machine.client());

        machine.mount(FakeMachine.OPTIONS.replace("4.1", "4.2") + ",port=20490");
        machine.write("sys/module/nfs/parameters/nfs4_unique_id", "of-the-module\n");
        assertEquals(
                new NfsClient("Linux NFSv4.2 of-the-module/alpha.example.org", "127.0.0.1", 20490), machine.client());

        machine.write("sys/fs/nfs/net/nfs_client/identifier", "own\n");
        assertEquals("Linux NFSv4.2 own/alpha.example.org", machine.client().name());

        machine.write("sys/fs/nfs/net/nfs_client/identifier", "x".repeat(64) + "\n");
        assertEquals(
                "Linux NFSv4.2 " + "x".repeat(63) + "/alpha.example.org",
                machine.client().name());
    }

    @ParameterizedTest
    @CsvSource({
        "vers=4.1, vers=4.0, before 4.1",
        "sec=sys, sec=krb5p, Kerberos",
        "proto=tcp, proto=rdma, RDMA",
        "hard, xprtsec=tls, TLS",
        "local_lock=none, local_lock=flock, local_lock"
    })
    void shouldRefuseOtherMounts(String usual, String other, String reason) throws IOException {
        machine.mount(FakeMachine.OPTIONS.replace(usual, other));
        assertRefused(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "localhost.localdomain", "(none)"})
    void shouldRefuseANameThatManyMachinesHave(String name) throws IOException {
        machine = FakeMachine.named(name, root, root);
        assertRefused("no name of its own");
    }

    @Test
    void shouldRefuseANameThatTheMountMayNotHave() throws IOException {
        machine.write("proc/sys/kernel/hostname", "beta\n");
        assertRefused("not in /etc/hostname");
        machine.write("etc/hostname", "beta\n");
        assertRefused("set after the last boot");
    }

    @Test
    void shouldAcceptOnlyAnotherClientOfItsOwnServerAsAPeer() throws IOException {
        NfsClient own = machine.client();
        NfsClient beta = new NfsClient("Linux NFSv4.1 beta", "127.0.0.1", 2049);
        assertEquals(Optional.of(beta), own.peer(beta.text()));
        assertEquals(Optional.empty(), own.peer(own.text()));
        assertEquals(Optional.empty(), own.peer(new NfsClient(beta.name(), "127.0.0.2", 2049).text()));
        assertEquals(Optional.empty(), own.peer(own.text().replace("v4.1", "v4.2")));
        assertEquals(
                2, own.peer(beta.text().replace("v4.1", "v4.2")).orElseThrow().minorVersion());
        assertEquals(Optional.empty(), own.peer(""));
    }

    @Test
    void shouldRefuseANameThatWasSetInTheSecondOfTheBoot() throws IOException {
        Files.setLastModifiedTime(root.resolve("etc/hostname"), FileTime.from(Instant.ofEpochSecond(1_000)));
        assertRefused("set after the last boot");
    }
}
