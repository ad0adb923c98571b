package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.fencing.PowerReport;
import dev.liveset.fencing.PowerReport.Status;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FenceAgentsTest {
    private static final int MACHINE = -7;
    private static final HostConfig BETA = new HostConfig(
            HostId.of(new UUID(1, 2)), "beta", List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)));

    @TempDir
    Path directory;

    private final List<Runnable> later = new ArrayList<>();
    private FenceAgents agents;

    private Path write(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rwx------"));
    }

    private Path script(String name, String text) throws IOException {
        return write(name, "#!/bin/sh\ncd \"${0%/*}\"\n" + text + "\n");
    }

    private boolean isOn() throws IOException {
        return Files.readString(directory.resolve("power")).startsWith("1");
    }

    private Status powerOff() throws InterruptedException {
        return agents.powerOff(BETA.id(), MACHINE).status();
    }

    @BeforeEach
    void connect() throws IOException {
        agents = new FenceAgents(directory, Duration.ofMinutes(2), later::add);
        write("power", "1");
        Path agent = script(
                "agent",
                "case $(cat) in *=off) echo 0 >power;; *=on) echo 1 >power;; *) grep -q 1 power || exit 2; esac");
        write("beta.conf", "agent = " + agent + "\npassword = sesame\n");
    }

    @Test
    void shouldUseOnlyOptionsThatHaveStoppedTheRightMachine() throws Exception {
        assertThrows(IOException.class, () -> agents.drill(BETA, MACHINE, () -> true));
        assertEquals(Status.SKIPPED, powerOff());
        agents.drill(BETA, MACHINE, this::isOn);
        Files.writeString(directory.resolve("beta.conf"), "plug = 2\n", StandardOpenOption.APPEND);
        assertFalse(agents.isDrilled(BETA.id(), MACHINE));
        assertEquals(Status.SKIPPED, powerOff());
        assertTrue(isOn());
    }

    @Test
    void shouldNotPassADrillOnToAnotherOrAnUnknownMachine() throws Exception {
        assertThrows(IOException.class, () -> agents.drill(BETA, 0, this::isOn));
        agents.drill(BETA, MACHINE, this::isOn);
        write("power", "0");
        assertEquals(Status.SKIPPED, agents.powerOff(BETA.id(), MACHINE + 2).status());
        assertEquals(Status.SKIPPED, agents.powerOff(BETA.id()).status());
        assertEquals(Status.ALREADY_OFF, powerOff());
    }

    @Test
    void shouldSwitchOnOnlyAHostThatItSwitchedOff() throws Exception {
        agents.drill(BETA, MACHINE, this::isOn);
        assertEquals(Status.CONFIRMED_OFF, powerOff());
        assertEquals(Status.ALREADY_OFF, powerOff());
        assertEquals(1, later.size());
        later.get(0).run();
        assertTrue(isOn());
    }

    @Test
    void shouldConfirmNothingByAFaultyAgentAndHideThePassword() throws Exception {
        agents.drill(BETA, MACHINE, this::isOn);
        script("agent", "cat");
        assertEquals(Status.UNCONFIRMED, powerOff());
        script("agent", "echo $# arguments, $(cat); exit 2");
        PowerReport report = agents.powerOff(BETA.id(), MACHINE);
        assertEquals(Status.FAILED, report.status());
        assertTrue(report.evidence().endsWith("0 arguments, password=*** action=off"), report::evidence);
        script("agent", "exec sleep 600");
        agents = new FenceAgents(directory, Duration.ofMillis(100), later::add);
        assertEquals(Status.FAILED, powerOff());
    }

    @Test
    void shouldRefuseAnOpenFileAndBadLines() throws Exception {
        Path file = Files.setPosixFilePermissions(
                directory.resolve("beta.conf"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThrows(IOException.class, () -> new FenceDevice(file));
        for (String text : List.of("agent=a\nsesame", "agent=a\nmissing-as-off=1", "password=sesame")) {
            write("beta.conf", text);
            assertFalse(assertThrows(IOException.class, () -> new FenceDevice(file))
                    .getMessage()
                    .contains("sesame"));
        }
    }

    @Test
    @Tag("slow")
    void shouldCutThePowerThroughIpmi() throws Exception {
        assumeTrue(
                Stream.of("/usr/sbin/fence_ipmilan", "/usr/bin/ipmi_sim", "/usr/bin/ipmitool")
                        .map(Path::of)
                        .allMatch(Files::isExecutable),
                "needs fence-agents, openipmi and ipmitool");
        int port;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path chassis = script("chassis", "case $1 in get) echo power:$(cat power);; set) echo $3 >power; esac");
        Path lan = write("lan", """
                name "beta"
                set_working_mc 0x20
                startlan 1
                addr 127.0.0.1 %d
                priv_limit admin
                allowed_auths_admin md5
                guid 00000000000000010000000000000002
                endlan
                chassis_control "%s"
                user 2 true "pool" "sesame" admin 10 md5
                """.formatted(port, chassis));
        Path board = write("board", "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 1 1 1 0x9f 1 1\nmc_enable 0x20\n");
        write(
                "beta.conf",
                "agent=/usr/sbin/fence_ipmilan\nip=127.0.0.1\nipport=" + port
                        + "\nlanplus=1\ncipher=3\nusername=pool\npassword=sesame\npower_wait=0\n");
        Process bmc = new ProcessBuilder(
                        "ipmi_sim", "-n", "-c", lan.toString(), "-f", board.toString(), "-s", directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            agents.drill(BETA, MACHINE, this::isOn); // ipmitool repeats its first packet until the simulator listens.
            assertTrue(isOn());
            assertEquals(Status.CONFIRMED_OFF, powerOff());
            assertFalse(isOn());
        } finally {
            bmc.destroyForcibly().waitFor();
        }
    }
}
