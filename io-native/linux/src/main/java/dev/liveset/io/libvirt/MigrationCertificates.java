package dev.liveset.io.libvirt;

import dev.liveset.io.Finding;
import dev.liveset.io.libvirt.files.LibvirtPaths;
import dev.liveset.words.IoReason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks the files with which this host's QEMU encrypts a migration. The result is only advice: QEMU reads them at each
 * migration, and decides itself.
 */
final class MigrationCertificates {
    static final String RECIPE = "Follow \"Faster migration with TLS\" in the manual's page MIGRATION.";

    private static final Duration NOTICE = Duration.ofDays(30);
    private static final int LARGEST_FILE_BYTES = 1 << 20;
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** A file is unfit, or cannot be judged. */
    private static final class UnfitException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Finding finding;

        UnfitException(Finding finding) {
            super(finding.what());
            this.finding = finding;
        }
    }

    private record Expiry(String file, Instant time) {}

    private final Path root;
    private final String settings;
    private final String directory;

    private MigrationCertificates(Path root, String settings) {
        this.root = root;
        this.settings = settings;
        String special = "/etc/pki/libvirt-migrate";
        directory = setting("migrate_tls_x509_cert_dir")
                .or(() -> Optional.of(special).filter(name -> Files.exists(Path.of(root + name))))
                .or(() -> setting("default_tls_x509_cert_dir"))
                .orElse("/etc/pki/qemu");
    }

    /**
     * Returns the worst that can be said of the certificates.
     *
     * @param address the name or IP address at which the other hosts reach this one; empty if that is unknown
     */
    static Finding check(LibvirtPaths paths, String address, Instant now) {
        Path file = paths.root().resolve("etc/libvirt/qemu.conf");
        try {
            if (paths.isSession()) {
                return unchecked("libvirt runs in a user's session");
            }
            String settings = Files.notExists(file) ? "" : new String(read(file), StandardCharsets.UTF_8);
            return new MigrationCertificates(paths.root(), settings).judge(address, now);
        } catch (IOException e) {
            return unchecked(file + " cannot be read: " + IoReason.of(e));
        } catch (UnfitException e) {
            return e.finding;
        }
    }

    private static Finding unchecked(String why) {
        return new Finding(Finding.Level.OK, "Not checked: the certificates for migrations, because " + why + ".", "");
    }

    private Finding judge(String address, Instant now) throws UnfitException {
        boolean asksForCertificates = !setting("migrate_tls_x509_verify")
                .or(() -> setting("default_tls_x509_verify"))
                .orElse("1")
                .equals("0");
        List<X509Certificate> authorities = certificates("ca-cert.pem");
        List<Expiry> expiries = new ArrayList<>();
        for (String role : asksForCertificates ? List.of("server", "client") : List.of("server")) {
            String file = role + "-cert.pem";
            List<X509Certificate> chain = certificates(file);
            requirePresent(role + "-key.pem");
            expiries.add(requireValid("ca-cert.pem", issuer(file, chain, authorities), now));
            expiries.add(requireValid(file, chain.get(0), now));
            if (role.equals("server") && !address.isEmpty() && !mayName(chain.get(0), address)) {
                throw unfit(file, "is not made out to " + address);
            }
        }
        Expiry first = expiries.stream().min(Comparator.comparing(Expiry::time)).orElseThrow();
        if (first.time.isBefore(now.plus(NOTICE))) {
            return Finding.warning(
                    "VMs will not migrate after " + words(first.time) + ", when " + name(first.file) + " expires.",
                    RECIPE);
        } else if (!asksForCertificates) {
            return Finding.warning(
                    "QEMU accepts a migration's memory from a machine without a certificate.",
                    "Set migrate_tls_x509_verify = 1 in /etc/libvirt/qemu.conf, and restart libvirt.");
        }
        return Finding.ok("The certificates for migrations are valid until " + words(first.time) + ".");
    }

    /** The last assignment counts, as in libvirt. */
    private Optional<String> setting(String key) {
        return Pattern.compile("(?m)^\\s*" + key + "\\s*=\\s*(?:\"([^\"\\x00]*)\"|'([^'\\x00]*)'|(\\d+))")
                .matcher(settings)
                .results()
                .reduce((earlier, later) -> later)
                .map(found -> Optional.ofNullable(found.group(1))
                        .or(() -> Optional.ofNullable(found.group(2)))
                        .orElse(found.group(3)));
    }

    private String name(String file) {
        return directory + "/" + file;
    }

    private Path requirePresent(String file) throws UnfitException {
        Path path = Path.of(root + "/" + name(file));
        if (Files.notExists(path)) {
            throw unfit(file, "is missing");
        }
        return path;
    }

    private List<X509Certificate> certificates(String file) throws UnfitException {
        try {
            List<X509Certificate> found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(read(requirePresent(file))))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            if (found.isEmpty()) {
                throw unfit(file, "holds no certificate");
            }
            return found;
        } catch (CertificateException e) {
            throw unfit(file, "holds no certificate");
        } catch (IOException e) {
            // QEMU's user may have rights that this process lacks.
            throw new UnfitException(unchecked(name(file) + " cannot be read: " + IoReason.of(e)));
        }
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(LARGEST_FILE_BYTES);
        }
    }

    /** A renewed authority may stand beside its expired certificate, so the one that lasts longest counts. */
    private X509Certificate issuer(String file, List<X509Certificate> chain, List<X509Certificate> authorities)
            throws UnfitException {
        return authorities.stream()
                .filter(authority -> chain.stream().anyMatch(link -> hasSigned(authority, link)))
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .orElseThrow(() -> unfit(file, "was not signed by the authority in ca-cert.pem"));
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private Expiry requireValid(String file, X509Certificate certificate, Instant now) throws UnfitException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw unfit(file, "expired on " + words(until));
        } else if (now.isBefore(from)) {
            throw unfit(file, "is not valid before " + words(from) + " by this host's clock");
        }
        return new Expiry(file, until);
    }

    /** A certificate without alternative names is left to QEMU, which then looks at its subject. */
    private static boolean mayName(X509Certificate certificate, String address) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateException e) {
            return true;
        }
        return names == null || names.stream().anyMatch(name -> matches(name, address.toLowerCase(Locale.ROOT)));
    }

    private static boolean matches(List<?> alternative, String address) {
        String name = alternative.get(1).toString().toLowerCase(Locale.ROOT);
        if (alternative.get(0).equals(IP_ADDRESS)) {
            return name.equals(address.startsWith("[") ? spelledOut(address) : address);
        }
        boolean isCovered =
                name.startsWith("*.") && address.replaceFirst("^[^.]+", "*").equals(name);
        return alternative.get(0).equals(DNS_NAME) && (isCovered || name.equals(address));
    }

    /** Returns an IPv6 address as a certificate has it. The brackets keep it from being looked up as a name. */
    private static String spelledOut(String bracketed) {
        try {
            return InetAddress.getByName(bracketed).getHostAddress();
        } catch (UnknownHostException e) {
            return bracketed;
        }
    }

    private UnfitException unfit(String file, String fault) {
        return new UnfitException(
                Finding.problem("VMs cannot migrate with TLS, because " + name(file) + " " + fault + ".", RECIPE));
    }

    private static String words(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString().replace("T", " ").replace("Z", " UTC");
    }
}
