package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.ToolProcess;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From nothing to a protected VM, with real daemons and libvirt's mock driver, in which a domain 'test' is running. */
@Timeout(240)
@Tag("slow")
class SetupIT extends CreatedPoolTest {
    private static final String NEW_ID = "00000000-0000-4000-8000-000000000001";

    /** In a token of 0.2.0, the first field is the key file. */
    private String asOfRelease2(String token) throws IOException {
        byte[] packed = Base64.getUrlDecoder().decode(token.substring("lvt1-".length()));
        String fields = new String(
                new InflaterInputStream(new ByteArrayInputStream(packed)).readAllBytes(), StandardCharsets.UTF_8);
        String old = Files.readString(directory.resolve("alpha.key")) + fields.substring(fields.indexOf('\0'));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            out.write(old.getBytes(StandardCharsets.UTF_8));
        }
        return "lvt1-" + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    @Test
    void shouldSetUpAndOperateAPoolForAnotherScheduler() throws Exception {
        String created = setUp(
                0,
                "alpha",
                "alpha",
                "127.0.0.41",
                "pool",
                "create",
                directory.resolve("shared").toString(),
                "--timings",
                "fast",
                "--set",
                "liveset-only=yes",
                "--set",
                "libvirt=test:///default");
        ToolProcess alpha = start("alpha");
        setUp(
                0,
                "beta",
                "beta",
                "127.0.0.42",
                "pool",
                "join",
                created.substring(created.indexOf("lvt1-")).strip());
        start("beta");
        assertSays("PROBLEM  No watchdog is configured", run(1, "beta", "doctor"));
        run(0, "beta", "ha", "off");
        run(0, "beta", "ha", "on");

        alpha.signal("TERM"); // Its domain 'test' is running.
        assertEquals(0, alpha.awaitExit(60), alpha::output);
        try (PoolClient pool = PoolClient.connect(directory.resolve("beta"))) {
            while (pool.view().get().host("alpha").orElseThrow().state() != HostView.State.SUSPENDED) {
                LockSupport.parkNanos(200_000_000);
                assertFalse(Thread.interrupted(), "alpha was not suspended in time");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "policy=xenserver, responsive, ''",
        "policy=majority, balanced, 'not responsive, because the majority policy'",
        "timings=patient, patient, ''"
    })
    void shouldChooseTheTimingsAndSayWhyTheyAreSlower(String entry, String preset, String why) throws IOException {
        String shared = directory.resolve("shared").toString();
        String mock = "libvirt=test:///default";

        String created =
                setUp(0, "alpha", "alpha", "127.0.0.41", "pool", "create", shared, "--set", mock, "--set", entry);

        assertSays(", timings " + preset + "\n", created);
        assertSays(why, created);
        assertEquals(why.isEmpty(), !created.contains("not responsive"), created);
        assertTrue(Files.readString(Path.of(config("alpha"))).matches("(?s).*\ntimings *= " + preset + "\n.*"));
    }

    /** doctor gives this advice only after a thousand heartbeats. */
    @Test
    @Tag("release")
    @Timeout(600)
    void shouldLoseTheWarningAboutTightTimingsByFollowingIt() throws Exception {
        String created = setUp(
                0,
                "alpha",
                "alpha",
                "127.0.0.41",
                "pool",
                "create",
                directory.resolve("shared").toString(),
                "--timings",
                "fast",
                "--set",
                "libvirt=test:///default",
                "--set",
                "move-to=test:///default");
        start("alpha");
        setUp(
                0,
                "beta",
                "beta",
                "127.0.0.42",
                "pool",
                "join",
                created.substring(created.indexOf("lvt1-")).strip());
        ToolProcess beta = start("beta");
        run(0, "alpha", "ha", "on");
        beta.signal("STOP");
        LockSupport.parkNanos(600_000_000); // Longer than the pause that these timings allow for.
        beta.signal("CONT");

        String report = "";
        while (!report.contains("WARNING  The timings are too tight")) {
            LockSupport.parkNanos(10_000_000_000L);
            assertFalse(Thread.interrupted(), report);
            report = run(1, "beta", "doctor", "--here");
        }
        String command =
                report.split("Change them: liveset ", 2)[1].lines().findFirst().orElseThrow();
        run(0, "beta", command.split(" ", -1));

        report = run(1, "beta", "doctor", "--here");
        assertSays("This host is online", report);
        assertFalse(report.contains("too tight"), report);
    }

    private void acceptsALocalDiskDespiteAnEarlierObjection(Path domains) throws IOException {
        UUID id = UUID.randomUUID();
        Files.writeString(domains.resolve(id + ".xml"), """
                <domain type='qemu'>
                  <name>picky</name>
                  <uuid>%s</uuid>
                  <memory unit='MiB'>64</memory>
                  <os><type>hvm</type></os>
                  <devices>
                    <disk type='file' device='cdrom'><source file='%s'/><target dev='hdc'/></disk>
                  </devices>
                </domain>
                """.formatted(id, directory.resolve("missing.iso")));
        run(0, "alpha", "vm", "add", "picky", "64 MiB");

        assertSays("use --anyway=start-check.", run(1, "alpha", "vm", "protect", "picky"));
        assertSays("is protected", run(0, "alpha", "vm", "protect", "--anyway=local-disk", "picky"));
        run(0, "alpha", "vm", "remove", "picky");
    }

    @Test
    void shouldCreateAPoolProtectARunningVmAndAddAHost() throws Exception {
        Path shared = directory.resolve("shared");
        String[] create = {
            "pool",
            "create",
            shared.toString(),
            "--timings",
            "fast",
            "--set",
            "libvirt=test:///default",
            "--set",
            "move-to=test:///default"
        };
        String created = setUp(0, "alpha", "alpha", "127.0.0.41", create);
        String token = created.substring(created.indexOf("lvt1-")).strip();
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("alpha.key"))));
        assertSays("already holds data", setUp(1, "other", "other", "127.0.0.42", create));
        ToolProcess alpha = start("alpha");
        run(0, "alpha", "ha", "on");

        assertSays("no such domain", run(1, "alpha", "vm", "protect", "missing"));
        run(1, "alpha", "vm", "protect", "test", "order=soon");
        assertFalse(run(0, "alpha", "vm", "list").contains("test"));
        assertSays("keeps running on alpha", run(0, "alpha", "vm", "protect", "test", "order=2"));
        assertSays("\"state\":\"runs\"", run(0, "alpha", "vm", "list", "--json"));
        assertSays("is protected", run(0, "alpha", "vm", "protect", "test"));
        assertSays("It keeps running", run(0, "alpha", "vm", "unprotect", "test"));
        assertSays("There is no VM", run(1, "alpha", "vm", "unprotect", "test"));
        assertSays("keeps running on alpha", run(0, "alpha", "vm", "protect", "test", "shutdown-timeout=5min"));
        assertFalse(alpha.output().contains("test stopped"), alpha::output);
        acceptsALocalDiskDespiteAnEarlierObjection(shared.resolve("domains"));

        assertSays("has not joined", setUp(1, "beta", "alpha", "127.0.0.42", "pool", "join", token));
        assertFalse(Files.exists(Path.of(config("beta"))));
        assertSays("For a new one", setUp(1, "beta", "beta", "127.0.0.42", "pool", "join", asOfRelease2(token)));
        setUp(0, "beta", "beta", "127.0.0.42", "pool", "join", token);
        start("beta");
        assertSays("was added", setUp(0, "beta", "beta", "127.0.0.42", "pool", "join", token));

        String report = run(1, "beta", "doctor");
        assertTrue(report.contains("PROBLEM  No watchdog is configured"), report);
        assertTrue(report.contains("ok       This host reaches libvirt on alpha"), report);
        assertTrue(report.contains("alpha\n  UNKNOWN  This host could not be checked from here"), report);
        Path slowShell = Files.writeString(directory.resolve("slow-shell"), "sleep 4; echo late but sound");
        assertSays("late but sound", run(1, "beta", "doctor", "--reach", "sh " + slowShell));
        assertSays("Still checking", tool.err.toString());
        assertFalse(tool.out.toString().contains("Still checking"));

        run(0, "alpha", "host", "add", "gamma", freeAddress("127.0.0.43"), "--id", NEW_ID);
        String named = run(0, "beta", "pool", "token", "--for", "gamma");
        setUp(0, "gamma", "gamma", "127.0.0.44", "pool", "join", named.substring(named.indexOf("lvt1-")));
        assertSays(NEW_ID, Files.readString(Path.of(config("gamma"))));
        assertSays(NEW_ID.replace("-", ""), run(0, "alpha", "host", "list", "--json"));
    }
}
