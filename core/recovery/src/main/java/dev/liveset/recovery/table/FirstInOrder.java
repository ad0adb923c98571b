package dev.liveset.recovery.table;

import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds, among some VMs, the first in the start order that another VM must wait for. A VM in a
 * {@linkplain Attribute#START_SET start set} holds up only that set, and any other VM the whole pool.
 */
public final class FirstInOrder {
    private static final String WHOLE_POOL = "";

    private final Map<String, VmRecord> firstOfSet = new HashMap<>();

    /** Returns the restart order, with all negative orders sorted last. */
    public static int rank(VmRecord vm) {
        return vm.order() < 0 ? Integer.MAX_VALUE : vm.order();
    }

    public void clear() {
        firstOfSet.clear();
    }

    public void add(VmRecord vm) {
        if (wouldBeFirst(vm)) {
            firstOfSet.put(vm.attributes().get(Attribute.START_SET), vm);
        }
    }

    /** Whether the VM comes before all added VMs of its set. */
    public boolean wouldBeFirst(VmRecord vm) {
        VmRecord first = firstOfSet.get(vm.attributes().get(Attribute.START_SET));
        return first == null || rank(vm) < rank(first);
    }

    /** Returns the first of the added VMs that holds this one up, or null. */
    public VmRecord before(VmRecord vm) {
        VmRecord ofSet = firstOfSet.get(vm.attributes().get(Attribute.START_SET));
        VmRecord first = earlier(ofSet, firstOfSet.get(WHOLE_POOL));
        return first != null && rank(first) < rank(vm) ? first : null;
    }

    private static VmRecord earlier(VmRecord one, VmRecord other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return rank(other) < rank(one) ? other : one;
    }
}
