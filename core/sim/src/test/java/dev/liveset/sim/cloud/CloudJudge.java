package dev.liveset.sim.cloud;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.liveset.Reason;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Judges a cloud by the guests that its machines really run, and by what the tenants have ordered. */
final class CloudJudge {
    private final TestPool pool;
    private final Map<String, Machine> machines;
    private final Map<UUID, Guest> guests;
    private final Map<Guest, Machine> lastSeen = new HashMap<>();

    CloudJudge(TestPool pool, Map<String, Machine> machines, Map<UUID, Guest> guests) {
        this.pool = pool;
        this.machines = machines;
        this.guests = guests;
    }

    /** No host exceeds a resource, no guest arrives on a host without its tags, and twins share no host. */
    void checkMachines() {
        for (TestHost host : pool.hosts()) {
            Machine machine = machines.get(host.name());
            List<Guest> running = host.runningVms().stream().map(guests::get).toList();
            Size used = running.stream().map(guest -> guest.booted).reduce(Size.NONE, Size::plus);
            assertTrue(machine.size().holds(used), () -> machine + " runs " + used + ": " + running);
            long twins = running.stream()
                    .filter(guest -> guest.kind == Guest.Kind.TWIN)
                    .count();
            assertTrue(twins < 2, () -> machine + " runs both twins");
            for (Guest guest : running) {
                Machine before = lastSeen.put(guest, machine);
                boolean hasArrived = before == null || !before.name().equals(machine.name());
                assertTrue(
                        !hasArrived || machine.tags().containsAll(guest.tags()),
                        () -> guest + " has arrived on " + machine);
            }
        }
    }

    /** A new guest may only be refused if it has no place, or each place would cost the pool its target. */
    void checkRefusal(Guest guest, CommandResult result, Collection<Machine> atWork) {
        if (result.reason() != Reason.NO_ROOM && result.reason() != Reason.BREAKS_FAILOVER_PLAN) {
            fail(guest + " was refused: " + result);
        }
        boolean isAnyDown = guests.values().stream()
                .anyMatch(other -> other.shouldRun && other.kind != Guest.Kind.TWIN && !runs(other));
        if (isAnyDown || guest.kind == Guest.Kind.TWIN) {
            return; // The pool owes that one a place first, and a twin's own rule breaks the target.
        }
        Layout layout = layout(atWork);
        Optional<Machine> harmless = layout.homesOf(guest).stream()
                .filter(machine -> layout.with(guest, machine).survivesAnyLoss())
                .findFirst();
        assertTrue(harmless.isEmpty(), () -> guest + " was refused, but does no harm on " + harmless + ": " + result);
    }

    /** Returns the guests that are down although they should run, have a place, and wait for no VM of their tenant. */
    List<Guest> downWithoutCause(Collection<Machine> atWork) {
        Layout layout = layout(atWork);
        return guests.values().stream()
                .filter(guest -> guest.shouldRun && !runs(guest) && guest.kind != Guest.Kind.WEB)
                .filter(guest -> !layout.homesOf(guest).isEmpty())
                .toList();
    }

    boolean runs(Guest guest) {
        return pool.hostOf(guest.id).isPresent();
    }

    private Layout layout(Collection<Machine> atWork) {
        Map<Guest, Machine> places = new LinkedHashMap<>();
        for (TestHost host : pool.hosts()) {
            host.runningVms().forEach(vm -> places.put(guests.get(vm), machines.get(host.name())));
        }
        return new Layout(List.copyOf(atWork), places);
    }
}
