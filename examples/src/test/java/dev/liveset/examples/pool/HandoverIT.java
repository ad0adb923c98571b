package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.daemon.commands.Handover;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three hosts on one machine whose agents crash, are started again and are all restarted, under a VM that runs on. */
@Timeout(400)
@Tag("release")
class HandoverIT {
    private static final String POOL = """
            pool       = Trial
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b78
            statefile  = statefile
            vms        = 10
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:21695
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:21695
            host.gamma = 00000000-0000-4000-8000-00000000000c 127.0.0.3:21695
            """;

    /** Starts a host's agent, also when one runs. */
    private static final String BEGIN = """
            #!/bin/bash
            setsid liveset host --config pool.conf --name $1 --state-dir $1 >>$1.log 2>&1 </dev/null &
            echo $! >$1.pid
            """;

    @TempDir
    Path directory;

    private CliPool hosts;

    @BeforeEach
    void startThePool() throws Exception {
        hosts = new CliPool(directory, List.of("bash", "-c"));
        hosts.program("begin", BEGIN);
        Files.writeString(directory.resolve("pool.conf"), POOL);
        hosts.done("liveset format --pool pool.conf && begin alpha && begin beta && begin gamma");
        hosts.await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        hosts.done("liveset ha on --state-dir alpha && liveset vm add web 64 MiB --state-dir alpha"
                + " && liveset vm start web beta --state-dir alpha");
        hosts.await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*web +running +beta.*"));
    }

    @AfterEach
    void endTheHosts() throws Exception {
        hosts.end();
    }

    private void suspendAsASlowSuccessorWould(String host) {
        Path state = directory.resolve(host);
        String digest = PoolFile.read(directory.resolve("pool.conf")).pool().digest();
        Reply ready = ControlClient.ask(state, List.of("host", Handover.READY, digest));
        assertEquals(0, ready.code(), ready::text);
        // The process ends without an answer.
        assertThrows(
                LivesetException.class,
                () -> ControlClient.ask(state, List.of("host", Handover.NOW, Handover.SUSPEND)));
    }

    @Test
    void shouldLetTheVmRunOnWhateverHappensToTheAgents() throws Exception {
        List<String> first = hosts.instances();
        assertEquals(1, first.size(), first::toString);
        hosts.done("kill -9 $(cat beta.pid); begin beta");
        hosts.await("liveset status --state-dir beta", text -> text.contains("3 of 3 hosts online"));
        assertEquals(first, hosts.instances(), "after a crash");

        hosts.done("liveset host restart --state-dir beta --by 'begin beta'");
        assertEquals(first, hosts.instances(), "after a restart");

        suspendAsASlowSuccessorWould("beta");
        hosts.await("liveset status --state-dir alpha", text -> text.matches("(?s).*beta +suspended.*"));
        hosts.done("begin beta");
        hosts.await("liveset status --state-dir beta", text -> text.contains("3 of 3 hosts online"));
        assertEquals(first, hosts.instances(), "after a slow restart");

        CliPool.Answer misspelt =
                hosts.type("liveset host --config pool.conf --name beta --state-dir beta --vm-program /no/such");
        assertTrue(misspelt.code() != 0 && misspelt.text().contains("/no/such"), misspelt::text);
        hosts.done("kill -0 $(cat beta.pid) && liveset status --state-dir beta");
        CliPool.Answer trial = hosts.type("liveset upgrade --restart --state-dir alpha --reach false");
        assertTrue(trial.code() != 0 && trial.text().contains("--restart-by"), trial::text);

        // A run that was given up long ago counts for nothing, and a host in maintenance holds nothing up.
        hosts.done("printf 'restart\\nbeta\\n' > alpha/upgrade && touch -d '2 hours ago' alpha/upgrade");
        String upgrade = "liveset upgrade --restart --state-dir alpha --reach 'sh -c'"
                + " --restart-by \"liveset host restart --state-dir {host} --by 'begin {host}'\"";
        hosts.done("kill -9 $(cat gamma.pid)");
        hosts.await("liveset status --state-dir alpha", text -> text.matches("(?s).*gamma +offline.*"));
        CliPool.Answer refused = hosts.type(upgrade);
        assertEquals(1, refused.code(), refused::text);
        assertTrue(refused.text().contains("gamma is offline"), refused::text);
        hosts.done("begin gamma");
        hosts.await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        hosts.done("liveset host maintenance --state-dir gamma");
        hosts.done("liveset ha rebalance auto --state-dir alpha");
        CliPool.Answer upgraded = hosts.type(upgrade);
        assertFalse(upgraded.text().contains("done already"), upgraded::text);
        assertEquals(0, upgraded.code(), upgraded::text);
        assertTrue(upgraded.text().contains("No VM was stopped"), upgraded::text);
        assertEquals(first, hosts.instances(), "after a restart of the whole pool");
        hosts.await("cat alpha.log", text -> text.contains("pause automatic rebalancing"));
        hosts.await("liveset vm list --state-dir beta", text -> text.matches("(?s).*web +running +beta.*"));
    }
}
