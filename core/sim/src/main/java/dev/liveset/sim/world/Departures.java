package dev.liveset.sim.world;

import dev.liveset.VmId;
import dev.liveset.codec.HighWaterCodec;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.HighWaterMark;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The VMs that run outside the pool after a migration. Once faults have destroyed every trace of a migration, no pool
 * can know of it (RECOVERY.md, "A VM that has left the pool"), and the VM is treated as stopped.
 */
public final class Departures {
    private static final class Departure {
        private final SimHost source;

        /** Whether the source's hypervisor still reports the migration. It forgets at a reboot. */
        private boolean isReported = true;

        private boolean wasRecorded;
        private boolean isOnStatefile;
        private boolean isInSnapshot;

        private Departure(SimHost source) {
            this.source = source;
        }
    }

    private final SimPool pool;
    private final Map<VmId, Departure> outside = new HashMap<>();

    Departures(SimPool pool) {
        this.pool = pool;
    }

    public boolean runsOutside(VmId vm) {
        return outside.containsKey(vm);
    }

    void add(VmId vm, SimHost source) {
        outside.put(vm, new Departure(source));
    }

    void stop(VmId vm) {
        outside.remove(vm);
    }

    void manifestShown(SimHost host, Manifest manifest) {
        outside.forEach((vm, departure) -> {
            departure.isOnStatefile |= departure.source == host && notes(manifest, vm);
            departure.wasRecorded |= departure.isOnStatefile;
        });
    }

    void snapshotTaken() {
        outside.values().forEach(departure -> departure.isInSnapshot = departure.isOnStatefile);
    }

    void snapshotRestored() {
        outside.values().forEach(departure -> departure.isOnStatefile = departure.isInSnapshot);
        stopUntraceable();
    }

    void hostDies(SimHost host) {
        outside.values().forEach(departure -> departure.isReported &= departure.source != host);
        stopUntraceable();
    }

    void stopUntraceable() {
        outside.entrySet().removeIf(entry -> !isTraceable(entry.getKey(), entry.getValue()));
    }

    private boolean isTraceable(VmId vm, Departure departure) {
        return departure.isReported
                || departure.isOnStatefile
                || departure.wasRecorded && pool.hosts().stream().anyMatch(host -> remembers(host, vm));
    }

    private static boolean remembers(SimHost host, VmId vm) {
        Manifest manifest = mark(host, "high-water").manifest();
        VmRecord record = mark(host, "high-water-table").table().find(vm);
        return manifest != null && notes(manifest, vm) || record != null && record.gone();
    }

    private static HighWaterMark mark(SimHost host, String file) {
        try {
            byte[] bytes = host.files().read(file);
            return bytes == null ? new HighWaterMark() : new HighWaterCodec(host.config(), host.index()).decode(bytes);
        } catch (IOException e) {
            return new HighWaterMark(); // The host's agent cannot read it either.
        }
    }

    private static boolean notes(Manifest manifest, VmId vm) {
        return manifest.claims().stream()
                .anyMatch(claim -> claim.vm().equals(vm) && claim.migration() != Claim.Migration.NONE);
    }
}
