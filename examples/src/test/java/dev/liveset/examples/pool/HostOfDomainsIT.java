package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.PoolOfOne;
import dev.liveset.examples.ToolProcess;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host whose VMs are domains of libvirt's mock driver, which needs no libvirtd. */
@Timeout(120)
@Tag("slow")
class HostOfDomainsIT {
    private static final String WEB = "11111111-2222-4333-8444-555555555555";

    @TempDir
    Path directory;

    private PoolOfOne pool;

    @BeforeEach
    void format() throws Exception {
        try {
            LibvirtHypervisor.builder(directory).build().close();
        } catch (LivesetException e) {
            abort(e.getMessage());
        }
        pool = new PoolOfOne(directory);
        pool.format();
    }

    private static void line(ToolProcess host, String expression) throws InterruptedException {
        host.awaitLine(line -> line.matches("\\d+\\.\\d " + expression), 40);
    }

    @Test
    void shouldRunADomainByItsNameAndSayThatItIsNotArmed() throws Exception {
        Path domains = Files.createDirectory(directory.resolve("domains"));
        Files.writeString(domains.resolve(WEB + ".xml"), """
                <domain type='test'>
                  <name>web</name>
                  <uuid>%s</uuid>
                  <memory unit='MiB'>64</memory>
                  <os><type>hvm</type></os>
                </domain>
                """.formatted(WEB));
        // The test driver runs a domain of its own, whose 8 GiB count.
        try (ToolProcess host = ToolProcess.start(
                pool.host("--memory", "9 GiB", "--domains", domains.toString(), "--libvirt", "test:///default"))) {
            line(host, "online, liveset lab1, master lab1, not armed, runs .*");
            pool.order("ha on");
            Reply unknown = pool.ask("vm add mail 64 MiB");
            assertNotEquals(0, unknown.code());
            assertTrue(unknown.text().endsWith(" defines no domain 'mail'; it has web."), unknown::text);
            pool.order("vm add web 64 MiB");
            pool.order("vm start web");
            line(host, "web started");
            line(host, "online, .*, runs .*web.*");
            pool.order("vm stop web");
            line(host, "web stopped");
        }
    }
}
