package dev.liveset.sim.parts;

import dev.liveset.HostSet;
import dev.liveset.recovery.table.RegionKind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Damages the disk by flipping a bit in data that hosts read, or by wiping a region. */
public final class BitRot {
    /** The size of each section. The sections are contiguous, starting with the global one. */
    private static final int SECTION_BYTES = 4096;

    private final SimDisk disk;
    private final SimRandom random;
    /** For each host, the offset and length of each region slot that has been written. */
    private final List<TreeMap<Long, Integer>> slots = new ArrayList<>();
    /** For each host, the offsets of the manifest slots that have been written. */
    private final List<TreeSet<Long>> manifests = new ArrayList<>();
    /** Hosts whose regions have been damaged. */
    private long spoilt;

    private long hitSections;

    public BitRot(SimDisk disk, SimRandom random, int hosts) {
        this.disk = disk;
        this.random = random;
        for (int host = 0; host < hosts; host++) {
            slots.add(new TreeMap<>());
            manifests.add(new TreeSet<>());
        }
    }

    /** Records a write to a slot of one of the host's regions. */
    public void regionWritten(int host, RegionKind kind, DiskWrite write) {
        if (kind == RegionKind.MANIFEST) {
            manifests.get(host).add(write.offset());
        }
        slots.get(host).put(write.offset(), write.length());
    }

    /** Zeroes the start of both slots of the host's manifest. */
    public void wipeManifest(int host) {
        spoilt = HostSet.with(spoilt, host);
        manifests.get(host).forEach(this::wipe);
    }

    /** Returns whether the host's manifest or master region has been damaged. */
    public boolean hasSpoilt(int host) {
        return HostSet.contains(spoilt, host);
    }

    public void wipeGlobal() {
        wipe(0);
    }

    private void wipe(long offset) {
        disk.land(offset, new byte[SimDisk.SECTOR_BYTES], SimDisk.SECTOR_BYTES);
    }

    public void global() {
        flip(0, SECTION_BYTES);
    }

    /** Returns whether a bit of the host's section has ever been flipped. */
    public boolean hasHitSection(int host) {
        return HostSet.contains(hitSections, host);
    }

    public void section(int host) {
        hitSections = HostSet.with(hitSections, host);
        flip(sectionOffset(host), SECTION_BYTES);
    }

    public static long sectionOffset(int host) {
        return SECTION_BYTES * (1L + host);
    }

    /** Flips a bit in a previously written slot of the host's manifest or master region. */
    public void region(int host) {
        TreeMap<Long, Integer> written = slots.get(host);
        spoilt = HostSet.with(spoilt, host);
        if (!written.isEmpty()) {
            long offset = new ArrayList<>(written.keySet()).get(random.below(written.size()));
            flip(offset, written.get(offset));
        }
    }

    private void flip(long offset, int bytes) {
        disk.rot(offset + random.below(bytes), random.below(8));
    }
}
