package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.examples.CliPool;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolClient;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three daemons of an earlier release one by one, under a running VM. */
@Timeout(400)
@Tag("slow")
@EnabledIfSystemProperty(
        named = UpgradeIT.RELEASED_JAR,
        matches = ".+",
        disabledReason = "needs the last release: -Dliveset.released.jar=$(.ci/released-jar)")
class UpgradeIT {
    static final String RELEASED_JAR = "liveset.released.jar";

    /** The jar of 0.7.0, from which a running pool cannot upgrade. */
    private static final String OLDER_JAR = "liveset.older.jar";

    /** The jar of 0.8.0, which is the first step of such a pool. */
    private static final String STEP_JAR = "liveset.step.jar";

    private static final String POOL = """
            pool       = Trial
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b79
            statefile  = statefile
            vms        = 10
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:PORT
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:PORT
            host.gamma = 00000000-0000-4000-8000-00000000000c 127.0.0.3:PORT
            """;

    /** Takes the program and the host. */
    private static final String BEGIN = """
            #!/bin/bash
            setsid $1 host --config pool.conf --name $2 --state-dir $2 >>$2.log 2>&1 </dev/null &
            echo $! >$2.pid
            """;

    @TempDir
    Path directory;

    private CliPool hosts;

    @BeforeEach
    void installTheReleases() throws Exception {
        hosts = new CliPool(directory, List.of("bash", "-c"));
        hosts.program("begin", BEGIN);
        install("released", System.getProperty(RELEASED_JAR));
    }

    private void install(String program, String jar) throws Exception {
        hosts.program(
                program,
                "#!/bin/sh\nexec '" + PackagedTool.command(64).get(0)
                        + "' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx64m -jar '" + jar + "' \"$@\"\n");
    }

