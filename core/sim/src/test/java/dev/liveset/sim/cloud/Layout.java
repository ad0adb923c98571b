package dev.liveset.sim.cloud;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where the guests run, and what else would fit. It packs greedily, without the pool's planner, so whatever it finds
 * possible is possible.
 *
 * @param machines those that take VMs
 */
record Layout(List<Machine> machines, Map<Guest, Machine> places) {
    Layout with(Guest guest, Machine machine) {
        Map<Guest, Machine> more = new LinkedHashMap<>(places);
        more.put(guest, machine);
        return new Layout(machines, more);
    }

    private List<Guest> guestsOn(Machine machine) {
        return places.keySet().stream()
                .filter(guest -> places.get(guest).name().equals(machine.name()))
                .toList();
    }

    private Size free(Machine machine) {
        return guestsOn(machine).stream().map(Guest::reserved).reduce(machine.size(), Size::minus);
    }

    /** Returns the machines that could start the guest now. */
    List<Machine> homesOf(Guest guest) {
        return machines.stream()
                .filter(machine -> machine.tags().containsAll(guest.tags()))
                .filter(machine -> free(machine).holds(guest.reserved()))
                .filter(machine -> guest.kind != Guest.Kind.TWIN || !hasTwin(machine))
                .toList();
    }

    private boolean hasTwin(Machine machine) {
        return guestsOn(machine).stream().anyMatch(other -> other.kind == Guest.Kind.TWIN);
    }

    /** Whether the loss of any one machine leaves a place for each guest, except for a twin, which never has one. */
    boolean survivesAnyLoss() {
        return machines.stream().allMatch(this::survivesLossOf);
    }

    private boolean survivesLossOf(Machine lost) {
        List<Guest> homeless = guestsOn(lost).stream()
                .filter(guest -> guest.kind != Guest.Kind.TWIN)
                .sorted(Comparator.comparing((Guest guest) -> guest.tags().isEmpty())
                        .thenComparing(guest -> -guest.reserved().memoryMib()))
                .toList();
        Layout rest = new Layout(
                machines.stream().filter(other -> !other.equals(lost)).toList(), places);
        for (Guest guest : homeless) {
            Optional<Machine> home = rest.tightestHomeOf(guest);
            if (home.isEmpty()) {
                return false;
            }
            rest = rest.with(guest, home.get());
        }
        return true;
    }

    private Optional<Machine> tightestHomeOf(Guest guest) {
        return homesOf(guest).stream()
                .min(Comparator.comparing(machine -> free(machine).memoryMib()));
    }
}
