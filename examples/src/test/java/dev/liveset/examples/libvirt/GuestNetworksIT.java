package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.within;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real libvirt networks and bridges, in the network namespace of the pair. */
@Tag("release")
class GuestNetworksIT extends OperatorStory {
    /** Outlasts the minute after which a link counts as steady, and a call to a libvirtd that hangs. */
    private static final Duration OUTAGE = Duration.ofSeconds(80);

    @ParameterizedTest
    @CsvSource({"nat, <forward mode='nat'/>, 192.0.2.1, uses NAT", "alone, '', 198.51.100.1, is isolated"})
    void shouldObjectToANetworkThatEndsAtItsHost(String name, String forward, String address, String objection)
            throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/sbin/iptables")), "needs iptables");
        assumeTrue(Files.exists(Path.of("/usr/sbin/dnsmasq")), "needs dnsmasq-base");
        new GuestCables(pair).lay();
        String xml = "<network><name>%s</name>%s<bridge name='%1$s0'/><ip address='%s' prefix='24'/></network>"
                .formatted(name, forward, address);
        Path network = Files.writeString(directory.resolve("network.xml"), xml);
        pair.type(
                "h1", "virsh net-define %s && virsh net-autostart %s && virsh net-start %2$s".formatted(network, name));
        String vm = name + "-vm";
        String bridged = name + "-bridged";
        define("h1", vm, GuestCables.CARD.replace("lan", name));
        define("h1", bridged, "<interface type='bridge'><source bridge='" + name + "0'/></interface>");
        pair.type("h1", "virsh start " + vm);

        for (String refused : new String[] {vm, bridged}) {
            String answer = pair.type("h1", "! liveset vm protect " + refused).replaceAll("\\s+", " ");
            assertHas(answer, objection);
            assertHas(answer, "local-network");
        }
        pair.type("h1", "liveset vm protect --anyway=local-network " + vm);
        assertHas(pair.attempt("h1", "liveset doctor --here").replaceAll("\\s+", " "), name + " " + objection);
        powerOff(vm);
        pair.type("h1", "liveset vm unprotect " + vm);
    }

    @Test
    void shouldKeepTheAlertForADeadUplinkWhileLibvirtdHangs() throws Exception {
        GuestCables cables = new GuestCables(pair);
        cables.lay();
        define("h1", "wired", GuestCables.CARD);
        pair.type("h1", "liveset vm protect wired");
        cables.pull("h2");

        pair.type("h2", "kill -STOP $(cat /run/libvirtd.pid)");
        Files.setLastModifiedTime(shared("wired", ".xml"), FileTime.from(Instant.now())); // Makes a check due.
        boolean hasEnded = within(OUTAGE, () -> !cables.isReported("h2"));
        pair.type("h2", "kill -CONT $(cat /run/libvirtd.pid)");

        assertFalse(hasEnded, "the alert has ended, although the cable is still out");
    }
}
