package dev.liveset.etcd;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stands before a member of etcd and passes requests on. One write can be passed on late, or its answer be lost; whoever sent
 * it is then left without an answer.
 */
final class SlowMember implements AutoCloseable {
    private enum Mode {
        PASS,
        HOLD,
        LOSE_ANSWER
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpClient client = HttpClient.newHttpClient();
    private final String behind;
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final CompletableFuture<String> late = new CompletableFuture<>();
    private final AtomicReference<Mode> nextWrite = new AtomicReference<>(Mode.PASS);

    private volatile Runnable afterRead = () -> {};

    private SlowMember(String behind) throws IOException {
        this.behind = behind;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
    }

    static SlowMember before(String endpoint) throws IOException {
        SlowMember member = new SlowMember(endpoint);
        member.server.createContext("/", member::pass);
        member.server.start();
        return member;
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Keeps the next write. */
    void holdOneWrite() {
        nextWrite.set(Mode.HOLD);
    }

    /** Passes on what was kept, and returns what etcd said to it. */
    String letGo() throws Exception {
        gate.complete(null);
        return late.get(60, TimeUnit.SECONDS);
    }

    void loseOneAnswer() {
        nextWrite.set(Mode.LOSE_ANSWER);
    }

    /** Runs this after etcd has answered a read, and before the reader has the answer. */
    void afterEachRead(Runnable action) {
        afterRead = action;
    }

    private void pass(HttpExchange exchange) throws IOException {
        boolean isWrite = exchange.getRequestURI().getPath().endsWith("/txn");
        Mode now = isWrite ? nextWrite.getAndSet(Mode.PASS) : Mode.PASS;
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (now == Mode.HOLD) {
            gate.join();
        }
        try {
            HttpResponse<byte[]> answer = client.send(
                    HttpRequest.newBuilder(URI.create(behind + exchange.getRequestURI()))
                            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            if (exchange.getRequestURI().getPath().endsWith("/range")) {
                afterRead.run();
            }
            if (now == Mode.PASS) {
                exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
                exchange.getResponseBody().write(answer.body());
            } else {
                late.complete(new String(answer.body(), StandardCharsets.UTF_8));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            exchange.close();
        }
    }

    @Override
    public void close() {
        gate.complete(null);
        server.stop(0);
        threads.shutdownNow();
    }
}
