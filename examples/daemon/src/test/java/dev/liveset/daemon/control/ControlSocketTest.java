package dev.liveset.daemon.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.member.control.SocketServer;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class ControlSocketTest {
    @TempDir
    Path directory;

    private static Reply echo(List<String> words) {
        return new Reply(words.size(), String.join("|", words) + "\nsecond line");
    }

    @Test
    void shouldAnswerItsOwnerAndNobodyElse() throws Exception {
        try (ControlSocket socket = ControlSocket.open(directory.resolve("state"), ControlSocketTest::echo)) {
            Path file = directory.resolve("state").resolve(ControlSocket.NAME);
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            assertEquals(
                    new Reply(3, "vm|start|Büro 1\nsecond line"),
                    ControlClient.ask(directory.resolve("state"), List.of("vm", "start", "Büro 1")));
        }
        LivesetException gone =
                assertThrows(LivesetException.class, () -> ControlClient.ask(directory.resolve("state"), List.of("x")));
        assertTrue(gone.getMessage().contains("Liveset is not running"), gone::getMessage);
    }

    @RepeatedTest(50)
    void shouldTakeOverWhatAFormerProcessLeftButNotWhatAnotherOneUses() throws Exception {
        ControlSocket first = ControlSocket.open(directory, ControlSocketTest::echo);
        LivesetException refused =
                assertThrows(LivesetException.class, () -> ControlSocket.open(directory, ControlSocketTest::echo));
        assertTrue(refused.getMessage().contains("Another host runs"), refused::getMessage);
        Path left = directory.resolve(ControlSocket.NAME);
        Path kept = Files.createLink(directory.resolve("kept"), left);
        first.close();
        Files.move(kept, left);
        try (ControlSocket next = ControlSocket.open(directory, ControlSocketTest::echo)) {
            assertEquals(1, ControlClient.ask(directory, List.of("status")).code());
        }
    }

    @Test
    void shouldAnswerOneWhileAnotherWaits() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch free = new CountDownLatch(1);
        try (ControlSocket socket = ControlSocket.open(directory, words -> {
            if (words.get(0).equals("wait")) {
                asked.countDown();
                await(free);
            }
            return Reply.done("done");
        })) {
            Thread waiting = new Thread(() -> ControlClient.ask(directory, List.of("wait")));
            waiting.start();
            await(asked);
            assertEquals("done", ControlClient.ask(directory, List.of("status")).text());
            free.countDown();
            waiting.join();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldRefuseARequestWithoutAnEndAndAPathThatIsTooLong() throws Exception {
        try (ControlSocket socket = ControlSocket.open(directory, ControlSocketTest::echo);
                SocketChannel client =
                        SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(ControlSocket.NAME)))) {
            client.write(ByteBuffer.wrap(new byte[SocketServer.MAX_REQUEST_BYTES]));
            ByteBuffer reply = ByteBuffer.allocate(100);
            client.read(reply);
            assertTrue(new String(reply.array(), StandardCharsets.UTF_8).startsWith("2\nThe request is too long."));
        }
        Path deep = directory.resolve("x".repeat(100));
        LivesetException refused =
                assertThrows(LivesetException.class, () -> ControlSocket.open(deep, ControlSocketTest::echo));
        assertTrue(refused.getMessage().contains("short path"), refused::getMessage);
    }

    @Test
    void shouldNotSendANameThatWouldBeSeveralWords() throws IOException {
        assertThrows(LivesetException.class, () -> ControlClient.ask(directory, List.of("vm\tstop")));
    }
}
