package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The channel in a network namespace that ends with its process, so that nothing of this machine is touched. */
@Timeout(60)
class UdpHeartbeatChannelInNamespaceTest {
    /** A bridge with a cable, and with a tap that a VM holds open: that keeps the bridge's own carrier. */
    private static final String NETWORK = """
            set -e
            mount -t sysfs sysfs /sys
            ip link set lo up
            ip link add br0 type bridge
            ip link add near type veth peer name far
            ip link set near master br0
            ip tuntap add tap0 mode tap
            ip link set tap0 master br0
            for link in br0 near far tap0; do ip link set $link up; done
            ip addr add 10.99.0.1/24 dev br0
            """;

    /** Goes on as another program, which has the tap open then. */
    private static final String HOLD_TAP = """
            import fcntl, os, struct, sys
            tap = os.open('/dev/net/tun', os.O_RDWR)
            fcntl.ioctl(tap, 0x400454ca, struct.pack('16sH', b'tap0', 0x1002))
            os.set_inheritable(tap, True)
            os.execvp(sys.argv[1], sys.argv[1:])
            """;

    /** What the program says there, and everything that goes wrong. */
    private static String inNamespace(String... program) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount", "sh", "-c"));
        command.addAll(List.of(NETWORK + "exec python3 -c \"$0\" \"$@\"", HOLD_TAP));
        command.addAll(List.of(program));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? said : "failed: " + said;
    }

    @Test
    @Tag("slow")
    void shouldTellOfAMissingRouteAndOfACableThatIsOutBelowABridge() throws Exception {
        String ready;
        try {
            ready = inNamespace("echo", "ready");
        } catch (IOException e) {
            ready = e.getMessage();
        }
        assumeTrue(ready.equals("ready\n"), "needs root, unshare, ip with bridges and taps, and python3: " + ready);
        String said = inNamespace(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                NamespaceHost.class.getName());
        assertEquals("""
                Heartbeats from 10.99.0.1 to h3 (10.98.0.3) cannot be sent: Network is unreachable; add a route to that address on this host.
                plugged true
                pulled true
                """, said);
    }
}
