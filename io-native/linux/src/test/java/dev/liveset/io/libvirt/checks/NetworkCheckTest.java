package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.io.libvirt.Objection;
import dev.liveset.io.libvirt.StartProblem;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.LibvirtLinks;
import dev.liveset.io.libvirt.binding.Xml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows network cards through the networks of libvirt's mock driver and a copy of the kernel's directories. */
class NetworkCheckTest {
    private static final String NETWORKS = """
        <node>
          <network><name>nat</name><forward mode='nat'/><bridge name='virbr0'/><ip address='192.0.2.1' prefix='24'/></network>
          <network><name>routed</name><forward mode='route'/><bridge name='virbr1'/><ip address='198.51.100.1' prefix='24'/></network>
          <network><name>open</name><forward mode='open'/><bridge name='virbr2'/><ip address='203.0.113.1' prefix='24'/></network>
          <network><name>isolated</name><bridge name='virbr3'/></network>
          <network><name>joined</name><bridge name='virbr4'/></network>
          <network><name>lan</name><forward mode='bridge'/><bridge name='br0'/></network>
          <network><name>pool</name><forward mode='bridge'><interface dev='eth0'/><interface dev='eth1'/></forward></network>
        </node>
        """;

    @TempDir
    Path directory;

    private LibvirtLinks libvirtd;
    private Carriers carriers;
    private long nowNanos;

    @BeforeEach
    void buildHost() throws IOException {
        LibvirtLibrary.assume();
        Path node = Files.writeString(directory.resolve("node.xml"), NETWORKS);
        libvirtd = new LibvirtLinks("test://" + node, Duration.ofMinutes(1), Map.of());
        carriers = new Carriers(directory);
        Files.createFile(link("vnet0").resolve("tun_flags"));
        Files.writeString(link("dummy0").resolve("flags"), "0x82\n");
        link("vxlan0");
        for (String card : List.of("eth0", "eth1")) {
            Files.createDirectory(link(card).resolve("device"));
        }
        link("bond0", "eth0", "eth1");
        link("bond0.7", "bond0");
        link("veth0");
        link("ovsbr0");
        bridge("br0", "bond0.7", "vnet0", "veth0");
        bridge("inner", "vnet0", "dummy0");
        bridge("empty");
        for (String bridge : List.of("virbr0", "virbr1", "virbr2", "virbr3")) {
            bridge(bridge, "vnet0");
        }
        bridge("virbr4", "vxlan0");
    }

    @AfterEach
    void disconnect() {
        if (libvirtd != null) {
            libvirtd.close();
        }
    }

    private Path link(String name, String... below) throws IOException {
        Path link = Files.createDirectories(directory.resolve(name));
        Files.writeString(link.resolve("flags"), "0x1003\n");
        for (String lower : below) {
            Files.createDirectory(link.resolve("lower_" + lower));
        }
        setCarrier(name, true);
        return link;
    }

    private void bridge(String name, String... ports) throws IOException {
        Files.createDirectory(link(name, ports).resolve("bridge"));
    }

    private void setCarrier(String name, boolean isThere) throws IOException {
        Files.writeString(directory.resolve(name).resolve("carrier"), isThere ? "1\n" : "0\n");
    }

    private static Xml card(String type, String content) throws IOException {
        return Xml.parse("a card", "<interface type='" + type + "'>" + content + "</interface>");
    }

    private Map<String, Boolean> uplinks(String type, String source) throws Exception {
        NetworkCheck check = new NetworkCheck(libvirtd, directory);
        check.of(card(type, "<source " + source + "/>"));
        nowNanos += Duration.ofSeconds(4).toNanos();
        return carriers.of(check.devices(), nowNanos);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            network | <source network='nat'/>      | the libvirt network nat uses NAT, so it ends at this host
            network | <source network='routed'/>   | the libvirt network routed is routed, so it ends at this host
            network | <source network='open'/>     | the libvirt network open is routed, so it ends at this host
            network | <source network='isolated'/> | the libvirt network isolated is isolated, so it ends at this host
            bridge  | <source bridge='virbr0'/>    | the libvirt network nat uses NAT, so it ends at this host
            user    | <portForward proto='tcp'/>   | its user-mode network forwards ports of this host only
            user    | <model type='virtio'/>       |
            network | <source network='joined'/>   |
            network | <source network='lan'/>      |
            network | <source network='pool'/>     |
            bridge  | <source bridge='br0'/>       |
            bridge  | <source bridge='inner'/>     |
            direct  | <source dev='eth0'/>         |
            """)
    void shouldObjectToANetworkThatEndsAtThisHost(String type, String content, String objection) throws Exception {
        List<String> found = new NetworkCheck(libvirtd, directory)
                .of(card(type, content)).stream()
                        .filter(problem -> problem.objection() == Objection.LOCAL_NETWORK)
                        .map(StartProblem::what)
                        .toList();

        assertEquals(objection == null ? List.of() : List.of(objection), found);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            bridge  | bridge='br0'               | br0
            bridge  | network='lan' bridge='br0' | lan
            network | network='lan'              | lan
            network | network='pool'             | pool
            direct  | dev='bond0' mode='bridge'  | bond0
            direct  | dev='bond0.7'              | bond0.7
            """)
    void anUplinkWorksUntilItsLastCableIsOut(String type, String source, String name) throws Exception {
        assertEquals(Map.of(name, true), uplinks(type, source));
        setCarrier("eth0", false);
        assertEquals(Map.of(name, true), uplinks(type, source));
        setCarrier("eth1", false);
        assertEquals(Map.of(name, false), uplinks(type, source));
        List<StartProblem> problems = new NetworkCheck(libvirtd, directory).of(card(type, "<source " + source + "/>"));
        assertEquals(
                List.of(StartProblem.Effect.RISK),
                problems.stream()
                        .filter(problem -> problem.what().equals("the uplink of " + name + " is down"))
                        .map(StartProblem::effect)
                        .toList());
        setCarrier("eth0", true);
        assertEquals(Map.of(name, true), uplinks(type, source));
    }

    @ParameterizedTest
    @CsvSource({"bond0", "bond0.7", "br0"})
    void aLayerThatIsDownBreaksTheUplinkDespiteItsCables(String layer) throws Exception {
        Files.delete(directory.resolve(layer).resolve("carrier")); // That of an interface that is off cannot be read.

        assertEquals(Map.of("br0", false), uplinks("bridge", "bridge='br0'"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            bridge  | bridge='inner'
            bridge  | bridge='empty'
            bridge  | bridge='ovsbr0'
            network | network='nat'
            direct  | dev='eth0' mode='passthrough'
            """)
    void shouldSayNothingWhereNoUplinkCanBeSeen(String type, String source) throws Exception {
        for (String link : List.of("inner", "empty", "ovsbr0", "virbr0", "dummy0", "eth0")) {
            setCarrier(link, false);
        }

        assertEquals(Map.of(), uplinks(type, source));
    }

    @Test
    void shouldFindTheCardThatHasReplacedADeadOne() throws Exception {
        bridge("br1", "eth0");
        assertEquals(Map.of("br1", true), uplinks("bridge", "bridge='br1'"));

        setCarrier("eth0", false);
        Files.move(directory.resolve("br1/lower_eth0"), directory.resolve("br1/lower_eth1"));

        assertEquals(Map.of("br1", true), uplinks("bridge", "bridge='br1'"));
    }
}
