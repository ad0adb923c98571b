package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.CliPool.Answer;
import dev.liveset.examples.ToolProcess;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A root shell in which the manual's paths can be used as they stand, because they lead into the test's directory. */
final class PrivateMachine implements AutoCloseable {
    static final Path SOURCES = Path.of("src/test/resources/ways").toAbsolutePath();

    final String name;
    final String address;

    private final Path directory;
    private final Path share;
    private final ToolProcess shell;

    /** @param libvirt null for a machine without libvirtd */
    PrivateMachine(Path pool, String name, String address, LibvirtMachines libvirt) throws IOException {
        this.name = name;
        this.address = address;
        directory = Files.createDirectories(pool.resolve(name));
        share = Files.createDirectories(pool.resolve("mnt"));
        List<String> command = new ArrayList<>(
                List.of("sh", SOURCES.resolve("machine").toString(), directory.toString(), share.toString()));
        command.addAll(libvirt == null ? List.of("sh") : libvirt.around(name, UUID.randomUUID() + "", List.of("sh")));
        shell = ToolProcess.of(command.toArray(String[]::new));
        if (libvirt != null) {
            shell.order("ln -s " + directory.resolve("libvirt-sock") + " /run/libvirt/");
            shell.order("until virsh -c qemu:///system version >/dev/null 2>&1; do sleep 0.5; done");
        }
    }

    /** Returns where the test finds a file of the machine's {@code /var/lib} or {@code /mnt}. */
    Path path(String inside) {
        return Path.of(inside.replaceFirst("^/var/lib", directory + "/var-lib").replaceFirst("^/mnt", share + ""));
    }

    Answer attempt(String script) throws Exception {
        int line = shell.lineCount();
        shell.order("{ " + script + "\n} </dev/null >said 2>&1; echo $?");
        int code = Integer.parseInt(shell.awaitLine(line, any -> true, 150));
        return new Answer(code, Files.readString(directory.resolve("said")));
    }

    String type(String script) throws Exception {
        Answer answer = attempt(script);
        assertEquals(0, answer.code(), () -> script + "\n" + answer.text());
        return answer.text();
    }

    /** Starts the host's process, whose id is then {@code $host}. */
    void start(String command) throws Exception {
        type(command + " >host.log 2>&1 & host=$!");
    }

    String log() throws IOException {
        Path log = directory.resolve("host.log");
        return "\n" + name + ":\n" + (Files.exists(log) ? Files.readString(log) : shell.output());
    }

    @Override
    public void close() {
        shell.close();
    }
}
