package dev.liveset.member.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the replies of many clients cost the host. Its clock stands still, so no test depends on the machine's speed. */
@Timeout(60)
class SocketServerTest {
    private final AtomicLong clock = new AtomicLong();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    private void serve(UnaryOperator<String> host) throws IOException {
        opened.add(new SocketServer(directory.resolve(SocketServer.NAME), host, clock::get));
    }

    private InputStream send(String text) throws IOException {
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(SocketServer.NAME)));
        opened.add(client);
        client.write(StandardCharsets.UTF_8.encode(text));
        return Channels.newInputStream(client);
    }

    /** Asks for a view, and reads only its first byte. */
    private InputStream beginView() throws IOException {
        InputStream reply = send("view\n");
        assertEquals('0', reply.read());
        return reply;
    }

    private static long rest(InputStream reply) throws IOException {
        return reply.transferTo(OutputStream.nullOutputStream());
    }

    private String ask(String request) throws IOException {
        return SocketClient.ask(directory, request, Duration.ofMinutes(1));
    }

    @Test
    void shouldSendOneViewWholeToMoreClientsThanItHasConnections() throws IOException {
        String view = "0".repeat(1_000_000);
        serve(request -> view);
        List<InputStream> replies = new ArrayList<>();
        for (int client = 0; client < 300; client++) {
            replies.add(client < 256 ? beginView() : send("view\n"));
        }

        for (int client = 0; client < 300; client++) {
            assertEquals(view.length() + (client < 256 ? 0 : 1), rest(replies.get(client)));
        }
    }

    @Test
    void shouldGiveTheConnectionOfAStalledClientToANewOne() throws IOException {
        String view = "0".repeat(1_000_000);
        serve(request -> request.equals("view") ? view : "small");
        for (int client = 0; client < 256; client++) {
            beginView();
        }
        InputStream waiting = send("other\n");

        clock.addAndGet(Duration.ofSeconds(3).toNanos());

        assertEquals("small\n".length(), rest(waiting));
    }

    @Test
    void shouldRefuseAViewWithoutRoomAndCutOffOnlyAClientThatHasStalled() throws IOException {
        int length = 10 << 20;
        serve(request -> request.equals("view") ? "0".repeat(length) : "small");
        InputStream first = beginView();
        InputStream second = beginView();

        assertEquals(
                Reason.BUSY,
                assertThrows(LivesetException.class, () -> Replies.parse(ask("view")))
                        .reason());
        assertEquals("small\n", ask("other"));
        assertEquals(length, rest(second));

        InputStream third = beginView();
        while (ask("view").startsWith("1")) { // The first parts still fit into the socket's buffer.
            clock.addAndGet(Duration.ofSeconds(3).toNanos());
        }
        assertTrue(Math.min(rest(first), rest(third)) < length);
    }

    @Test
    void shouldRefuseARequestThatIsTooLongAfterTheClientHasSentAllOfIt() throws IOException {
        serve(request -> Integer.toString(request.length()));
        String list = "call\tvm import-list\t";

        for (String request : List.of(
                "call\t" + "x".repeat(SocketServer.MAX_REQUEST_BYTES),
                "call\t" + "x".repeat(1 << 20),
                list + "x".repeat(33 << 20))) {
            LivesetException refusal = assertThrows(LivesetException.class, () -> Replies.parse(ask(request)));
            assertTrue(!refusal.isOutcomeUnknown() && refusal.getMessage().startsWith("The request is too long."));
        }
        assertTrue(ask("vm\tadd\t" + "x".repeat(1 << 20)).startsWith("2\nThe request is too long."));
        assertEquals((list.length() + (1 << 20)) + "\n", ask(list + "x".repeat(1 << 20)));
    }

    @Test
    void shouldSendAReplyOfAnyLengthWhole() throws IOException {
        UnaryOperator<String> host = request -> "a".repeat(Integer.parseInt(request)) + "\uD83D\uDE00";
        serve(host);

        for (int length = (1 << 16) - 3; length <= 1 << 16; length++) {
            assertEquals(host.apply(Integer.toString(length)) + "\n", ask(Integer.toString(length)));
        }
    }
}
