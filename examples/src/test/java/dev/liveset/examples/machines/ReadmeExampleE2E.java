package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.machines.Timeline.Entry;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The README's example creates its pool on an NFS share, and protects its VM with the machines' hardware watchdogs. */
@Tag("release")
class ReadmeExampleE2E {
    private static final String VM = "db1";
    private static final double JOIN_SECONDS = 300;
    /** The example's timings decide within 30 s, and the machines are slow to start a VM. */
    private static final double RESTART_SECONDS = 45;

    @Test
    void shouldKeepItsVmThroughAPowerCutAStopAndAShutdown() throws Exception {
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

    @Test
    void shouldUndoNothingAtItsSecondBoot() throws Exception {
        try (MachinePool pool = MachinePool.of(ReadmeImage.withBuiltJar(), "readme-second-boot", 3, "")) {
            Machine first = pool.machine("h1");
            bootAndProtect(pool);
            awaitShown(pool, first, "hosts=3 live=3 ha=true target=1 vm=RUNNING memory=4096");
            order(pool, first, "stop");
            order(pool, first, "edit");
            order(pool, pool.machine("h3"), "leave");
            order(pool, first, "eject 10.9.0.3");
            order(pool, first, "ha-off");

            pool.machines().forEach(Machine::powerOff);
            double off = pool.timeline().note("test", "the second boot");
            pool.powerOn();
            for (Machine machine : pool.machines()) {
                pool.timeline()
                        .await(
                                machine.name() + " runs the example",
                                off,
                                JOIN_SECONDS,
                                entry -> entry.is(machine.name(), "the operator listens"));
            }

            String kept = "state=ONLINE stale=false hosts=2 live=2 ha=false target=1 vm=STOPPED memory=2048";
            awaitShown(pool, first, kept);
            assertTrue(order(pool, pool.machine("h2"), "protect").endsWith(kept), pool.timeline()::transcript);
            assertFalse(order(pool, pool.machine("h3"), "show").contains("state=ONLINE"), pool.timeline()::transcript);
            assertTrue(order(pool, first, "show").endsWith(kept), pool.timeline()::transcript);
            assertEquals(
                    List.of(), pool.timeline().all(off, entry -> entry.what().contains("VM_STARTED")));
        }
    }

    private static void bootAndProtect(MachinePool pool) {
        pool.powerOn();
        pool.timeline().awaitThat("all hosts are armed", JOIN_SECONDS, () -> isArmed(pool));
        order(pool, pool.machine("h2"), "protect");
    }

    /** Gives an order to the machine's {@code Operator}, and returns what that host shows afterwards. */
    private static String order(MachinePool pool, Machine machine, String order) {
        double given = pool.timeline().note("test", order + " on " + machine.name());
        machine.run("echo " + order + " > /run/order.new; mv /run/order.new /run/order");
        String answer = pool.timeline()
                .await(
                        "an answer to " + order,
                        given,
                        JOIN_SECONDS,
                        entry -> entry.is(machine.name(), "order " + order + " done: ")
                                || entry.is(machine.name(), "order " + order + " failed: "))
                .what()
                .strip();
        assertTrue(answer.contains(" done: "), pool.timeline()::transcript);
        return answer;
    }

    private static void awaitShown(MachinePool pool, Machine machine, String end) {
        double limit = pool.timeline().now() + JOIN_SECONDS;
        while (!order(pool, machine, "show").endsWith(end)) {
            assertTrue(pool.timeline().now() < limit, pool.timeline()::transcript);
        }
    }

    private static void survive(ReadmeImage image, String name, Fault... faults) throws Exception {
        try (MachinePool pool = MachinePool.of(image, name, 3, "")) {
            Timeline timeline = pool.timeline();
            bootAndProtect(pool);
            for (Fault fault : faults) {
                timeline.awaitThat(
                        "all hosts are armed and the VM runs",
                        JOIN_SECONDS,
                        () -> isArmed(pool) && pool.whereIs(VM).isPresent());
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
            stopAndShutDown(pool);
            assertEquals(List.of(), pool.record().overlaps(), "the VM ran on two hosts at once");
        }
    }

    private static void stopAndShutDown(MachinePool pool) throws InterruptedException {
        Timeline timeline = pool.timeline();
        timeline.awaitThat("all hosts are armed", JOIN_SECONDS, () -> isArmed(pool));
        Machine home = pool.machine(pool.whereIs(VM).orElseThrow());

        double stopped = timeline.note("test", "SIGTERM on " + home.name());
        home.signalHost("TERM");
        Entry ended = timeline.await(
                "the example ends", stopped, JOIN_SECONDS, entry -> entry.is(home.name(), "the example ended"));
        timeline.awaitNone("a reset", ended.seconds(), RESTART_SECONDS, entry -> entry.is(home.name(), "BOOT h"));
        home.run("touch /run/start");
        timeline.awaitThat("the next process is armed", JOIN_SECONDS, () -> isArmed(pool));
        awaitShown(pool, home, "live=3 ha=true target=1 vm=RUNNING memory=4096");
        assertEquals(List.of(), timeline.all(stopped, entry -> entry.what().contains(", life ")));

        double shutDown = timeline.note("test", "poweroff on " + home.name());
        home.run("touch /run/stopping");
        home.signalHost("TERM");
        assertTrue(home.awaitOff((int) JOIN_SECONDS), timeline::transcript);
        pool.awaitElsewhere(VM, home, shutDown, RESTART_SECONDS);
        assertEquals(Set.of(), pool.resetSince(stopped), timeline::transcript);
        assertEquals(List.of(), timeline.all(stopped, entry -> entry.what().contains("could not leave the pool")));
    }

    private static boolean isArmed(MachinePool pool) {
        Timeline timeline = pool.timeline();
        assertEquals(
                List.of(),
                timeline.all(
                        0, entry -> entry.what().matches(".*(Exception in thread|the example ended with (?!143)).*")),
                timeline::transcript);
        return pool.machines().stream()
                .allMatch(machine -> lastState(timeline, machine.name())
                        .matches(".*watchdog is armed. The liveset is (10\\.9\\.0\\.\\d, ){3}.*"));
    }

    /** Returns the host's last line about its state, or the first line of a later boot. */
    private static String lastState(Timeline timeline, String host) {
        return timeline.last(entry -> entry.is(host, "This host is online")
                        || entry.is(host, "This host is offline")
                        || entry.is(host, "BOOT h"))
                .map(Entry::what)
                .orElse("");
    }
}
