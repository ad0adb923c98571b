package dev.liveset.etcd;

import dev.liveset.IoReason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Calls etcd's methods over its HTTP gateway, version 3, on the caller's own thread. The member that answered last is asked
 * first; when it does not answer in time, or says that it cannot, the others are asked in turn.
 *
 * <p>The plain connection of the JDK is used, not its newer client: that one works on threads of its own, and then a busy
 * machine delays a heartbeat in three places instead of one.
 */
final class EtcdGateway {
    /** A running machine accepts a connection at once; one without power never does. */
    private static final int CONNECT_MILLIS = 500;

    private static final int OK = 200;

    private final EtcdAccess access;
    private final SSLSocketFactory tls;
    private final int timeoutMillis;
    private final int connectMillis;
    private int member;
    /** Null before the login; empty where etcd has no users. */
    private String token;

    EtcdGateway(EtcdAccess access) {
        this.access = access;
        boolean isSecure =
                access.endpoints.stream().anyMatch(url -> url.getProtocol().equals("https"));
        tls = isSecure ? PemFiles.sockets(access) : null;
        timeoutMillis = (int) access.timeout.toMillis();
        connectMillis = Math.min(CONNECT_MILLIS, timeoutMillis);
    }

    /**
     * Asks one member after the other until one answers. Throws {@link EtcdRefusal} when etcd refuses for good. When no
     * member answers, throws an {@link IOException} with the reason for each.
     *
     * @param method its path, such as {@code kv/range}
     * @param body JSON
     */
    EtcdAnswer call(String method, String body) throws IOException {
        List<URL> members = access.endpoints;
        String[] troubles = new String[members.size()];
        IOException last = null;
        for (int tried = 0; tried < troubles.length; tried++) {
            try {
                return callMember(method, body);
            } catch (EtcdRefusal e) {
                if (e.isFinal()) {
                    throw e;
                }
                last = e;
            } catch (IOException e) {
                last = e;
            }
            troubles[member] = members.get(member).getAuthority() + " " + IoReason.of(last);
            member = (member + 1) % troubles.length;
        }
        throw new IOException("no member of etcd answers: " + String.join("; ", Arrays.asList(troubles)), last);
    }

    /** Asks one member only, and logs in where that is needed. */
    EtcdAnswer callMember(String method, String body) throws IOException {
        boolean wasLoggedIn = token != null;
        logIn();
        try {
            return post(method, body);
        } catch (EtcdRefusal e) {
            if (access.user == null || !wasLoggedIn || !e.isOldToken()) {
                throw e;
            }
        }
        token = null;
        logIn();
        return post(method, body);
    }

    private void logIn() throws IOException {
        if (token != null || access.user == null) {
            return;
        }
        token = "";
        try {
            String who = "{\"name\":" + quoted(access.user) + ",\"password\":" + quoted(access.password) + "}";
            token = post("auth/authenticate", who).text("token");
        } catch (EtcdRefusal e) {
            if (e.code() != EtcdRefusal.FAILED_PRECONDITION) { // That code means that etcd has no users.
                token = null;
                throw e;
            }
        } catch (IOException e) {
            token = null;
            throw e;
        }
    }

    private EtcdAnswer post(String method, String body) throws IOException {
        URL url = new URL(access.endpoints.get(member), "/v3/" + method);
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setConnectTimeout(connectMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        if (token != null && !token.isEmpty()) {
            connection.setRequestProperty("Authorization", token);
        }
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body.getBytes(StandardCharsets.UTF_8));
        }
        int status = connection.getResponseCode();
        // Read to its end, so that the connection can be used again.
        try (InputStream in = status == OK ? connection.getInputStream() : connection.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (status == OK) {
                return EtcdAnswer.parse(text);
            }
            throw refusal(status, text);
        }
    }

    private static IOException refusal(int status, String text) {
        try {
            EtcdAnswer answer = EtcdAnswer.parse(text);
            String words = answer.text("message").isEmpty() ? answer.text("error") : answer.text("message");
            return new EtcdRefusal((int) answer.number("code"), words.replaceFirst("^etcdserver: ", ""));
        } catch (IOException e) {
            return new IOException("answers with HTTP status " + status + ", as no etcd from version 3.4 on does");
        }
    }

    /** A text as JSON. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character < ' ' || character == '"' || character == '\\') {
                quoted.append("\\u00").append(character < 16 ? "0" : "").append(Integer.toHexString(character));
            } else {
                quoted.append(character);
            }
        }
        return quoted.append('"').toString();
    }

    /** A key or value as etcd wants it in JSON. */
    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
