package dev.liveset.daemon.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the page's server answers to whom. */
class PageServerTest {
    @TempDir
    Path directory;

    private final FakePool pool = new FakePool(3, 2);
    private PageServer server;
    private String token;

    @BeforeEach
    void start() throws IOException {
        server = PageServer.start(0, pool, directory.resolve("token"));
        token = Files.readString(directory.resolve("token")).strip();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** A whole answer to a request that is written by hand, for a browser does not let one write every header. */
    private String ask(String method, String path, String host, String headers, String body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            String request = method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n" + headers
                    + "Content-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String get(String path) throws IOException {
        return ask("GET", path, "localhost:" + server.port(), "", "");
    }

    private String order(String headers, String body) throws IOException {
        return ask("POST", "/order", "localhost:" + server.port(), headers, body);
    }

    private static void answers(int code, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + code + " "), answer);
    }

    @Test
    void shouldServeThePageWithoutAnythingFromElsewhere() throws IOException {
        String page = get("/");
        answers(200, page);
        assertTrue(page.contains("default-src 'none'") && page.contains("frame-ancestors 'none'"), page);
        answers(200, get("/pool.css"));
        answers(200, get("/pool.js"));
        answers(200, get("/metrics"));
        answers(404, get("/nothing"));
    }

    @Test
    void shouldLeaveOutTheVmsThatTheReaderKnows() throws IOException {
        String picture = get("/picture");
        assertTrue(picture.contains("\"vm2\""), picture);
        String version = picture.replaceFirst("(?s).*\"table\":\"([^\"]+)\".*", "$1");
        assertFalse(get("/picture?vms=" + version).contains("\"vm2\""));
        pool.live(0b001);
        assertTrue(get("/picture?vms=" + version).contains("\"vm2\""), "its host has failed since");
    }

    @Test
    void shouldAnswerOnlyToItsOwnName() throws IOException {
        answers(200, ask("GET", "/picture", "127.0.0.1:" + server.port(), "", ""));
        answers(200, ask("GET", "/picture", "[::1]:9000", "", "")); // through a tunnel with another port
        String stranger = ask("GET", "/picture", "pool.example.org:" + server.port(), "", "");
        answers(403, stranger);
        assertFalse(stranger.contains("vm1"), stranger);
    }

    @Test
    void shouldRefusePagesOfOtherSites() throws IOException {
        String host = "localhost:" + server.port();
        answers(403, ask("GET", "/picture", host, "Sec-Fetch-Site: cross-site\r\n", ""));
        answers(403, ask("GET", "/metrics", host, "Origin: http://example.org\r\n", ""));
        answers(200, ask("GET", "/", host, "Sec-Fetch-Site: cross-site\r\n", "")); // a link to the page is no harm
        String right = "Authorization: Bearer " + token + "\r\n";
        answers(403, order(right + "Origin: null\r\n", "ha=off"));
        assertTrue(pool.table().haEnabled());
        answers(200, order(right + "Origin: http://" + host + "\r\nSec-Fetch-Site: same-origin\r\n", "ha=off"));
        assertFalse(pool.table().haEnabled());
    }

    @Test
    void shouldChangeNothingWithoutTheToken() throws IOException {
        answers(401, order("", "ha=off"));
        answers(401, order("Authorization: Bearer " + token.substring(1) + "\r\n", "ha=off"));
        answers(401, order("Authorization: Basic " + token + "\r\n", "ha=off"));
        answers(405, get("/order?ha=off&token=" + token));
        assertTrue(pool.table().haEnabled());
    }

    @Test
    void shouldSayWhyAnOrderIsNone() throws IOException {
        String right = "Authorization: Bearer " + token + "\r\n";
        String vm = "00000000-0000-0007-0000-000000000001";
        assertTrue(order(right, "ha=maybe").contains("ha off, ha on"));
        assertTrue(order(right, "vm=" + vm + "&action=remove").contains("nothing to change"));
        assertTrue(order(right, "vm=" + vm + "&protection=gold").contains("none, best-effort, restart"));
        assertTrue(order(right, "vm=7&protection=restart").contains("is not a UUID"));
        assertTrue(order(right, "").contains("nothing to change"));
        answers(400, order(right, "=x"));
        answers(400, order(right, "ha=%zz"));
        answers(413, order(right, "x".repeat(5_000)));
        answers(200, order(right, "vm=" + vm + "&protection=best-effort"));
        assertEquals("BEST_EFFORT", pool.table().vms().get(1).protection().name());
    }

    @Test
    void shouldKeepTheTokenInAFileThatOnlyTheOwnerReads() throws IOException {
        Path file = directory.resolve("token");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertFalse((server.sentence() + get("/") + get("/picture") + order("", "ha=off")).contains(token));
        try (PageServer again = PageServer.start(0, pool, file)) {
            assertTrue(again.port() > 0);
            assertEquals(token, Files.readString(file).strip(), "whoever has it goes on using it");
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThrows(LivesetException.class, () -> PageServer.start(0, pool, file));
    }

    @Test
    void shouldSayThatItsPortIsInUse() {
        LivesetException taken = assertThrows(
                LivesetException.class, () -> PageServer.start(server.port(), pool, directory.resolve("token")));
        assertTrue(taken.getMessage().contains("is in use"), taken::getMessage);
        assertThrows(LivesetException.class, () -> PageServer.start(70_000, pool, directory.resolve("token")));
    }
}
