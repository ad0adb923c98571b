package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.machines.Timeline.Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Measures the time from a fault to the call that starts the lost VM, with Liveset and with Pacemaker. The machines and
 * the watchdog's timeout are the same. The table goes to target/machines/beside-pacemaker.txt.
 */
class BesidePacemakerE2E {
    private static final int ROUNDS = Integer.getInteger("liveset.rounds", 3);
    private static final double SECONDS = 300;

    /** What differs between the two clusters. */
    private interface Cluster {
        /** Waits until all hosts are online and every VM runs on its own host. Returns the master. */
        Machine settle();
    }

    private final Map<String, List<Double>> seconds = new TreeMap<>();

    @Test
    void shouldRestartEachLostVmOnceInBothClusters() throws Exception {
        PacemakerImage image = PacemakerImage.make();
        try (MachinePool pool = MachinePool.of(image.linux(), "Liveset", 3, MachinePool.SHORT_TIMINGS)) {
            pool.start();
            pool.machines().forEach(pool::startVmOf);
            measure("Liveset", pool, () -> {
                pool.settle();
                return pool.master();
            });
        }
        try (MachinePool pool = MachinePool.of(image, "Pacemaker", 3, MachinePool.SHORT_TIMINGS)) {
            pool.powerOn();
            measure("Pacemaker", pool, () -> settlePacemaker(pool));
        }
    }

    private void measure(String name, MachinePool pool, Cluster cluster) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            strike(name + ", power cut", Fault.POWER_CUT, other(cluster.settle(), pool), pool);
            strike(name + ", power cut of the master", Fault.POWER_CUT, cluster.settle(), pool);
            strike(name + ", network cable", Fault.NETWORK_CABLE_PULLED, other(cluster.settle(), pool), pool);
        }
        assertEquals(List.of(), pool.record().overlaps(), "VMs that ran on two hosts at once");
    }

    private static Machine other(Machine master, MachinePool pool) {
        return pool.machines()
                .get((pool.machines().indexOf(master) + 1) % pool.machines().size());
    }

    private void strike(String row, Fault fault, Machine victim, MachinePool pool) throws Exception {
        String vm = pool.vmOf(victim);
        double struck = pool.timeline().note("test", fault + " on " + victim.name());
        fault.strike(victim);
        Entry call = pool.timeline()
                .await(
                        vm + " is started",
                        struck,
                        SECONDS,
                        entry -> entry.what().contains("Starting VM " + vm + "."));
        pool.awaitElsewhere(vm, victim, struck, SECONDS);
        fault.clear(victim);

        seconds.computeIfAbsent(row, absent -> new ArrayList<>()).add(call.seconds() - struck);
        List<String> lines = new ArrayList<>();
        seconds.forEach((what, times) -> lines.add(what + ": "
                + times.stream()
                        .sorted()
                        .map(time -> String.format(Locale.ROOT, "%.2f", time))
                        .toList()));
        Files.write(Path.of("target/machines/beside-pacemaker.txt"), lines);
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
