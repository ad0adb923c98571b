package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtDomains;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.io.libvirt.LibvirtRoute;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** Two machines, h1 and h2, each with a private libvirtd, the hook and an adapter. They share their TPM state. */
final class LibvirtPair implements AutoCloseable {
    static final List<String> NAMES = List.of("h1", "h2");

    final LibvirtMachines machines;
    /** The VMs that the adapters are told to be in the pool. */
    final Set<VmId> pool = ConcurrentHashMap.newKeySet();

    final List<String> warnings = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final List<Process> power = new ArrayList<>();
    private final Map<String, LibvirtHypervisor> hosts = new HashMap<>();

    LibvirtPair(Path directory) throws Exception {
        this.directory = directory;
        machines = new LibvirtMachines(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x")); // swtpm drops root.
        for (String name : NAMES) {
            Path own = directory.resolve(name);
            link(root(name).resolve("etc/libvirt"), Files.createDirectories(own.resolve("etc")));
            link(root(name).resolve("var/lib/libvirt"), Files.createDirectories(own.resolve("lib")));
            link(own.resolve("lib/swtpm"), Files.createDirectories(directory.resolve("tpms")));
            try (LibvirtDomains setup = setup(name)) {
                setup.installHook();
            }
            // Its standard input is a pipe from here, so a machine ends with the test, however that ends.
            power.add(new ProcessBuilder(machines.around(name, id(name), List.of("cat")))
                    .inheritIO()
                    .redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start());
        }
        for (String name : NAMES) {
            await(() -> machines.virsh(name, "list") != null); // Only then does the machine have its own /run.
            link(
                    root(name).resolve("run"),
                    Path.of("/proc/" + power.get(NAMES.indexOf(name)).pid() + "/root/run"));
            startAgent(name);
        }
    }

    private static void link(Path link, Path target) throws IOException {
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, target);
    }

    static String id(String name) {
        return "00000000-0000-4000-8000-00000000000" + name.substring(1);
    }

    /** The machine's libvirt directories, as this process reaches them. */
    Path root(String name) {
        return directory.resolve(name).resolve("root");
    }

    private LibvirtHypervisor.Builder builder(String name) {
        return LibvirtHypervisor.builder(machines.definitions())
                .uri(machines.uri(name))
                .root(root(name))
                .patience(Duration.ofSeconds(30))
                .movesBy(to -> LibvirtRoute.to(machines.uri(to.name())))
                .warnings(warnings::add);
    }

    LibvirtDomains setup(String name) {
        return builder(name).domains();
    }

    LibvirtHypervisor host(String name) {
        return hosts.get(name);
    }

    ProcessHandle libvirtd(String name) {
        return power.get(NAMES.indexOf(name))
                .descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/libvirtd"))
                .findFirst()
                .orElseThrow();
    }

    void startAgent(String name) throws Exception {
        hosts.put(name, builder(name).build());
        host(name).attach(() -> Optional.of(pool));
        await(() -> host(name).look() != null);
    }

    /** Waits within the limit of the test. A missing file or a refusal by libvirt means "not yet". */
    static void await(Callable<Boolean> condition) throws Exception {
        IOException last = null;
        while (!Thread.interrupted()) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException e) {
                last = e;
            }
            LockSupport.parkNanos(200_000_000L);
        }
        throw new AssertionError("timed out", last);
    }

    static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
    }

    @Override
    public void close() {
        hosts.values().forEach(LibvirtHypervisor::close);
        power.forEach(Process::destroyForcibly);
        for (String name : NAMES) {
            root(name).resolve("run").toFile().delete();
        }
    }
}
