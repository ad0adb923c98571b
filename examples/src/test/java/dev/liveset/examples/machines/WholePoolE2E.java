package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.machines.Timeline.Entry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that hit the whole pool, and operator commands. */
@Tag("release")
class WholePoolE2E extends MachinesTest {
    private static final Set<String> ALL_VMS = Set.of("vm1", "vm2", "vm3");

    WholePoolE2E() {
        super(3, MachinePool.SHORT_TIMINGS, 0);
    }

    @Test
    void shouldResetNobodyAndRunAllVmsOnWhenTheStorageIsLostByAll() {
        Timeline timeline = pool().timeline();
        double struck = timeline.note("test", "the storage fails everywhere");
        pool().machines().forEach(machine -> machine.storageFails(true));
        for (Machine machine : pool().machines()) {
            timeline.await(
                    machine.name() + " goes on by rule 2",
                    struck,
                    15,
                    entry -> entry.is(machine.name(), "survival rule 2"));
        }
        int[] before = writes();
        timeline.awaitNone(
                "nobody may be reset", struck, 40, entry -> entry.what().contains("EVENT RESET"));
        int[] after = writes();
        double repaired = timeline.note("test", "the storage works again");
        pool().machines().forEach(machine -> machine.storageFails(false));
        for (Machine machine : pool().machines()) {
            timeline.await(
                    machine.name() + " has the storage again",
                    repaired,
                    30,
                    entry -> entry.is(machine.name(), "online, ")
                            && !entry.what().contains("rule 2")
                            && !entry.what().contains("without statefile"));
        }
        // A host that loses the storage again at once counts as still reconnecting, and gets 90 s more.
        timeline.await(
                "the pool reports the end of the outage",
                repaired,
                30,
                entry -> entry.what().contains("HA_STATEFILE_LOST: Resolved"));
        allIsWellAgain();
        for (int vm = 0; vm < after.length; vm++) {
            assertTrue(after[vm] > before[vm], "vm" + (vm + 1) + " wrote on");
        }
        assertEquals(Set.of(), pool().resetSince(struck), timeline::transcript);
        assertEquals(Set.of(), pool().vmsStartedSince(struck), timeline::transcript);
    }

    private int[] writes() {
        return new int[] {
            pool().record().writes(1),
            pool().record().writes(2),
            pool().record().writes(3)
        };
    }

    @Test
    void shouldRunAllVmsOnTheLastHostAfterTwoFaultsInARow() {
        Timeline timeline = pool().timeline();
        Machine master = pool().master();
        List<Machine> others =
                pool().machines().stream().filter(machine -> machine != master).toList();
        Machine first = others.get(0);
        Machine second = others.get(1);
        double struck = timeline.note("test", "the storage fails on " + first.name());
        first.storageFails(true);
        Entry moved = pool().awaitElsewhere(pool().vmOf(first), first, struck, Fault.STORAGE_FAILS.restartSeconds());
        double struckAgain = timeline.note("test", "power cut of " + second.name());
        second.powerOff();
        pool().awaitElsewhere(pool().vmOf(second), second, struckAgain, Fault.POWER_CUT.restartSeconds());
        if (moved.who().equals(second.name())) {
            pool().awaitElsewhere(pool().vmOf(first), second, struckAgain, Fault.POWER_CUT.restartSeconds() + 5);
        }
        first.storageFails(false);
        second.powerOn();
        allIsWellAgain();
        assertEquals(Set.of(first.name()), pool().resetSince(struck), timeline::transcript);
    }

    @Test
    void shouldStartAllVmsByItselfWhenAllMachinesWereOff() {
        double off = pool().timeline().note("test", "all power is cut");
        pool().machines().forEach(Machine::powerOff);
        pool().powerOn();
        pool().timeline()
                .awaitThat(
                        "all VMs run again",
                        150,
                        () -> pool().vmsStartedSince(off).equals(ALL_VMS));
        allIsWellAgain();
        assertEquals(Set.of(), pool().resetSince(off), pool().timeline()::transcript);
    }

    @Test
    void shouldLetAHostRebootWithoutAnyFenceWhenItLeavesFirst() {
        Timeline timeline = pool().timeline();
        Machine leaving = ordinaryHost();
        Machine other = pool().machines().stream()
                .filter(machine -> machine != leaving)
                .findFirst()
                .orElseThrow();
        String vm = pool().vmOf(leaving);
        pool().command("--wait vm move " + vm + " " + other.name());
        timeline.awaitThat(
                vm + " runs on " + other.name(), 30, () -> pool().whereIs(vm).equals(Optional.of(other.name())));
        double left = timeline.note("test", leaving.name() + " is rebooted");
        leaving.signalHost("TERM");
        timeline.await(
                "its program ends", left, 30, entry -> entry.is(leaving.name(), "the host program ended with 0"));
        leaving.run("reboot -f");
        timeline.await("it boots", left, 60, entry -> entry.is(leaving.name(), "BOOT"));
        pool().awaitAllOnline();
        assertEquals(Set.of(), pool().vmsStartedSince(left), timeline::transcript);
        allIsWellAgain();
        assertEquals(
                List.of(),
                timeline.all(left, entry -> entry.what().contains("WATCHDOG")),
                "a reboot is none of the watchdog's business");
        assertEquals(Set.of(leaving.name()), pool().resetSince(left), timeline::transcript);
    }

    @Test
    void shouldRestartVmsOnlyWhileHaIsOn() {
        Timeline timeline = pool().timeline();
        Machine victim = ordinaryHost();
        String vm = pool().vmOf(victim);
        pool().command("ha off");
        double cut = timeline.note("test", "power cut of " + victim.name());
        victim.powerOff();
        timeline.awaitNone("HA is off", cut, 25, entry -> entry.what().contains("VM " + vm + " runs"));
        pool().command("ha on");
        pool().awaitElsewhere(vm, victim, cut, 40);
        victim.powerOn();
        allIsWellAgain();
        assertEquals(Set.of(), pool().resetSince(cut), timeline::transcript);
    }
}
