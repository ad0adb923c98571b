package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.ToolProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the steps of TROUBLESHOOTING that need a stopped pool. The second host is in no configuration file. */
@Timeout(240)
@Tag("release")
class TroubleshootingIT extends CreatedPoolTest {
    private static final List<String> HOSTS = List.of("alpha", "beta");

    private final List<ToolProcess> running = new ArrayList<>();
    private Path statefile;
    private String export;

    @BeforeEach
    void createAPoolWithAVm() throws Exception {
        Path shared = directory.resolve("shared");
        statefile = shared.resolve("statefile");
        String mock = "libvirt=test:///default";
        String[] create = {"pool", "create", shared.toString(), "--timings", "fast", "--set", mock};
        String created = setUp(0, "alpha", "alpha", "127.0.0.41", create);
        running.add(start("alpha"));
        run(0, "alpha", "ha", "on");
        run(0, "alpha", "vm", "protect", "test", "order=2");
        addBeta(created);
        run(0, "alpha", "host", "set", "beta", "rack=b2");
        export = run(0, "alpha", "vm", "export");
    }

    private void addBeta(String instructions) throws Exception {
        String token = instructions.substring(instructions.indexOf("lvt1-")).strip();
        setUp(0, "beta", "beta", "127.0.0.42", "pool", "join", token);
        running.add(start("beta"));
    }

    private void edit(String host, String setting, Object value) throws IOException {
        Path file = Path.of(config(host));
        Files.write(
                file,
                Files.readAllLines(file).stream()
                        .map(line -> line.startsWith(setting + " ") ? setting + " = " + value : line)
                        .toList());
    }

    private void stopThePool() throws Exception {
        run(0, "alpha", "pool", "off");
        for (ToolProcess daemon : running) {
            daemon.signal("TERM");
            assertEquals(0, daemon.awaitExit(60), daemon::output);
        }
    }

    private void startBoth() throws Exception {
        ToolProcess alpha = launch("alpha");
        start("beta");
        awaitJoin(alpha);
    }

    private void setPoolState(String state) {
        String key = directory.resolve("alpha.key").toString();
        assertEquals(
                0,
                tool.run("statefile", "set-pool-state", statefile.toString(), state, "--force", "--key-file", key),
                tool.err::toString);
    }

    /** The pool is whole if it takes a command, and has the settings that it had at first. */
    private void assertThePoolIsBack() {
        run(0, "beta", "host", "set", "beta", "rack=b2");
        assertEquals(export, run(0, "beta", "vm", "export"));
        assertSays("2 of 2 hosts online", run(0, "beta", "status"));
    }

    @Test
    void shouldRebuildAStatefileThatIsLostWhileAllHostsAreDown() throws Exception {
        Path list = Files.writeString(directory.resolve("vms.txt"), export);
        endDaemons();
        Files.delete(statefile);

        UUID generation = UUID.randomUUID();
        for (String host : HOSTS) {
            edit(host, "generation", generation);
            edit(host, "statefile", statefile.resolveSibling("statefile2"));
        }
        assertEquals(0, tool.run("format", "--pool", config("alpha")), tool.err::toString);
        start("alpha");
        addBeta(run(0, "alpha", "pool", "token"));
        assertSays("pool ha=no", run(0, "beta", "vm", "export"));
        run(0, "beta", "vm", "import", list.toString());

        assertThePoolIsBack();
    }

    @Test
    void shouldRebuildAStatefileThatIsLostTogetherWithTheFirstHost() throws Exception {
        run(0, "alpha", "host", "set", "alpha", "rack=a1");
        Path list = Files.writeString(directory.resolve("vms.txt"), run(0, "alpha", "vm", "export"));
        endDaemons();
        Files.delete(statefile);

        Path file = Path.of(config("beta"));
        String text = Files.readString(file);
        String id = text.replaceFirst("(?s).*\nid += (\\S+).*", "$1");
        Files.writeString(
                file, text.replaceFirst("host\\.alpha .*", "host.beta = " + id + " " + freeAddress("127.0.0.42")));
        edit("beta", "generation", UUID.randomUUID());
        edit("beta", "statefile", statefile.resolveSibling("statefile2"));
        assertEquals(0, tool.run("format", "--pool", config("beta")), tool.err::toString);
        start("beta");
        assertSays("There is no host 'alpha'", run(2, "beta", "vm", "import", list.toString()));
        Files.writeString(list, Files.readString(list).replaceFirst("(?m)^host alpha .*\n", ""));
        run(0, "beta", "vm", "import", list.toString());

        assertSays("order=2", run(0, "beta", "vm", "export"));
    }

    @Test
    void shouldReturnToASnapshot() throws Exception {
        Path snapshot = Files.copy(statefile, directory.resolve("snapshot"));
        run(0, "alpha", "vm", "set", "test", "order=3");

        stopThePool();
        Files.copy(snapshot, statefile, StandardCopyOption.REPLACE_EXISTING);
        for (String host : HOSTS) {
            Files.delete(directory.resolve(host).resolve("high-water"));
        }
        startBoth();

        assertThePoolIsBack();
    }

    /** LIBVIRT has these steps, for new storage at the path of the old one. */
    @Test
    void shouldRunOnACopyOfTheWholeShare() throws Exception {
        stopThePool();
        Path old = Files.move(statefile.getParent(), directory.resolve("old-share"));
        Process copy = new ProcessBuilder(
                        "cp", "-a", old.toString(), statefile.getParent().toString())
                .start();
        assertEquals(0, copy.waitFor());
        startBoth();

        assertThePoolIsBack();
    }

    @Test
    void shouldEnableAStoppedPoolAgain() throws Exception {
        endDaemons();
        setPoolState("INVALID");
        launch("alpha").awaitLine(line -> line.contains("HA is not enabled on this statefile"), 60);
        endDaemons();

        setPoolState("ACTIVE");
        startBoth();

        assertThePoolIsBack();
    }
}
