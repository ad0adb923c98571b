package dev.liveset.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How a host reaches etcd: what is written in its file, users and passwords, certificates. */
@Timeout(120)
@Tag("slow")
class EtcdAccessTest {
    private static final int BLOCK = 4096;

    @TempDir
    Path directory;

    @Test
    void shouldReadWhatEtcdctlTakes() {
        EtcdAccess access = EtcdAccess.parse("https:/10.0.0.1:2379,10.0.0.2,http://[::1]:1 prefix=/p/ timeout=500ms");
        assertEquals("etcd:https://10.0.0.1:2379,https://10.0.0.2:2379,http://[::1]:1 prefix=/p", access.toString());
        assertEquals(500, access.timeout.toMillis());
    }

    @Test
    void shouldSendAPasswordInClearOnlyToAnEndpointThatSaysSo() {
        EtcdAccess plain = EtcdAccess.of("10.0.0.1", "http://10.0.0.2");
        assertEquals("etcd:http://10.0.0.1:2379,http://10.0.0.2:2379 prefix=/liveset", plain.toString());
        for (EtcdAccess secret : List.of(
                plain.withUser("me", "secret"), plain.withTrust(directory), plain.withIdentity(directory, directory))) {
            assertEquals("etcd:https://10.0.0.1:2379,http://10.0.0.2:2379 prefix=/liveset", secret.toString());
        }
    }

    @Test
    void shouldSayHowToReachAPlainEtcdWithAPassword() throws Exception {
        try (EtcdServers servers = EtcdServers.start(directory, "http", 1)) {
            servers.open(EtcdAccess.of(servers.endpoints()).withUser("me", "secret"))
                    .close();
            EtcdAccess bare = EtcdAccess.of(servers.endpoint(0).replace("http://", ""));
            servers.open(bare).close();

            String why = assertThrows(LivesetException.class, () -> EtcdVdi.open(bare.withUser("me", "secret")))
                    .getMessage();

            assertTrue(why.contains("write http:// before each endpoint"), why);
        }
    }

    @Test
    void shouldSayWhatIsWrong() throws IOException {
        Path open = Files.writeString(directory.resolve("open"), "secret\n");
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
        Map<String, String> mistakes = Map.of(
                "",
                "not an endpoint",
                "ftp://10.0.0.1",
                "not an endpoint",
                "10.0.0.1:70000",
                "not an endpoint",
                "10.0.0.1 ca-cert=x",
                "write cacert",
                "10.0.0.1 user=me",
                "'user' goes with 'password-file'",
                "10.0.0.1 timeout=soon",
                "not a timeout",
                "10.0.0.1 prefix=",
                "prefix=VALUE",
                "10.0.0.1 user=me password-file=" + open,
                "set its mode to 600",
                "10.0.0.1 user=me password-file=/none",
                "cannot be read");
        mistakes.forEach((text, expected) -> {
            String said = assertThrows(LivesetException.class, () -> EtcdAccess.parse(text))
                    .getMessage();
            assertTrue(said.contains(expected), () -> text + ": " + said);
        });
    }

    @Test
    void shouldLogInAndAgainWhenEtcdHasForgottenIt() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "se\"cret\n");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        try (EtcdServers servers = EtcdServers.start(directory, "http", 1)) {
            EtcdAccess nobody = EtcdAccess.of(servers.endpoints()).withPrefix("/p");
            servers.open(nobody).close();
            EtcdGateway etcd = new EtcdGateway(nobody);
            etcd.call("auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
            etcd.call("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            etcd.call("auth/user/add", "{\"name\":\"liveset\",\"password\":\"se\\\"cret\"}");
            etcd.call("auth/role/add", "{\"name\":\"pool\"}");
            etcd.call(
                    "auth/role/grant",
                    "{\"name\":\"pool\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"" + base64("/p/")
                            + "\",\"range_end\":\"" + base64("/p0") + "\"}}");
            etcd.call("auth/user/grant", "{\"user\":\"liveset\",\"role\":\"pool\"}");
            etcd.call("auth/enable", "{}");

            assertThrows(LivesetException.class, () -> EtcdVdi.open(nobody));
            assertThrows(LivesetException.class, () -> EtcdVdi.open(nobody.withUser("liveset", "wrong")));
            EtcdAccess user =
                    EtcdAccess.parse(servers.endpoint(0) + " prefix=/p user=liveset password-file=" + password);
            assertThrows(LivesetException.class, () -> EtcdVdi.open(user.withPrefix("/q")));
            try (EtcdVdi vdi = EtcdVdi.open(user)) {
                roundTrip(vdi, 1);
                servers.kill(0);
                servers.start(0);
                servers.open(user).close();
                roundTrip(vdi, 2);
            }
        }
    }

    private static String base64(String text) {
        return EtcdGateway.base64(text);
    }

    private static void roundTrip(EtcdVdi vdi, int value) throws IOException {
        byte[] block = new byte[BLOCK];
        Arrays.fill(block, (byte) value);
        vdi.write(0, ByteBuffer.wrap(block));
        ByteBuffer found = ByteBuffer.allocate(BLOCK);
        vdi.read(0, found);
        assertArrayEquals(block, found.array());
    }

    @Test
    void shouldShowAndAskForCertificates() throws Exception {
        certificate("server");
        certificate("client");
        try (EtcdServers servers = EtcdServers.start(
                directory,
                "https",
                1,
                "--cert-file=" + directory.resolve("server.pem"),
                "--key-file=" + directory.resolve("server.key"),
                "--client-cert-auth",
                "--trusted-ca-file=" + directory.resolve("both.pem"))) {
            EtcdAccess trusted = EtcdAccess.parse(servers.endpoint(0) + " cacert=" + directory.resolve("server.pem")
                    + " cert=" + directory.resolve("client.pem") + " key=" + directory.resolve("client.key"));
            try (EtcdVdi vdi = servers.open(trusted)) {
                roundTrip(vdi, 1);
            }
            assertThrows(LivesetException.class, () -> EtcdVdi.open(EtcdAccess.of(servers.endpoints())));
            assertThrows(
                    LivesetException.class,
                    () -> EtcdVdi.open(EtcdAccess.of(servers.endpoints()).withTrust(directory.resolve("server.pem"))));
        }
    }

    /** Makes a certificate that vouches for itself, and adds it to those that the server trusts. */
    private void certificate(String name) throws Exception {
        Path store = directory.resolve(name + ".p12");
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                name,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=" + name,
                "-ext",
                "san=ip:127.0.0.1",
                "-ext",
                "eku=serverAuth,clientAuth",
                "-storetype",
                "PKCS12",
                "-storepass",
                "secret",
                "-keystore",
                store.toString());
        Process keytool = new ProcessBuilder(command).inheritIO().start();
        assertTrue(keytool.waitFor(60, TimeUnit.SECONDS) && keytool.exitValue() == 0);
        java.security.KeyStore keys = java.security.KeyStore.getInstance(store.toFile(), "secret".toCharArray());
        String pem = pem("CERTIFICATE", keys.getCertificate(name).getEncoded());
        Files.writeString(directory.resolve(name + ".pem"), pem);
        Files.writeString(
                directory.resolve(name + ".key"),
                pem("PRIVATE KEY", keys.getKey(name, "secret".toCharArray()).getEncoded()));
        Files.writeString(
                directory.resolve("both.pem"),
                pem,
                java.nio.file.StandardOpenOption.CREATE,
                java.nio.file.StandardOpenOption.APPEND);
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n"
                + Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(content)
                + "\n-----END " + kind + "-----\n";
    }
}
