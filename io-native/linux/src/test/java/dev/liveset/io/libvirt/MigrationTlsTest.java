package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.io.Finding;
import dev.liveset.io.Finding.Level;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of the stored certificates, h1 lasts 100 days, the authorities 200, and outlasting 300. */
class MigrationTlsTest {
    private static final LibvirtRoute TUNNEL = LibvirtRoute.to("qemu+ssh://h1/system");

    @TempDir
    Path root;

    private Path directory;
    private Instant issued;

    @BeforeEach
    void install() throws Exception {
        directory = Files.createDirectories(root.resolve("etc/pki/qemu"));
        put("ca", "ca-cert.pem");
        for (String role : List.of("server", "client")) {
            put("h1", role + "-cert.pem");
            Files.createFile(directory.resolve(role + "-key.pem"));
        }
        try (InputStream in = stored("h1")) {
            issued = ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in))
                    .getNotBefore()
                    .toInstant();
        }
    }

    private static InputStream stored(String name) {
        return MigrationTlsTest.class.getResourceAsStream("certificates/" + name + ".pem");
    }

    private void put(String name, String file) throws IOException {
        try (InputStream in = stored(name)) {
            Files.copy(in, directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void configure(String text) throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("etc/libvirt")).resolve("qemu.conf"), text);
    }

    private Finding check(String address, int day) {
        return MigrationCertificates.check(
                new LibvirtPaths(root, "qemu:///system"), address, issued.plus(Duration.ofDays(day)));
    }

    private static void assertFinds(Level level, String words, Finding found) {
        assertEquals(level, found.level(), found::what);
        assertTrue(found.what().contains(words), found::what);
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "H1", "h1.storage", "192.0.2.1:49200", "[2001:db8::1]"})
    void shouldAcceptEachNameOfTheCertificate(String address) {
        assertFinds(Level.OK, "valid until", check(TUNNEL.withTls(address).tlsName(), 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "storage", "h1.rack.storage", "192.0.2.2", "[2001:db8::2]"})
    void shouldReportAnotherName(String address) {
        assertFinds(Level.PROBLEM, "is not made out to " + address, check(address, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca-cert", "server-cert", "server-key", "client-cert", "client-key"})
    void shouldNameAMissingFile(String name) throws IOException {
        Files.delete(directory.resolve(name + ".pem"));
        assertFinds(Level.PROBLEM, "/etc/pki/qemu/" + name + ".pem is missing", check("h1", 1));
    }

    @Test
    void shouldWarnAMonthBeforeTheFirstExpiry() throws IOException {
        assertFinds(Level.PROBLEM, "by this host's clock", check("h1", -1));
        assertFinds(Level.OK, "valid until", check("h1", 69));
        assertFinds(Level.WARNING, "server-cert.pem expires", check("h1", 71));
        assertFinds(Level.PROBLEM, "server-cert.pem expired on", check("h1", 101));

        put("outlasting", "server-cert.pem");
        assertFinds(Level.PROBLEM, "client-cert.pem expired on", check("h1", 101));
        put("outlasting", "client-cert.pem");
        assertFinds(Level.WARNING, "ca-cert.pem expires", check("h1", 171));
    }

    @Test
    void shouldReportAnotherAuthorityAndDamage() throws IOException {
        put("other-ca", "ca-cert.pem");
        assertFinds(Level.PROBLEM, "was not signed by", check("h1", 1));
        for (String damage : List.of("", "no certificate")) {
            Files.writeString(directory.resolve("ca-cert.pem"), damage);
            assertFinds(Level.PROBLEM, "ca-cert.pem holds no certificate", check("h1", 1));
        }
    }

    @Test
    void shouldLookWhereLibvirtDoes() throws IOException {
        configure("#migrate_tls_x509_cert_dir = \"/comment\"\ndefault_tls_x509_cert_dir = \"/general\"\n");
        assertFinds(Level.PROBLEM, " /general/ca-cert.pem", check("h1", 1));
        Files.createDirectory(root.resolve("etc/pki/libvirt-migrate"));
        assertFinds(Level.PROBLEM, " /etc/pki/libvirt-migrate/ca-cert.pem", check("h1", 1));
        configure("default_tls_x509_cert_dir = \"/general\"\nmigrate_tls_x509_cert_dir='/etc/pki/qemu'\n");
        assertFinds(Level.OK, "valid until", check("h1", 1));
    }

    @Test
    void shouldWarnIfQemuAsksForNoCertificate() throws IOException {
        configure("default_tls_x509_verify = 0\nmigrate_tls_x509_verify = 1\n");
        assertFinds(Level.OK, "valid until", check("h1", 1));
        configure("default_tls_x509_verify = 0\n");
        Files.delete(directory.resolve("client-cert.pem"));
        assertFinds(Level.WARNING, "without a certificate", check("h1", 1));
    }

    @Test
    void shouldKeepAProblemUntilALaterCheckFindsNone() throws IOException {
        Queue<Runnable> checks = new ArrayDeque<>();
        AtomicLong now = new AtomicLong();
        CertificateWatch watch = new CertificateWatch(() -> check("", 1), checks::add, now::get);
        put("other-ca", "ca-cert.pem");
        assertEquals(List.of(), watch.problems());
        checks.remove().run();
        put("ca", "ca-cert.pem");
        assertEquals(1, watch.problems().size());
        assertEquals(0, checks.size());

        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertEquals(1, watch.problems().size());
        checks.remove().run();

        assertEquals(List.of(), watch.problems());
    }

    @Test
    void shouldAskLibvirtForTlsAndParallelStreams() throws IOException {
        List<Integer> tried = new ArrayList<>();
        assertTrue(DomainMove.withSupportedFlags(new LibvirtRoute("qemu+ssh://h1/system", "TLS://h1"), tried::add));
        assertEquals(List.of(0x32013), tried);
        assertEquals("tcp://h1:49200", TUNNEL.withTls("h1:49200").migrateUri());
        assertEquals(List.of(2, 4, 8), List.of(DomainMove.streams(1), DomainMove.streams(16), DomainMove.streams(256)));
    }

    @Test
    void shouldRejectARouteThatCannotUseTls() {
        for (String address : List.of("", "tls://h1", "h1/path", "2001:db8::1", "h1:0", "h1 h2")) {
            assertThrows(LivesetException.class, () -> TUNNEL.withTls(address), address);
        }
        assertThrows(
                LivesetException.class,
                () -> LibvirtRoute.to("xen+ssh://h1/system").withTls("h1"));
    }

    @Test
    void shouldAdviseTlsOnlyForALargeVmInTheTunnel() {
        LibvirtLibrary.assume();
        List<LibvirtDomains.Domain> vms = List.of(vm("small", 15), vm("large", 64), vm("medium", 16));
        try (LibvirtDomains here = new LibvirtDomains(root, TestDriver.URI, Duration.ofSeconds(30))) {
            assertFinds(
                    Level.OK,
                    "large has 64 GiB of memory, which can take 9 minutes",
                    LibvirtChecks.memoryRoute(here, TUNNEL, vms).orElseThrow());
            assertEquals(Optional.empty(), LibvirtChecks.memoryRoute(here, TUNNEL, vms.subList(0, 1)));
            for (LibvirtRoute other :
                    List.of(LibvirtRoute.to("xen+ssh://h1/system"), new LibvirtRoute(TUNNEL.libvirtd(), "tcp://h1"))) {
                assertEquals(Optional.empty(), LibvirtChecks.memoryRoute(here, other, vms));
            }
        }
    }

    private static LibvirtDomains.Domain vm(String name, int gib) {
        VmId id = VmId.parse(new UUID(1, gib).toString());
        return new LibvirtDomains.Domain(id, name, gib * 1024L, false, List.of(), false, List.of());
    }
}
