package org.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** etcd, the API server with RBAC, the controller manager and the scheduler, on loopback and with default timings. */
final class ControlPlane implements AutoCloseable {
    private final Path programs;
    private final Path directory;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final int port = freePort();
    private final String etcd = "http://127.0.0.1:" + freePort();
    private KubernetesClient admin;

    ControlPlane(Path programs, Path directory) throws IOException {
        this.programs = programs;
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "waited in vain until " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
        }
    }

    String url() {
        return "https://127.0.0.1:" + port;
    }

    Path authority() {
        return directory.resolve("certs/apiserver.crt");
    }

    KubernetesClient admin() {
        return admin;
    }

    void start() throws Exception {
        String token = UUID.randomUUID().toString();
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(directory.resolve("token"), token);
        Files.writeString(directory.resolve("users"), token + ",admin,1,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: certs/apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                """.formatted(url(), token));
        launch("etcd", """
                --data-dir etcd --listen-client-urls %1$s --advertise-client-urls %1$s
                --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s --initial-cluster default=%2$s
                """.formatted(etcd, "http://127.0.0.1:" + freePort()));
        startApiServer();
        String common = "--kubeconfig kubeconfig --leader-elect=false --secure-port 0";
        launch("kube-controller-manager", common + " --flex-volume-plugin-dir plugins");
        launch("kube-scheduler", common);
        await(
                "the controllers run",
                () -> admin.serviceAccounts()
                                .inNamespace("default")
                                .withName("default")
                                .get()
                        != null);
    }

    void startApiServer() throws IOException {
        launch("kube-apiserver", """
                --etcd-servers %s --secure-port %d --cert-dir certs --bind-address 127.0.0.1
                --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 127.32.1.0/24
                --authorization-mode RBAC --token-auth-file users --service-account-issuer %s
                --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
                """.formatted(etcd, port, url()));
        if (admin == null) {
            await("the API server has a certificate", () -> Files.exists(directory.resolve("certs/apiserver.key")));
            admin = ApiServer.connect(url(), authority(), directory.resolve("token"));
        }
        await("the API server is ready", this::isReady);
    }

    private boolean isReady() {
        try {
            return "ok".equals(admin.raw("/readyz"));
        } catch (KubernetesClientException e) {
            return false;
        }
    }

    void stopApiServer() {
        processes.get("kube-apiserver").destroyForcibly().onExit().join();
    }

    /** Returns the program in the given directory, or else on the PATH. */
    static Optional<Path> find(Path programs, String name) {
        return Stream.concat(
                        Stream.of(programs),
                        Stream.of(System.getenv("PATH").split(":", -1)).map(Path::of))
                .map(folder -> folder.resolve(name).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    private void launch(String name, String options) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(find(programs, name).orElseThrow().toString());
        builder.command().addAll(List.of(options.strip().split("\\s+", -1)));
        builder.environment().clear(); // It may name a proxy or another cluster.
        processes.put(
                name,
                builder.directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.appendTo(
                                directory.resolve(name + ".log").toFile()))
                        .start());
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        if (admin != null) {
            admin.close();
        }
    }
}
