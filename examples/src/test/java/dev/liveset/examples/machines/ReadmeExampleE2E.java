package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.machines.Timeline.Entry;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The README's example creates its pool on a blank disk, and protects its VM with the machines' hardware watchdogs. */
class ReadmeExampleE2E {
    private static final String VM = "db1";
    private static final double JOIN_SECONDS = 300;
    /** The example's timings decide within 30 s, and the machines are slow to start a VM. */
    private static final double RESTART_SECONDS = 45;

    @Test
    @Tag("short")
    void shouldRestartItsVmAfterAPowerCut() throws Exception {
        survive(ReadmeImage.withBuiltJar(), "readme-built", Fault.POWER_CUT);
    }

    @Test
    void shouldBuildFromACloneAndSurviveEachPulledCable() throws Exception {
        survive(
                ReadmeImage.fromClone(),
                "readme-cloned",
                Fault.POWER_CUT,
                Fault.NETWORK_CABLE_PULLED,
                Fault.STORAGE_PULLED);
    }

    private static void survive(ReadmeImage image, String name, Fault... faults) throws Exception {
        try (MachinePool pool = MachinePool.of(image, name, 3, "")) {
            Timeline timeline = pool.timeline();
            pool.powerOn();
            for (Fault fault : faults) {
                timeline.awaitThat("all hosts are armed and the VM runs", JOIN_SECONDS, () -> isProtected(pool));
                Machine victim = pool.machine(pool.whereIs(VM).orElseThrow());
                double struck = timeline.note("test", fault + " on " + victim.name());
                fault.strike(victim);

                Entry restarted = pool.awaitElsewhere(VM, victim, struck, RESTART_SECONDS);

                assertEquals(
                        fault.resets() ? Set.of(victim.name()) : Set.of(),
                        pool.resetSince(struck),
                        timeline::transcript);
                MeasuredTimes.note(String.format(
                        Locale.ROOT, "%s, %s; VM elsewhere after %.1f s", name, fault, restarted.seconds() - struck));
                fault.clear(victim);
            }
            assertEquals(List.of(), pool.record().overlaps(), "the VM ran on two hosts at once");
        }
    }

    private static boolean isProtected(MachinePool pool) {
        Timeline timeline = pool.timeline();
        assertEquals(
                List.of(),
                timeline.all(0, entry -> entry.what().matches(".*(Exception in thread|the example ended).*")),
                timeline::transcript);
        return pool.whereIs(VM).isPresent()
                && lastLine(timeline, "h1", VM + " is running").contains(VM)
                && pool.machines().stream()
                        .allMatch(machine -> lastLine(timeline, machine.name(), "Phase ")
                                .matches(".*Phase STARTED.* liveset \\{(10\\.9\\.0\\.\\d[, ]*){3}}.*, armed.*"));
    }

    /** Returns the host's last line with this text, or the first line of a later boot. */
    private static String lastLine(Timeline timeline, String host, String text) {
        return timeline.last(entry -> entry.is(host, text) || entry.is(host, "BOOT h"))
                .map(Entry::what)
                .orElse("");
    }
}
