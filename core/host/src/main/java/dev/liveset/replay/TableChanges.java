package dev.liveset.replay;

import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes the VMs of each pool table in a recording file by those of the table before it (FORMATS.md, "Recordings").
 * It compares whole records, so it need not know their fields.
 */
final class TableChanges {
    /** Some records of the earlier table, in their order, and then some that it does not have. */
    record Run(int from, int kept, List<VmRecord> added) {}

    private List<VmRecord> earlier = List.of();
    /** Where each VM is in the earlier table. Null until a VM is not found at the expected place. */
    private Map<VmId, Integer> places;

    /** Returns the runs that make up these VMs, which become the basis for the next call. */
    List<Run> next(List<VmRecord> vms) {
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

    /** Most records are the same objects as in the earlier table, because the codec shares them. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isAt(int place, VmRecord vm) {
        if (place < 0 || place >= earlier.size()) {
            return false;
        }
        return earlier.get(place) == vm || earlier.get(place).equals(vm);
    }

    /** Returns the VM's index in the earlier table, or -1. */
    private int placeOf(VmRecord vm, int expected) {
        if (expected < earlier.size() && earlier.get(expected).vm().equals(vm.vm())) {
            return expected;
        }
        if (places == null) {
            places = new HashMap<>(2 * earlier.size());
            for (int place = 0; place < earlier.size(); place++) {
                places.put(earlier.get(place).vm(), place);
            }
        }
        return places.getOrDefault(vm.vm(), -1);
    }
}
