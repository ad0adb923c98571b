package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.binding.LibvirtException.Outcome;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LibvirtLinksTest {
    @TempDir
    Path directory;

    @BeforeAll
    static void needLibvirt() {
        LibvirtLibrary.assume();
    }

    private LibvirtLinks link() {
        String uri = "qemu+unix:///system?socket=" + directory.resolve("libvirtd");
        return new LibvirtLinks(uri, Duration.ofMillis(50), Map.of());
    }

    private static LibvirtException refusal(LibvirtLinks link) {
        LibvirtException trouble = assertThrows(LibvirtException.class, () -> link.ask(Domains::active));
        assertEquals(Outcome.NOT_ASKED, trouble.outcome());
        return trouble;
    }

    private static long connecting() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("libvirt-connect"))
                .count();
    }

    @Test
    void shouldSayWhatLibvirtSaysWhenNoLibvirtdIsThere() {
        try (LibvirtLinks link = new LibvirtLinks(
                "qemu+unix:///system?socket=" + directory.resolve("nobody"), Duration.ofSeconds(30), Map.of())) {
            String why = refusal(link).getMessage();
            assertTrue(why.startsWith("libvirtd cannot be reached: ") && why.contains("nobody"), why);
        }
    }

    @Test
    void shouldNotPileUpConnectionsToALibvirtdThatHangs() throws IOException {
        try (ServerSocketChannel hanging = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hanging.bind(UnixDomainSocketAddress.of(directory.resolve("libvirtd")));
            try (LibvirtLinks link = link()) {
                for (int i = 0; i < 9; i++) {
                    String why = refusal(link).getMessage();
                    assertTrue(why.endsWith("accepts connections but does not answer"), why);
                }
                assertEquals(4, connecting(), "one attempt for each connection");
            }
        }
    }

    @Test
    void shouldFailAfterItsEnd() {
        LibvirtLinks link = link();
        link.close();
        assertEquals("the connections to libvirtd were closed", refusal(link).getMessage());
    }
}
