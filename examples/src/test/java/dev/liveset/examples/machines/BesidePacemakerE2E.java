package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.setup.PoolCreateCommand;
import dev.liveset.examples.machines.Timeline.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures failovers of Liveset and of Pacemaker on the same machines, both on defaults and both tuned. The
 * defaults run on a block device, and on an {@linkplain NfsImage NFS server}. Each round cuts the power of the
 * master, and then of another host. Each cut adds a line to {@link #RESULTS}, which
 * {@code benchmarks/failover.sh} sums up.
 */
@Tag("release")
class BesidePacemakerE2E {
    private static final Path RESULTS = Path.of("target/machines/beside-pacemaker.txt");
    private static final int ROUNDS = Integer.getInteger("liveset.rounds", 2);
    private static final String TIMINGS = System.getProperty("liveset.timings", PoolCreateCommand.USUAL_TIMINGS);
    private static final double SECONDS = 180;

    /** Longer than {@code fast}, because a new JVM on an emulated CPU stalls for more than its timeouts of 1.2 s. */
    private static final String TUNED_TIMINGS = """
            heartbeat    = 250 ms / 2800 ms
            statefile-io = 250 ms / 2800 ms
            watchdog     = 5 s / 5 s
            join         = 60 s / 60 s
            granularity  = 1 s
            io-bound     = 40 ms
            pause-budget = 400 ms
            drift        = 0.01
            """;

    /** What differs between the two clusters. */
    private interface Cluster {
        /** Waits until all hosts are online and every VM runs on its own host. Returns the master. */
        Machine settle();
    }

    @BeforeAll
    static void skipWithoutPacemaker() {
        PacemakerImage.assumeDisk();
    }

    @Test
    void shouldFailOverWithDefaultLiveset() throws Exception {
        measureLiveset("default", MachineImage.make(), "timings = " + TIMINGS + "\n");
    }

    @Test
    void shouldFailOverWithDefaultPacemaker() throws Exception {
        measurePacemaker("default", defaultPacemaker());
    }

    @Test
    void shouldFailOverWithDefaultLivesetOnNfs() throws Exception {
        measureLiveset("nfs", new NfsImage(MachineImage.make()), "timings = " + TIMINGS + "\n");
    }

    @Test
    void shouldFailOverWithDefaultPacemakerOnNfs() throws Exception {
        measurePacemaker("nfs", new NfsImage(defaultPacemaker()));
    }

    @Test
    void shouldFailOverWithTunedLiveset() throws Exception {
        measureLiveset("tuned", MachineImage.make(), TUNED_TIMINGS);
    }

    /** The manuals name no practical minimum, so both timeouts are those of {@code fast}, rounded down. */
    @Test
    void shouldFailOverWithTunedPacemaker() throws Exception {
        measurePacemaker("tuned", new PacemakerImage(MachineImage.make(), "token: 1000\ntoken_coefficient: 0", 3));
    }

    private static PacemakerImage defaultPacemaker() throws Exception {
        return new PacemakerImage(MachineImage.make(), "", 5);
    }

    private static void measureLiveset(String setup, HostImage image, String timings) throws Exception {
        try (MachinePool pool = MachinePool.of(image, "Liveset-" + setup, 3, timings)) {
            pool.start();
            pool.machines().forEach(pool::startVmOf);
            measure("Liveset " + setup, pool, () -> {
                pool.settle();
                return pool.master();
            });
        }
    }

    private static void measurePacemaker(String setup, HostImage image) throws Exception {
        try (MachinePool pool = MachinePool.of(image, "Pacemaker-" + setup, 3, MachinePool.SHORT_TIMINGS)) {
            measure("Pacemaker " + setup, pool, () -> settlePacemaker(pool));
        }
    }

    private static void measure(String name, MachinePool pool, Cluster cluster) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            pool.powerOn();
            cutPower(name + " master", cluster.settle(), pool);
            pool.powerOn();
            Machine master = cluster.settle();
            List<Machine> others =
                    pool.machines().stream().filter(other -> other != master).toList();
            cutPower(name + " other", others.get(round % others.size()), pool);
        }
        assertEquals(List.of(), pool.record().overlaps(), "VMs that ran on two hosts at once");
    }

    private static void cutPower(String row, Machine victim, MachinePool pool) throws Exception {
        Timeline timeline = pool.timeline();
        String vm = pool.vmOf(victim);
        double settled = timeline.now();
        // The cut must not always come at the same point between two heartbeats.
        double quiet = ThreadLocalRandom.current().nextDouble(1, 3);
        timeline.awaitNone(
                "a start without a fault", settled, quiet, entry -> entry.what().contains("Starting VM"));

        double cut = timeline.note("test", "cuts the power of " + victim.name());
        victim.powerOff();
        Entry call = timeline.await(
                vm + " is started", cut, SECONDS, entry -> entry.what().contains("Starting VM " + vm + "."));
        Entry write = pool.awaitElsewhere(vm, victim, cut, SECONDS);
        assertEquals(Set.of(), pool.resetSince(settled), "healthy hosts that were reset");

        String line = String.format(Locale.ROOT, "%s %.2f %.2f%n", row, call.seconds() - cut, write.seconds() - cut);
        Files.writeString(RESULTS, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Each VM returns to its own host by itself. Pacemaker's master is the designated controller. */
    private static Machine settlePacemaker(MachinePool pool) {
        Timeline timeline = pool.timeline();
        for (Machine home : pool.machines()) {
            timeline.awaitThat(
                    home.name() + " runs its VM",
                    SECONDS,
                    () -> pool.whereIs(pool.vmOf(home)).equals(Optional.of(home.name())));
        }
        double asked = timeline.now();
        pool.machine("h1").run("PATH=$PATH:/usr/sbin; crm_resource --wait; echo DC $(crmadmin -qD) >/dev/console");
        Entry answer = timeline.await("the cluster is idle", asked, SECONDS, entry -> entry.is("h1", "DC h"));
        return pool.machine(answer.what().substring(answer.what().indexOf("DC h") + "DC ".length()));
    }
}
