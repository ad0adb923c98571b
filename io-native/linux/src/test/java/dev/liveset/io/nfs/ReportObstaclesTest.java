package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(60)
class ReportObstaclesTest {
    @TempDir
    Path root;

    private ScriptedServer server;
    private FakeMachine machine;
    private Map<String, String> environment = Map.of();

    @BeforeEach
    void mount() throws IOException {
        server = new ScriptedServer();
        machine = FakeMachine.named("alpha", root, Files.createDirectory(root.resolve("images")));
        machine.mount(FakeMachine.OPTIONS + ",port=" + server.port());
    }

    @AfterEach
    void stopServer() throws IOException {
        server.close();
    }

    private String reasons() throws IOException {
        List<Path> places = List.of(root.resolve("domains"), machine.shared().resolve("pool"));
        return String.join(
                "; ",
                new ReportObstacles(root, environment)
                        .ofShares(NfsClient.mounts(root), places, Map.of("a", "alpha", "b", "beta"))
                        .values());
    }

    private void assertReason(String part) throws IOException {
        String reasons = reasons();
        assertTrue(reasons.contains(part), reasons);
    }

    @Test
    void shouldTryTheServerUnderANewNameAndEndThatClient() throws IOException {
        assertEquals("", reasons());
        assertEquals(List.of(42, 43, 44, 57), server.calls);
        assertEquals("", reasons());
        assertTrue(server.names.get(0).startsWith("Linux NFSv4.1 liveset-trial-"), server.names::toString);
        assertNotEquals(server.names.get(0), server.names.get(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {42, 43})
    void shouldForeseeARefusal(int refused) throws IOException {
        server.refuse(operation -> operation == refused);
        assertReason("port " + server.port() + ": the server has refused with the NFS error 10017");
    }

    @Test
    void shouldOverlookOneRefusalAndAFailureToEndTheClient() throws IOException {
        server.refuse(operation -> server.calls.size() == 1 || operation == 44);
        assertEquals("", reasons());
    }

    @Test
    void shouldForeseeASilentServer() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            machine.mount(FakeMachine.OPTIONS + ",port=" + silent.getLocalPort());
            assertReason("timed out");
        }
    }

    @Test
    void shouldNotCallAServerThatNoReportWouldReach() throws IOException {
        machine.mount(FakeMachine.OPTIONS.replace("sec=sys", "sec=krb5") + ",port=" + server.port());
        assertEquals("", reasons());
        assertEquals(List.of(), server.calls);
    }

    @Test
    void shouldMissTheProgramThatLocks() throws IOException {
        environment = Map.of("PATH", root.toString());
        assertReason("lacks the program flock");
    }

    @Test
    void shouldFindAnotherAddressUntilItsHostHasBootedWithTheSame() throws IOException {
        String same = "127.0.0.1 " + server.port() + " Linux NFSv4.1 beta";
        Path current = machine.write("domains/.clients/b.1", same);
        machine.write("images/.liveset-clients/removed.1-7f", "127.0.0.2 2049 Linux NFSv4.1 removed");
        machine.write("images/.liveset-clients/b.1-7f", same);
        assertEquals("", reasons());

        machine.write("images/.liveset-clients/b.1-7f", "127.0.0.2 2049 Linux NFSv4.1 beta");
        assertReason("beta mounts the server of " + machine.shared() + " at 127.0.0.2 port 2049");

        Files.move(current, current.resolveSibling("b.2"));
        assertEquals("", reasons());
    }

    @Test
    void shouldFindAnotherAddressBesideAStatefileOnTheSameServer() throws IOException {
        machine.write("images/pool/.liveset-clients/b.1", "127.0.0.2 2049 Linux NFSv4.1 beta");
        assertReason("at 127.0.0.2 port 2049");
    }
}
