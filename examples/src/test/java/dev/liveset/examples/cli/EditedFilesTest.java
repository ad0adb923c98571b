package dev.liveset.examples.cli;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.daemon.control.Reply;
import dev.liveset.etcd.EtcdAccess;
import dev.liveset.examples.CommandRun;
import dev.liveset.io.FenceAgents;
import dev.liveset.io.libvirt.files.DomainFile;
import dev.liveset.observer.udp.UdpPoolObserver;
import dev.liveset.tools.xhad.XhadConf;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Saves every file that people edit in the ways of their editors. A byte order mark or CRLF must give the same result,
 * and another encoding the same result or a message that names UTF-8.
 */
class EditedFilesTest {
    private static final String VM = "6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b01";
    private static final String KEYS = "# Büro\n" + "5a".repeat(32) + "\n";
    private static final String XHAD = """
            <?xml version="1.0"?>
            <xhad-config version="1.0"><!-- Büro -->
            <common-config><GenerationUUID>%1$s</GenerationUUID><UDPport>1694</UDPport>
            <host><HostID>%1$s</HostID><IPaddress>127.0.0.1</IPaddress></host></common-config>
            <local-config><localhost><HostID>%1$s</HostID><HeartbeatInterface>lo</HeartbeatInterface>
            <StateFile>/dev/xvdh</StateFile></localhost></local-config>
            </xhad-config>
            """.formatted(VM);

    @TempDir
    Path directory;

    private interface Reader {
        Object read(Path file) throws Exception;
    }

    /** @param takesUtf16 whether a mark of UTF-16 is followed */
    private record Kind(String file, String text, boolean takesUtf16, Reader reader) {}

    private Stream<Kind> kinds() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init((KeyStore) null);
        byte[] certificate = ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
        byte[] key = KeyPairGenerator.getInstance("EC")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        return Stream.of(
                new Kind(
                        "pool.conf",
                        PoolFile.EXAMPLE.replaceFirst("(?m)^pool .*", "pool = Büro"),
                        true,
                        file -> describe(PoolFile.read(file).pool())),
                new Kind(
                        "host.conf",
                        "name = alpha\n" + HostFile.EXAMPLE.replace("/srv/domains", "/srv/Büro"),
                        true,
                        file -> HostFile.read(file, (name, value) -> Optional.empty())
                                .options()),
                new Kind(
                        "xhad.conf",
                        XHAD,
                        true,
                        file -> describe(
                                XhadConf.read(file, PoolConfig.Mode.INTEROP).pool())),
                new Kind("pool.key", KEYS, true, file -> PoolKeys.read(file).text()),
                new Kind(
                        "observer.key",
                        KEYS,
                        false,
                        file -> UdpPoolObserver.readKeys(file).stream()
                                .map(HexFormat.of()::formatHex)
                                .toList()),
                new Kind(
                        VM + ".xml",
                        "<domain type='kvm'>\n<name>Büro</name>\n<uuid>" + VM + "</uuid>\n</domain>\n",
                        false,
                        file -> new DomainFile(directory)
                                .parse(VmId.parse(VM))
                                .child("name")
                                .content()),
                new Kind("fence.conf", "agent = fence_ipmilan\npassword = Büro\n", true, EditedFilesTest::fenceOptions),
                new Kind(
                        "pool.csv",
                        "host;h1;8192\nhost;h2;8192\nvm;Büro;8192;h1\nvm;b;1024;h2\n",
                        true,
                        file -> run("whatif", file.toString())),
                new Kind("export.txt", VM + " name=Büro memory=512\n", true, this::imported),
                new Kind("etcd.password", "Büro\n", true, file -> call(EtcdAccess.class, "password", file)),
                new Kind(
                        "ca.pem",
                        pem("CERTIFICATE", certificate),
                        false,
                        file -> call(pemFiles(), "certificates", file)),
                new Kind("key.pem", pem("PRIVATE KEY", key), true, file -> call(pemFiles(), "privateKey", file)));
    }

    @TestFactory
    Stream<DynamicTest> shouldReadAFileHoweverItWasSaved() throws Exception {
        return kinds().map(kind -> dynamicTest(kind.file(), () -> {
            String windows = "\uFEFF" + kind.text().replace("\n", "\r\n");
            Object expected = read(kind, kind.text(), UTF_8);

            assertEquals(expected, read(kind, "\uFEFF" + kind.text(), UTF_8));
            assertEquals(expected, read(kind, windows.substring(1), UTF_8));
            assertEquals(expected, read(kind, windows, UTF_8));
            for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
                if (kind.takesUtf16()) {
                    assertEquals(expected, read(kind, windows, charset));
                }
                assertSameOrNamed(expected, kind, windows, charset);
                assertSameOrNamed(expected, kind, kind.text(), charset);
            }
            assertSameOrNamed(expected, kind, kind.text(), Charset.forName("windows-1252"));
            assertSameOrNamed(expected, kind, kind.text(), Charset.forName("UTF-32"));
        }));
    }

    private void assertSameOrNamed(Object expected, Kind kind, String text, Charset charset) throws Exception {
        try {
            assertEquals(expected, read(kind, text, charset), charset::name);
        } catch (IOException | LivesetException e) {
            assertTrue(e.getMessage().contains("UTF-8") && e.getMessage().contains(kind.file()), charset + ": " + e);
        }
    }

    private Object read(Kind kind, String text, Charset charset) throws Exception {
        Path file = Files.write(directory.resolve(kind.file()), text.getBytes(charset));
        return kind.reader().read(Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------")));
    }

    private static String describe(PoolConfig pool) {
        return pool.name() + pool.hosts();
    }

    private static String pem(String type, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }

    private static String run(String... arguments) throws IOException {
        CommandRun tool = new CommandRun();
        if (tool.run(arguments) != 0) {
            throw new IOException(tool.err.toString());
        }
        return tool.out.toString();
    }

    /** Returns what the daemon receives. */
    private String imported(Path file) throws IOException {
        Path state = directory.resolve("state");
        try (ControlSocket daemon = ControlSocket.open(state, words -> Reply.done(words.toString()))) {
            return run("vm", "import", file.toString(), "--state-dir", state.toString());
        }
    }

    private static Class<?> pemFiles() throws ClassNotFoundException {
        return Class.forName(EtcdAccess.class.getPackageName() + ".PemFiles");
    }

    /** The classes that read secrets show them to no other package. */
    private static Object call(Class<?> type, String method, Path file) throws Exception {
        try {
            return open(type.getDeclaredMethod(method, Path.class)).invoke(null, file);
        } catch (InvocationTargetException e) {
            throw (Exception) e.getCause();
        }
    }

    private static Object fenceOptions(Path file) throws Exception {
        Class<?> type = Class.forName(FenceAgents.class.getPackageName() + ".FenceDevice");
        try {
            return open(type.getDeclaredField("options"))
                    .get(open(type.getDeclaredConstructor(Path.class)).newInstance(file));
        } catch (InvocationTargetException e) {
            throw (Exception) e.getCause();
        }
    }

    private static <T extends AccessibleObject> T open(T member) {
        member.setAccessible(true);
        return member;
    }
}
