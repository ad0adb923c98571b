package dev.liveset.tools.replay;

import dev.liveset.VmId;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the pseudonyms in a recording by the names of the VMs. A recording has the real ids, which link the two. */
final class VmNames {
    private static final Pattern PSEUDONYM = Pattern.compile("~[0-9a-f]{12}");

    private final Map<VmId, String> byId;
    private final Map<String, String> byPseudonym = new HashMap<>();

    VmNames(Map<VmId, String> byId) {
        this.byId = byId;
    }

    /** Learns the pseudonyms in a recorded table. */
    void learn(PoolTable table) {
        for (VmRecord vm : table.vms()) {
            if (byId.containsKey(vm.vm())) {
                byPseudonym.put(vm.name(), byId.get(vm.vm()));
            }
        }
    }

    /** Returns the text with every known pseudonym replaced. */
    String reveal(String text) {
        return PSEUDONYM
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(PlainText.of(byPseudonym.getOrDefault(found.group(), found.group()))));
    }
}
