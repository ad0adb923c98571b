package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibvirtSettingsTest {
    @Test
    void shouldRouteOnlyToAUri() {
        assertEquals(new LibvirtRoute("qemu+tls://h2/system", null), LibvirtRoute.to("qemu+tls://h2/system"));
        assertThrows(LivesetException.class, () -> LibvirtRoute.to("h2"));
    }

    @Test
    void shouldGiveUpOnALibvirtdThatHangs(@TempDir Path directory) throws IOException {
        LibvirtLibrary.assume();
        try (ServerSocketChannel hanging = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hanging.bind(UnixDomainSocketAddress.of(directory.resolve("libvirtd")));
            try (LibvirtHypervisor hypervisor = LibvirtHypervisor.builder(directory)
                    .uri("qemu+unix:///system?socket=" + directory.resolve("libvirtd"))
                    .withoutHook()
                    .patience(Duration.ofMillis(50))
                    .build()) {
                String why = assertThrows(Exception.class, hypervisor::running).getMessage();
                assertTrue(why.contains("does not answer"), why);
            }
        }
    }
}