    private void startPool(String program) throws Exception {
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Files.writeString(directory.resolve("pool.conf"), POOL.replace("PORT", "" + free.getLocalPort()));
        }
        hosts.done(
                program + " format --pool pool.conf && for h in alpha beta gamma; do begin " + program + " $h; done");
        awaitAllHosts("alpha");
        hosts.done(program + " ha on --state-dir alpha && " + program + " vm add web 64 MiB --state-dir alpha && "
                + program + " vm start web beta --state-dir alpha");
        awaitVm("alpha", "beta");
    }

    @AfterEach
    void endTheHosts() throws Exception {
        hosts.end();
    }

    @Test
    void aPoolOfMixedReleasesFailsOverAndNoUpgradeStopsTheVm() throws Exception {
        startPool("released");
        upgrade("beta");
        assertInstances(1);

        hosts.done("kill -9 $(cat beta.pid)");
        String old = awaitVm("alpha", "(alpha|gamma)").matches("(?s).*web +running +alpha.*") ? "alpha" : "gamma";
        hosts.done("begin liveset beta");
        awaitAllHosts("beta");
        upgrade(old.equals("alpha") ? "gamma" : "alpha");
        assertInstances(2);

        hosts.done("kill -9 $(cat " + old + ".pid)");
        awaitVm("beta", "(?!" + old + ")[a-z]+");
        hosts.done("begin released " + old);
        awaitAllHosts(old);
        upgrade(old);
        assertInstances(3);
        assertJournal(old, 0);

        String logs = hosts.type("cat *.log").text();
        assertFalse(logs.contains("restored from"), logs);
    }

    /** The VM moves by a stop and a start, so each move, like each crash, leaves a new instance on its disk. */
    @Test
    void aPoolOfMixedReleasesRecordsEachStartOnce() throws Exception {
        startPool("released");
        String first = master("alpha");
        String upgraded = first.equals("alpha") ? "beta" : "alpha";
        String third = first.equals("gamma") ? "beta" : "gamma";
        upgrade(upgraded);
        assertEquals(first, master(upgraded));
        moveAndCrash(upgraded, List.of(upgraded, third), 0);

        // A master that restarts hands its role on.
        for (int turn = 0; turn < 2 && !master(upgraded).equals(upgraded); turn++) {
            restart(master(upgraded), "released");
        }
        assertEquals(upgraded, master(upgraded));
        moveAndCrash(upgraded, List.of(first, upgraded), 2);
        assertJournal(first, 4);
    }

    @Test
    @Tag("release")
    @EnabledIfSystemProperty(
            named = OLDER_JAR,
            matches = ".+",
            disabledReason = "needs 0.7.0: -Dliveset.older.jar=$(.ci/released-jar ee37998e0)")
    @EnabledIfSystemProperty(
            named = STEP_JAR,
            matches = ".+",
            disabledReason = "needs 0.8.0: -Dliveset.step.jar=$(.ci/released-jar 75e158b2b)")
    void anOlderPoolIsRefusedWithoutAResetAndUpgradesInSteps() throws Exception {
        install("older", System.getProperty(OLDER_JAR));
        install("step", System.getProperty(STEP_JAR));
        startPool("older");
        assertUpgradeOfBetaIsRefused("[a-z]+");

        restart("beta", "step");
        assertUpgradeOfBetaIsRefused("(alpha|gamma)");

        restart("alpha", "step");
        restart("gamma", "step");
        for (String host : List.of("alpha", "beta", "gamma")) {
            restart(host, "released");
        }
        upgrade("beta");
        assertInstances(1);
    }

    private void assertUpgradeOfBetaIsRefused(String olderHost) throws Exception {
        CliPool.Answer process = hosts.type("cat beta.pid");
        for (String command : List.of(
                "host --config pool.conf --name beta --state-dir beta",
                "host restart --config pool.conf --state-dir beta --by 'begin liveset beta'",
                "upgrade --config pool.conf --state-dir beta --dry-run")) {
            CliPool.Answer refusal = hosts.type("liveset " + command);
            assertNotEquals(0, refusal.code(), refusal::text);
            String step =
                    "(?s).*Host " + olderHost + " runs a release before 0.8.0. Upgrade every host to 0.8.0 first.*";
            assertTrue(refusal.text().matches(step), refusal::text);
        }
        assertEquals(process, hosts.type("kill -0 $(cat beta.pid) && cat beta.pid"));
        awaitAllHosts("beta");
        assertInstances(1);
    }

    private void moveAndCrash(String asked, List<String> destinations, int crashesSoFar) throws Exception {
        int crashes = crashesSoFar;
        for (String host : destinations) {
            hosts.done("liveset vm migrate --wait web " + host + " --state-dir " + asked);
            assertJournal(asked, crashes);
            int instances = hosts.instances().size();
            hosts.done("for disk in $(find . -name '*.disk'); do touch ${disk%.disk}.halt; done");
            hosts.await(
                    "cut -d' ' -f1 $(find . -name '*.disk') | uniq | wc -l",
                    text -> text.strip().equals("" + (instances + 1)));
            assertJournal(asked, ++crashes);
        }
    }

    private String master(String asked) throws Exception {
        awaitAllHosts(asked);
        try (PoolClient pool = PoolClient.connect(directory.resolve(asked))) {
            return pool.view().get().master().map(HostView::name).orElseThrow();
        }
    }

    /** The journal must begin a run for each instance, on its host, and end one with VM_DOWN only for a crash. */
    private void assertJournal(String asked, int crashes) throws Exception {
        List<String> expected = new ArrayList<>();
        hosts.instances().forEach(instance -> expected.add(instance.split(" ", -1)[1]));
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        try (PoolClient pool = PoolClient.connect(directory.resolve(asked))) {
            while (!hostsOfRuns(pool.journal().history()).equals(expected) && System.nanoTime() - limit < 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(400));
            }
            List<JournalEvent> history = pool.journal().history();
            assertEquals(expected, hostsOfRuns(history), history::toString);
            List<JournalEvent.Type> types =
                    history.stream().map(JournalEvent::type).toList();
            assertEquals(crashes, Collections.frequency(types, JournalEvent.Type.VM_DOWN), history::toString);
        }
    }

    private static List<String> hostsOfRuns(List<JournalEvent> history) {
        return history.stream()
                .filter(event -> event.type().name().matches("VM_(STARTED|MIGRATED|RESTARTED)"))
                .map(JournalEvent::hostName)
                .toList();
    }

    private void upgrade(String host) throws Exception {
        restart(host, "liveset");
    }

    private void restart(String host, String program) throws Exception {
        hosts.done(program + " host restart --state-dir " + host + " --by 'begin " + program + " " + host + "'");
        awaitAllHosts(host);
    }

    private void awaitAllHosts(String asked) throws Exception {
        hosts.await("liveset status --state-dir " + asked, text -> text.contains("3 of 3 hosts online"));
    }

    private String awaitVm(String asked, String host) throws Exception {
        return hosts.await(
                "liveset vm list --state-dir " + asked, text -> text.matches("(?s).*web +running +" + host + ".*"));
    }

    private void assertInstances(int expected) throws Exception {
        List<String> instances = hosts.instances();
        assertEquals(expected, instances.size(), instances::toString);
    }
}
