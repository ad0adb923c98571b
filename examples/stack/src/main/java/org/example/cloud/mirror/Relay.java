package org.example.cloud.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Runs on each host, as the daemon's user, and passes the server's requests to the daemon. It may stop at any time. */
public final class Relay {
    private Relay() {}

    /** Takes the address and port to listen on, the key store and the daemon's state directory. */
    public static void main(String[] arguments) throws Exception {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // Otherwise each reply waits 40 ms for an ACK.
        SSLContext tls = Tls.from(Path.of(arguments[2]), System.getenv("KEYSTORE_PASSWORD"));
        InetSocketAddress address = new InetSocketAddress(arguments[0], Integer.parseInt(arguments[1]));
        start(address, tls, PoolClient.connect(Path.of(arguments[3])));
    }

    /** Whoever has a trusted certificate controls the pool. A request without a reply loses its connection. */
    public static HttpsServer start(InetSocketAddress address, SSLContext tls, Pool daemon) throws IOException {
        HttpsServer server = HttpsServer.create(address, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = tls.getDefaultSSLParameters();
                parameters.setNeedClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        server.createContext("/liveset", exchange -> {
            try (exchange) {
                String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                byte[] reply = daemon.answer(request).join().getBytes(UTF_8);
                exchange.sendResponseHeaders(200, reply.length);
                exchange.getResponseBody().write(reply);
            }
        });
        server.setExecutor(Executors.newCachedThreadPool()); // Some requests wait for up to 5 s.
        server.start();
        return server;
    }
}
