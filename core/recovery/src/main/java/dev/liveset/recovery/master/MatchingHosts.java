package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.LabelList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the hosts that have the labels which a VM requires. The answer is stored in the VM's record, so every rule and
 * view can tell from the record alone where the VM may run.
 */
final class MatchingHosts {
    /** Many VMs share few requirements. */
    private static final int MOST_KNOWN = 1000;

    private final List<Attributes> hosts;
    private final Map<String, Long> known = new HashMap<>();

    /** @param hosts the table's own list; call {@link #forget} when a label in it has changed */
    MatchingHosts(List<Attributes> hosts) {
        this.hosts = hosts;
    }

    void forget() {
        known.clear();
    }

    /** Returns the record with its present matching hosts, which is the same object if it has them already. */
    VmRecord into(VmRecord record) {
        Attributes before = record.attributes();
        Attributes after = before.withMatchingHosts(before.requires().isEmpty() ? -1L : of(before.requires()));
        return after.equals(before) ? record : record.withAttributes(after);
    }

    private long of(String requires) {
        if (known.size() >= MOST_KNOWN) {
            forget();
        }
        return known.computeIfAbsent(requires, this::search);
    }

    private long search(String requires) {
        Map<String, String> wanted = LabelList.pairs(requires);
        long matching = HostSet.EMPTY;
        for (int host = 0; host < hosts.size(); host++) {
            if (LabelList.matches(LabelList.pairs(hosts.get(host).labels()), wanted)) {
                matching = HostSet.with(matching, host);
            }
        }
        return matching;
    }
}
