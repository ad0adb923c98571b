package dev.liveset.daemon.page;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.liveset.LivesetException;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Serves the pool's page on the loopback address. Any local user can view it, but changes require the token. Other
 * websites that are open in the same browser can do neither.
 */
public final class PageServer implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int WAITING = 32;
    private static final int MOST_BYTES = 2_000;
    private static final int ORDER_SECONDS = 35;
    private static final String BEARER = "Bearer ";
    private static final String TEXT = "text/plain; charset=utf-8";

    static {
        // The JDK's server reads these once. Slower clients are disconnected after this many seconds.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("sun.net.httpserver.maxRspTime", "60");
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private record Answer(int code, String type, String body) {}

    private final PageSource pool;
    private final PageToken token;
    private final HttpServer server;
    private final ThreadPoolExecutor threads;

    private PageServer(HttpServer server, PageSource pool, PageToken token) {
        this.server = server;
        this.pool = pool;
        this.token = token;
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING), task -> {
                    Thread thread = new Thread(task, "page");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free port
     * @param tokenFile the file that holds the token; created if it does not exist
     */
    public static PageServer start(int port, PageSource pool, Path tokenFile) throws IOException {
        checkPort(port);
        PageToken token = PageToken.in(tokenFile);
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), WAITING);
        } catch (BindException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The page's port " + port + " is in use or not allowed; give another one, or 0 for a free one.",
                    e);
        }
        PageServer page = new PageServer(server, pool, token);
        server.setExecutor(page.threads);
        server.createContext("/", page::handle);
        server.start();
        return page;
    }

    /** Throws {@link LivesetException} unless the number is a port, or 0. */
    public static void checkPort(int port) {
        if (port < 0 || port > 65535) {
            throw LivesetException.invalid(
                    "The page's port " + port + " is invalid; give 1 to 65535, or 0 for a free one.");
        }
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Returns the startup message with the page's address and the location of the token. */
    public String sentence() {
        return "The page is at http://localhost:" + port() + "/ and its access token is in " + token.file();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer;
            try {
                answer = answer(exchange);
            } catch (LivesetException e) {
                answer = new Answer(400, TEXT, e.getMessage());
            }
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", answer.type);
            headers.set("Cache-Control", "no-store");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Referrer-Policy", "no-referrer");
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none';"
                            + " form-action 'none'; frame-ancestors 'none'");
            byte[] body = answer.body.getBytes(StandardCharsets.UTF_8);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(answer.code, head || body.length == 0 ? -1 : body.length);
            if (!head) {
                try (OutputStream out = exchange.getResponseBody()) {
                    out.write(body);
                }
            }
        }
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        Headers asked = exchange.getRequestHeaders();
        String host = asked.getFirst("Host");
        if (host == null || !host.matches("(localhost|127\\.0\\.0\\.1|\\[::1])(:[0-9]{1,5})?")) {
            return new Answer(
                    403, TEXT, "This page answers only to the name localhost. Open http://localhost:" + port() + "/\n");
        }
        String path = exchange.getRequestURI().getPath();
        boolean isOrder = path.equals("/order");
        String method = exchange.getRequestMethod();
        if (isOrder ? !method.equals("POST") : !method.equals("GET") && !method.equals("HEAD")) {
            exchange.getResponseHeaders().set("Allow", isOrder ? "POST" : "GET, HEAD");
            return new Answer(405, TEXT, "Method not allowed. Use " + (isOrder ? "POST.\n" : "GET.\n"));
        }
        if (!path.equals("/") && isOfAnotherSite(asked, host)) {
            return new Answer(403, TEXT, "Requests from other sites are not allowed.\n");
        }
        return switch (path) {
            case "/" -> new Answer(200, "text/html; charset=utf-8", HtmlPages.resource(PageServer.class, "pool.html"));
            case "/pool.css" ->
                new Answer(
                        200,
                        "text/css; charset=utf-8",
                        HtmlPages.baseStyle() + HtmlPages.resource(PageServer.class, "pool.css"));
            case "/pool.js" ->
                new Answer(200, "text/javascript; charset=utf-8", HtmlPages.resource(PageServer.class, "pool.js"));
            case "/picture" ->
                new Answer(
                        200,
                        "application/json",
                        pool.picture(
                                fields(exchange.getRequestURI().getRawQuery()).getOrDefault("vms", "")));
            case "/metrics" ->
                new Answer(200, "application/openmetrics-text; version=1.0.0; charset=utf-8", pool.metrics());
            case "/order" -> order(exchange);
            default -> new Answer(404, TEXT, "Not found. The page is at /\n");
        };
    }

    /** Browsers send the origin of a request; other clients send neither header. */
    private static boolean isOfAnotherSite(Headers asked, String host) {
        String site = asked.getFirst("Sec-Fetch-Site");
        String origin = asked.getFirst("Origin");
        return site != null && !site.equals("same-origin") && !site.equals("none")
                || origin != null && !origin.equals("http://" + host);
    }

    private Answer order(HttpExchange exchange) throws IOException {
        String given = exchange.getRequestHeaders().getFirst("Authorization");
        if (given == null || !given.startsWith(BEARER) || !token.is(given.substring(BEARER.length()))) {
            return new Answer(
                    401,
                    TEXT,
                    "Wrong token. Copy it from " + PlainText.of(token.file().toString()) + "\n");
        }
        byte[] body = exchange.getRequestBody().readNBytes(MOST_BYTES + 1);
        if (body.length > MOST_BYTES) {
            return new Answer(413, TEXT, "The request is too long.\n");
        }
        CommandResult result;
        try {
            result =
                    pool.order(fields(new String(body, StandardCharsets.UTF_8))).get(ORDER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            result = new CommandResult(CommandResult.Status.UNKNOWN, "The page is closed.");
        } catch (ExecutionException | TimeoutException e) {
            result = new CommandResult(
                    CommandResult.Status.UNKNOWN,
                    "The master did not answer. Check whether the change took effect before you try again.");
        }
        return result.status() == CommandResult.Status.DONE
                ? new Answer(200, TEXT, ("Done. " + result.sentence()).strip() + "\n")
                : new Answer(409, TEXT, result.sentence() + "\n");
    }

    /** The fields of a form or a query; throws {@link LivesetException} when they are none. */
    private static Map<String, String> fields(String text) {
        Map<String, String> fields = new HashMap<>();
        if (text != null && !text.isEmpty()) {
            for (String field : text.split("&", -1)) {
                int equals = field.indexOf('=');
                if (equals < 1) {
                    throw LivesetException.invalid("A field must have the form name=value.");
                }
                fields.put(decoded(field.substring(0, equals)), decoded(field.substring(equals + 1)));
            }
        }
        return fields;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw LivesetException.invalid("A field must be URL-encoded.");
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
