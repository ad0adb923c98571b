package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Room;
import java.util.List;
import java.util.Optional;

/**
 * A target that a changed pool misses.
 *
 * @param example empty if the planner could neither prove nor refute the target
 */
public record Breach(Kind kind, int tolerated, int target, PlannerPool pool, Optional<CounterExample> example) {
    /** What is missed. */
    public enum Kind {
        HOST_FAILURES,
        RACK,
        /** A VM that should start has no place even now. The example has it. */
        PLACE
    }

    private static final int MOST_NAMED = 4;

    /** @param condition the change, as the start of a sentence: "Without h2" */
    public String sentence(String condition) {
        int left = Math.max(0, tolerated);
        String what = kind == Kind.RACK
                ? "cannot tolerate the loss of a rack"
                : target == 0
                        ? "cannot run all protected VMs"
                        : "can take only " + left + " host failure" + (left == 1 ? "" : "s") + ", but its target is "
                                + target;
        return condition + " the pool " + what + example.map(this::words).orElse("") + ".";
    }

    private String words(CounterExample loss) {
        List<String> lost =
                loss.lostHosts().stream().map(host -> pool.host(host).name()).toList();
        List<String> left = loss.leftOver().stream()
                .map(over -> pool.vm(over.vm()))
                .filter(vm -> vm.protection() == Protection.PROTECTED)
                .map(PlannerVm::name)
                .toList();
        return (lost.isEmpty() ? ":" : ": after a loss of " + few(lost, " and ")) + " there is no place for "
                + few(left, ", ") + lackingResources(loss);
    }

    /** Names the resources other than memory that are short, because the reader would otherwise look at memory. */
    private String lackingResources(CounterExample loss) {
        List<String> resources = loss.leftOver().stream()
                .filter(over -> pool.vm(over.vm()).protection() == Protection.PROTECTED)
                .map(Room.Lack::of)
                .filter(lack -> !lack.isMemory())
                .map(Room.Lack::resource)
                .distinct()
                .toList();
        return resources.isEmpty() ? "" : ", for lack of " + few(resources, " and ");
    }

    static String few(List<String> names, String separator) {
        String first = String.join(separator, names.subList(0, Math.min(MOST_NAMED, names.size())));
        return names.size() > MOST_NAMED ? first + " and " + (names.size() - MOST_NAMED) + " more" : first;
    }
}
