package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.io.libvirt.binding.Xml;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskAccessTest {
    @Test
    void shouldTryBothPortsOfACephMonitorUnlessOneIsGiven() {
        assertEquals(List.of(3300, 6789), DiskAccess.ports("rbd", Xml.named("host")));
        assertEquals(List.of(7000), DiskAccess.ports("rbd", Xml.named("host").with("port", "7000")));
    }
}
