package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.local.OwnManifest;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.regions.RegionCache;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.HashMap;
import java.util.Map;

/**
 * The master's index of which members claim each VM. It follows the members' newest manifests, and marks a VM as
 * {@linkplain MasterTable#nextUnsettled unsettled} whenever a member's claim or answer for it changes.
 *
 * <p>The index only saves searching. Whether a VM may start (E4) is always decided from the manifests themselves.
 */
final class ClaimIndex {
    private static final KnownManifest NOTHING = new KnownManifest(Manifest.initial(0));

    private final RecoverySettings settings;
    private final RegionCache regionCache;
    private final OwnManifest own;
    private final MasterTable table;
    /** The manifests that the index reflects. Null for a host that is not a member. */
    private final KnownManifest[] indexed = new KnownManifest[HostSet.MAX_HOSTS];

    private final Map<VmId, Long> claimers = new HashMap<>();

    ClaimIndex(RecoverySettings settings, RegionCache regionCache, OwnManifest own, MasterTable table) {
        this.settings = settings;
        this.regionCache = regionCache;
        this.own = own;
        this.table = table;
    }

    /** Called before each of the master's passes. */
    void update(RecoveryView view) {
        for (int host = 0; host < settings.hostCount(); host++) {
            KnownManifest known = host == settings.self() ? own.durable() : regionCache.anyManifest(host);
            KnownManifest now = HostSet.contains(view.liveset, host) ? known : null;
            if (now != indexed[host]) {
                replace(host, indexed[host] == null ? NOTHING : indexed[host], now == null ? NOTHING : now);
                indexed[host] = now;
            }
        }
    }

    private void replace(int host, KnownManifest before, KnownManifest now) {
        for (VmId vm : now.differencesFrom(before)) {
            long hosts = now.claim(vm) == null ? HostSet.without(claimers(vm), host) : HostSet.with(claimers(vm), host);
            if (hosts == HostSet.EMPTY) {
                claimers.remove(vm);
            } else {
                claimers.put(vm, hosts);
            }
            table.unsettle(vm);
        }
    }

    /** Returns the members whose newest known manifest claims the VM, even if that manifest is outdated. */
    long claimers(VmId vm) {
        Long hosts = claimers.get(vm);
        return hosts == null ? HostSet.EMPTY : hosts;
    }
}
