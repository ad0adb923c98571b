package dev.liveset.io.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalAddressesTest {
    private static LocalAddresses.Link on(String device, String address) throws IOException {
        return new LocalAddresses.Link(device, InetAddress.getByName(address), 23);
    }

    @Test
    void shouldChooseAnAddressOrAskForOne() throws IOException {
        LocalAddresses.Link first = on("eth0", "10.0.0.1");
        LocalAddresses.Link second = on("eth1", "10.0.2.1");
        List<LocalAddresses.Link> both = List.of(first, second);

        assertEquals(second.address(), LocalAddresses.choose(both, List.of(second.address()), "eth0"));
        assertEquals(first.address(), LocalAddresses.choose(both, List.of(InetAddress.getLoopbackAddress()), "eth0"));
        assertEquals(second.address(), LocalAddresses.choose(List.of(second), List.of(), ""));
        assertTrue(assertThrows(LivesetException.class, () -> LocalAddresses.choose(both, List.of(), ""))
                .getMessage()
                .contains("10.0.0.1, 10.0.2.1"));
        assertEquals(second.address(), LocalAddresses.beside(InetAddress.getByName("10.0.3.9"), both));
        assertThrows(LivesetException.class, () -> LocalAddresses.beside(InetAddress.getByName("10.0.4.9"), both));
    }
}
