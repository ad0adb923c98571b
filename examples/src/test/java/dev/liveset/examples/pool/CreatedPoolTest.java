package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.liveset.LivesetException;
import dev.liveset.examples.CommandRun;
import dev.liveset.examples.ToolProcess;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Real daemons that are set up by {@code pool create} and {@code pool join}, on libvirt's mock driver. */
abstract class CreatedPoolTest {
    @TempDir
    Path directory;

    private final List<ToolProcess> daemons = new ArrayList<>();
    final CommandRun tool = new CommandRun();

    @BeforeEach
    void requireLibvirt() {
        try {
            LibvirtHypervisor.builder(directory).build().close();
        } catch (LivesetException e) {
            abort(e.getMessage());
        }
    }

    @AfterEach
    void endDaemons() throws InterruptedException {
        for (ToolProcess daemon : daemons) {
            daemon.close();
            daemon.awaitExit(30);
        }
    }

    static void assertSays(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }

    String config(String host) {
        return directory.resolve(host + ".conf").toString();
    }

    String run(int code, String host, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--config", config(host)));
        tool.out.getBuffer().setLength(0);
        tool.err.getBuffer().setLength(0);
        assertEquals(code, tool.run(arguments.toArray(String[]::new)), () -> tool.out + "\n" + tool.err);
        return tool.out + "" + tool.err;
    }

    String setUp(int code, String host, String name, String ip, String... words) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--name", name, "--address", freeAddress(ip), "--memory", "16 GiB", "--no-watchdog"));
        arguments.addAll(List.of(
                "--set",
                "state-dir=" + directory.resolve(host),
                "--set",
                "run-dir=" + directory.resolve("run-" + host)));
        return run(code, host, arguments.toArray(String[]::new));
    }

    static String freeAddress(String ip) throws IOException {
        try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getByName(ip))) {
            return ip + ":" + probe.getLocalPort();
        }
    }

    ToolProcess launch(String host) throws IOException {
        ToolProcess daemon = ToolProcess.start("host", "--config", config(host));
        daemons.add(daemon);
        return daemon;
    }

    static void awaitJoin(ToolProcess daemon) throws Exception {
        daemon.awaitLine(line -> line.endsWith(" joined"), 90);
    }

    ToolProcess start(String host) throws Exception {
        ToolProcess daemon = launch(host);
        awaitJoin(daemon);
        return daemon;
    }
}
