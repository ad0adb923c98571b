package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.NearestWord;
import java.nio.charset.StandardCharsets;

/** Decides whether the master may store {@link Attributes}: every host must know them, and the table must still fit. */
final class AttributeCheck {
    // The sizes of a master region's parts (FORMATS.md). Attributes use the bytes that no VM record needs.
    private static final int PAGE_BYTES = 4096;
    private static final int FIXED_BYTES = 1184;
    private static final int VM_BYTES = 184;
    private static final int BLOCK_BYTES = 56;
    private static final int ENTRY_BYTES = 8;

    private final RecoverySettings settings;
    private final MasterTable table;
    private final RegionCache regionCache;

    AttributeCheck(RecoverySettings settings, MasterTable table, RegionCache regionCache) {
        this.settings = settings;
        this.table = table;
        this.regionCache = regionCache;
    }

    /**
     * Returns why one owner's attributes cannot change as given, or null if they can.
     *
     * @param addsVm whether the same command adds a VM record
     */
    String refusal(Attribute.Scope scope, Attributes before, Attributes after, boolean addsVm, RecoveryView view) {
        for (String key : after.keys()) {
            Attribute attribute =
                    Attribute.named(key).filter(known -> known.scope() == scope).orElse(null);
            if (attribute == null && !before.keys().contains(key)) {
                return "The master does not know the setting '" + key + "'; "
                        + NearestWord.hint(key, Attribute.keys(scope)) + ".";
            }
            if (attribute != null && !after.get(attribute).equals(before.get(attribute))) {
                int older = olderHost(view);
                if (older >= 0) {
                    return "Host " + settings.name(older) + " runs an older release, which would ignore the setting '"
                            + key + "' and erase it as master. Upgrade that host first.";
                }
                if (attribute.namesHosts() && !HostSet.isSubset(after.hosts(attribute), view.countedHosts())) {
                    return "The setting '" + key + "' names a host that is not in the pool; remove it.";
                }
            }
        }
        return fits(bytes(after) - bytes(before), addsVm, view)
                ? null
                : "The statefile has no room for more VMs and settings; remove some, or move the pool to a larger"
                        + " statefile: liveset ha disk PATH vms=N";
    }

    /** A host that has never started has no release yet, so it does not count. */
    private int olderHost(RecoveryView view) {
        for (long rest = HostSet.without(view.countedHosts(), settings.self()); rest != 0; rest &= rest - 1) {
            KnownManifest known = regionCache.anyManifest(HostSet.lowest(rest));
            if (known != null
                    && known.manifest().incarnation() > 0
                    && !known.manifest().knowsAttributes()) {
                return HostSet.lowest(rest);
            }
        }
        return -1;
    }

    private boolean fits(int growth, boolean addsVm, RecoveryView view) {
        long used = table.vmAttributeBytes() + growth + bytes(table.poolAttributes());
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            used += bytes(table.hostAttributes(host));
        }

        long room = view.diskVms > 0 ? view.diskVms : settings.maxVms();
        long slot = (FIXED_BYTES + VM_BYTES * room + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        return used == 0 || FIXED_BYTES + VM_BYTES * (table.size() + (addsVm ? 1L : 0)) + BLOCK_BYTES + used <= slot;
    }

    static int bytes(Attributes of) {
        return of.isEmpty() ? 0 : ENTRY_BYTES + of.text().getBytes(StandardCharsets.UTF_8).length;
    }
}
