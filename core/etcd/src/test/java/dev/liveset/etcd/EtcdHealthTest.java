package dev.liveset.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns when etcd is full, refuses something, or changes its users. */
@Tag("slow")
@Timeout(120)
class EtcdHealthTest {
    private static final String DENIED = "{\"code\":7,\"message\":\"etcdserver: permission denied\"}";

    @TempDir
    Path directory;

    private final AtomicLong clock = new AtomicLong();
    private EtcdServers servers;
    private EtcdGateway etcd;

    @BeforeEach
    void start() throws IOException {
        servers = EtcdServers.start(directory, "http", 1, "--quota-backend-bytes=" + (8 << 20));
        servers.open(EtcdAccess.of(servers.endpoints())).close();
        etcd = new EtcdGateway(access(servers.endpoint(0)));
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (servers != null) {
            servers.close();
        }
    }

    private static EtcdAccess access(String text) {
        return EtcdAccess.parse(text + " timeout=20s");
    }

    private EtcdVdi open(String text) {
        return EtcdVdi.open(access(text), clock::get, Runnable::run);
    }

    private String nextWarning(EtcdVdi vdi) {
        clock.addAndGet(TimeUnit.SECONDS.toNanos(15));
        return vdi.warning();
    }

    private static void write(EtcdVdi vdi, int blocks) throws IOException {
        byte[] bytes = new byte[blocks * 4096];
        Arrays.fill(bytes, (byte) 1);
        vdi.write(0, ByteBuffer.wrap(bytes));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    @Test
    void shouldWarnOfARefusedCompactionUnlessAnotherClientCompacts() throws Exception {
        try (SlowMember relay = SlowMember.before(servers.endpoint(0));
                EtcdVdi vdi = open(relay.endpoint())) {
            write(vdi, 1);
            assertEquals(List.of(), vdi.check());
            assertEquals("", nextWarning(vdi));

            relay.refuse("/compaction", 403, DENIED); // As after an upgrade of etcd under a running pool.
            assertContains("role root", vdi.check().get(0));
            for (int second = 0; second < 700; second += 5) {
                clock.addAndGet(TimeUnit.SECONDS.toNanos(5));
                write(vdi, 1);
            }
            assertContains("compact its history", nextWarning(vdi));

            etcd.call("kv/compaction", "{\"revision\":\"10\"}");
            assertEquals("", nextWarning(vdi));
        }
    }

    @Test
    void shouldCompactOnlyWhileEtcdHoldsNothingButStatefiles() throws Exception {
        try (EtcdVdi vdi = open(servers.endpoint(0));
                EtcdVdi otherPool = open(servers.endpoint(0) + " prefix=/lab")) {
            write(otherPool, 1);
            for (String name : List.of("/app", "/liveset/config", "zoo")) {
                String key = "{\"key\":\"" + EtcdGateway.base64(name) + "\"}";
                etcd.call("kv/put", key);
                writeForElevenMinutes(vdi);
                readFirstRevision();
                assertContains("--auto-compaction-retention", nextWarning(vdi));
                etcd.call("kv/deleterange", key);
            }

            writeForElevenMinutes(vdi);
            assertContains(
                    "compacted",
                    assertThrows(EtcdRefusal.class, this::readFirstRevision).getMessage());
            etcd.call("kv/put", "{\"key\":\"AQ==\"}");
            assertEquals("", nextWarning(vdi), "the history is short");
        }
    }

    @Test
    void shouldAllowALongerHistoryForMoreHosts() throws Exception {
        try (EtcdVdi first = open(servers.endpoint(0));
                EtcdVdi second = open(servers.endpoint(0))) {
            etcd.call("kv/put", "{\"key\":\"" + EtcdGateway.base64("/app") + "\"}");
            for (int write = 0; write < 40; write++) {
                write(first, 1);
            }
            etcd.call("kv/compaction", "{\"revision\":\"10\"}");
            EtcdHealth health = first.newHealth(new EtcdHealth.LongHistory(10, 25));
            assertContains("--auto-compaction-retention=1h", health.check(true).get(0));

            write(second, 1);

            assertEquals(List.of(), health.check(true));
        }
    }

    private void readFirstRevision() throws IOException {
        etcd.call("kv/range", "{\"key\":\"AQ==\",\"revision\":\"1\"}");
    }

    private void writeForElevenMinutes(EtcdVdi vdi) throws IOException {
        for (int second = 0; second < 660; second += 10) {
            clock.addAndGet(TimeUnit.SECONDS.toNanos(10));
            write(vdi, 1);
        }
    }

    @Test
    void shouldWarnBeforeTheQuotaAndGiveTheReasonAtIt() throws Exception {
        try (EtcdVdi vdi = open(servers.endpoint(0))) {
            while (nextWarning(vdi).isEmpty()) {
                write(vdi, 20);
            }
            assertEquals(List.of(vdi.warning()), vdi.check());
            assertContains("space quota of 8 MiB", vdi.warning());
            write(vdi, 20);
            etcd.call("maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}");
            String reason = assertThrows(IOException.class, () -> write(vdi, 1)).getMessage();
            assertTrue(reason.startsWith("etcd says: mvcc: database space exceeded"), reason);
            assertContains("alarm disarm", reason);
            assertEquals(1, vdi.check().size(), "a full etcd does not look like a refused compaction");
        }
    }

    @Test
    void shouldLogInAgainWheneverAuthenticationChanges() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "first");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        try (EtcdVdi vdi = open(servers.endpoint(0) + " user=liveset password-file=" + password)) {
            write(vdi, 1);
            etcd.call("auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
            etcd.call("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            etcd.call("auth/user/add", "{\"name\":\"liveset\",\"password\":\"first\"}");
            etcd.call("auth/user/grant", "{\"user\":\"liveset\",\"role\":\"root\"}");
            etcd.call("auth/enable", "{}");
            write(vdi, 1);

            EtcdGateway root = new EtcdGateway(access(servers.endpoint(0)).withUser("root", "r"));
            root.call("auth/role/add", "{\"name\":\"other\"}");
            write(vdi, 1);

            root.call("auth/user/changepw", "{\"name\":\"liveset\",\"password\":\"second\"}");
            assertContains(
                    "authentication failed",
                    assertThrows(IOException.class, () -> write(vdi, 1)).getMessage());
            Files.writeString(password, "second");
            write(vdi, 1);

            root.call("auth/disable", "{}");
            write(vdi, 1);
            etcd.call("auth/enable", "{}");
            write(vdi, 1);
        }
    }

    @Test
    void shouldPassOnARefusalInPlainText() throws Exception {
        try (SlowMember relay = SlowMember.before(servers.endpoint(0))) {
            relay.refuse("/range", 404, "404 page not found\n");
            assertContains("enable-grpc-gateway", whyNotOpened(relay));
            relay.refuse("/range", 400, "CommonName of client\nis ignored");
            assertContains("CommonName of client is ignored", whyNotOpened(relay));
            assertContains("without a common name", whyNotOpened(relay));
            relay.refuse("/range", 502, "{\"detail\":\"no upstream\"}");
            assertContains("502: {\"detail\":\"no upstream\"}", whyNotOpened(relay));
        }
    }

    private String whyNotOpened(SlowMember relay) {
        return assertThrows(LivesetException.class, () -> open(relay.endpoint()))
                .getMessage();
    }
}
