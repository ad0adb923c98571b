package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HangWatchTest {
    private static final VmId VM = new VmId(0, 1);

    @TempDir
    Path directory;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private long now;
    private String attributes = "";
    private String kind = "file";
    private String type = "xen";
    private final HangWatch watch = new HangWatch(
            vm -> Optional.of("<domain type='" + type + "'><devices><disk type='file' device='disk'><source " + kind
                    + "='" + directory + "/image' " + attributes + "/><target dev='vda'/></disk></devices></domain>"),
            source -> Optional.of(directory.resolve("image"))
                    .filter(any -> source.attribute("pool").equals("files")),
            tasks::add,
            () -> now);

    /** Runs a sweep, but not its probe. */
    private void look() {
        watch.onLook(Set.of(VM));
        tasks.removeLast().run();
        now += Math.max(HangWatch.INTERVAL_NANOS, HangWatch.HANGS_NANOS);
    }

    @Test
    void shouldReportADiskThatNeitherAnswersNorFails() throws IOException {
        Path image = Files.write(directory.resolve("image"), new byte[512]);
        look();
        assertTrue(watch.hangs(VM));
        tasks.remove().run();
        assertFalse(watch.hangs(VM));
        look();
        look();
        assertTrue(watch.hangs(VM));
        assertEquals(1, tasks.size());
        Files.delete(image);
        tasks.remove().run();
        assertFalse(watch.hangs(VM));
    }

    @Test
    void shouldReportAnNbdServerOnlyIfItHasAnsweredSinceTheStart() throws IOException {
        attributes = "protocol='nbd'";
        Files.write(directory.resolve("image"), new byte[512]);
        watch.probeNow(VM);
        tasks.remove().run();
        now += HangWatch.HANGS_NANOS;
        assertFalse(watch.hangs(VM));
        tasks.remove().run();

        look();
        assertTrue(watch.hangs(VM));
    }

    @ParameterizedTest
    @CsvSource({"file,''", "dev,''", "volume,pool='files'"})
    void shouldReportErrorsThatLastUntilTheDiskAnswers(String ofSource, String more) throws IOException {
        kind = ofSource;
        attributes = more;
        Path image = Files.createDirectory(directory.resolve("image")); // It can be opened, but not read.
        watch.probeNow(VM);
        tasks.remove().run();
        tasks.remove().run();
        assertFalse(watch.fails(VM));
        now += HangWatch.HANGS_NANOS;
        probe();
        assertTrue(watch.fails(VM));
        assertFalse(watch.hangs(VM));

        Files.delete(image);
        Files.write(image, new byte[512]);
        probe();
        assertFalse(watch.fails(VM));
    }

    @ParameterizedTest
    @CsvSource({"file,false", "dev,true"})
    void shouldMissOnlyADeviceBecauseAnOpenFileNeedsNoName(String ofSource, boolean fails) {
        kind = ofSource;
        probe();
        assertEquals(fails, watch.fails(VM));
    }

    @Test
    void shouldLeaveErrorsToQemu() {
        kind = "dev";
        type = "kvm";
        probe();
        assertFalse(watch.fails(VM));
    }

    @Test
    void shouldNotMissADeviceThatWasOnlyRenamed() throws IOException {
        kind = "dev";
        Path node = Files.write(directory.resolve("dm-3"), new byte[512]);
        Path name = Files.createSymbolicLink(directory.resolve("image"), node);
        probe();
        Files.move(name, directory.resolve("renamed"));
        probe();
        assertFalse(watch.fails(VM));

        Files.delete(node);
        probe();
        assertTrue(watch.fails(VM));
    }

    @Test
    void shouldNotProbeAVolumeThatIsNoFile() {
        kind = "volume";
        attributes = "pool='rbd'";
        look();
        assertEquals(0, tasks.size());
    }

    private void probe() {
        look();
        tasks.remove().run();
    }

    @Test
    void shouldNotProbeADiskThatNoRescuerChecks() {
        attributes = "startupPolicy='optional'";
        look();
        assertEquals(0, tasks.size());
    }

    @Test
    void shouldLetTheKernelNoticeAServerThatHasForgottenTheConnection() throws IOException {
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            Xml host = Xml.parse(
                    "host", "<host name='127.0.0.1' port='" + server.socket().getLocalPort() + "'/>");
            try (SocketChannel channel = DiskAccess.open("nbd", host)) {
                assertTrue(channel.getOption(StandardSocketOptions.SO_KEEPALIVE));
                for (SocketOption<?> option : channel.supportedOptions()) {
                    if (option.name().equals("TCP_KEEPIDLE")) {
                        assertEquals(1, channel.getOption(option));
                    }
                }
            }
        }
    }

    @Test
    void shouldNotPassAnNbdServerThatOnlyAcceptsTheConnection() throws IOException {
        Path socket = directory.resolve("s");
        Xml source = Xml.parse("source", "<source protocol='nbd'><host socket='" + socket + "'/></source>");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            FutureTask<Void> check = new FutureTask<>(() -> {
                DiskAccess.checkSource(source);
                return null;
            });
            new Thread(check).start();
            server.accept().close();
            assertTrue(assertThrows(ExecutionException.class, check::get).getCause() instanceof IOException);
        }
    }
}
