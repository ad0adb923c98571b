package dev.liveset.replay;

import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes each of a series of lists of VM records or claims by the list before it. It compares whole elements, so it
 * need not know their fields.
 */
final class ListChanges {
    /** Some elements of the earlier list, in their order, and then some that it does not have. */
    record Run(int from, int kept, List<?> added) {}

    private List<?> earlier = List.of();
    /** Where each VM is in the earlier list. Null until a VM is not found at the expected place. */
    private Map<VmId, Integer> places;

    /** Returns the runs that make up these VMs, which become the basis for the next call. */
    List<Run> next(List<?> vms) {
        List<Run> runs = new ArrayList<>();
        int expected = 0;
        int at = 0;
        while (at < vms.size()) {
            int from = Math.max(0, placeOf(vms.get(at), expected));
            int kept = 0;
            while (at < vms.size() && isAt(from + kept, vms.get(at))) {
                kept++;
                at++;
            }
            expected = from + kept;
            int firstAdded = at;
            for (; at < vms.size(); at++) {
                int place = placeOf(vms.get(at), expected);
                if (isAt(place, vms.get(at))) {
                    break;
                }
                expected = place < 0 ? expected : place + 1;
            }
            runs.add(new Run(from, kept, vms.subList(firstAdded, at)));
        }
        earlier = vms;
        places = null;
        return runs;
    }

    /** Most records are the same objects as in the earlier list, because the codec shares them. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isAt(int place, Object vm) {
        if (place < 0 || place >= earlier.size()) {
            return false;
        }
        return earlier.get(place) == vm || earlier.get(place).equals(vm);
    }

    /** Returns the VM's index in the earlier list, or -1. */
    private int placeOf(Object vm, int expected) {
        if (expected < earlier.size() && idOf(earlier.get(expected)).equals(idOf(vm))) {
            return expected;
        }
        if (places == null) {
            places = new HashMap<>(2 * earlier.size());
            for (int place = 0; place < earlier.size(); place++) {
                places.put(idOf(earlier.get(place)), place);
            }
        }
        return places.getOrDefault(idOf(vm), -1);
    }

    private static VmId idOf(Object vm) {
        return vm instanceof Claim claim ? claim.vm() : ((VmRecord) vm).vm();
    }
}
