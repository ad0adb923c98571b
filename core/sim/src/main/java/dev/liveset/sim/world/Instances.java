package dev.liveset.sim.world;

import dev.liveset.VmId;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The instances on one host, oldest first. It indexes their VMs, because the checkers ask every host at each start. */
final class Instances extends AbstractList<VmInstance> {
    private final List<VmInstance> all = new ArrayList<>();
    private final Map<VmId, Integer> counts = new HashMap<>();

    boolean includes(VmId vm) {
        return counts.containsKey(vm);
    }

    @Override
    public VmInstance get(int index) {
        return all.get(index);
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public void add(int index, VmInstance instance) {
        modCount++;
        all.add(index, instance);
        counts.merge(instance.vm(), 1, Integer::sum);
    }

    @Override
    public VmInstance remove(int index) {
        modCount++;
        VmInstance removed = all.remove(index);
        counts.compute(removed.vm(), (vm, count) -> count == 1 ? null : count - 1);
        return removed;
    }
}
