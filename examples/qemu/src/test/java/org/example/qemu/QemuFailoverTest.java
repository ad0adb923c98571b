package org.example.qemu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real guest in a pool of two processes. Its disk has no lock, so only the pool keeps it from running twice. */
@Tag("slow")
class QemuFailoverTest {
    private final List<Process> hosts = new ArrayList<>();
    private final List<ProcessHandle> children = new ArrayList<>();

    @TempDir
    Path shared;

    @Test
    void shouldMigrateAGuestAndRestartItWhenItsNewHostDies() throws Exception {
        Site site = new Site(shared);
        VmId vm = site.define(1, false).vm();
        start(site, 1);
        start(site, 2);
        runOn(1, 1);
        site.awaitTick(vm);
        assertTrue(isOn(1, vm));

        runOn(2, 2);
        assertEquals(1, site.awaitTick(vm).boots(), "the migration was live");
        assertFalse(isOn(1, vm));

        hosts.get(1).descendants().forEach(children::add);
        hosts.get(1).destroyForcibly(); // The guest runs on until the watchdog fires.
        Site.await("the guest boots again", () -> site.counts(vm).boots() == 2);
        assertFalse(isOn(2, vm));
        assertTrue(isOn(1, vm));
        assertEquals(0, site.awaitTick(vm).clashes());
    }

    private boolean isOn(int host, VmId vm) throws IOException {
        return new Guest(vm, shared.resolve("h" + host)).isAlive();
    }

    private void start(Site site, int host) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command =
                new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), TestHost.class.getName()));
        command.addAll(List.of(shared.toString(), "" + site.port(), "" + host));
        hosts.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(shared.resolve(host + ".log").toFile())
                .start());
    }

    private void runOn(int host, int commands) throws Exception {
        Process first = hosts.get(0);
        first.getOutputStream().write((host + "\n").getBytes(StandardCharsets.UTF_8));
        first.getOutputStream().flush();
        Site.await("the command is done", () -> {
            boolean isAlive = first.isAlive();
            List<String> log = Files.readAllLines(shared.resolve("1.log"));
            assertTrue(isAlive, () -> String.join("\n", log));
            return log.stream().filter("done"::equals).count() == commands;
        });
    }

    @AfterEach
    void endHosts() {
        hosts.forEach(host -> host.descendants().forEach(children::add));
        hosts.forEach(host -> host.destroyForcibly().onExit().join());
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
