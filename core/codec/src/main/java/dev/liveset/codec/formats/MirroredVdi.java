package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.SlotCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Combines the two disks of a statefile that is being moved; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>. It reads from one disk and writes to both, the mirror first,
 * so a write that is read back is on both. The disks may have room for different numbers of VMs. This object owns both
 * disks and is not thread-safe.
 */
public final class MirroredVdi implements StatefileVdi {
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;
    private static final int WHOLE_COPY_BYTES = 1 << 20;

    /**
     * A section or a slot, with its offset on each disk.
     *
     * @param kind the region to which a slot belongs; null for a section
     */
    private record Piece(long offset, long mirrorOffset, int bytes, int host, RegionKind kind) {
        static Piece section(long offset) {
            return new Piece(offset, offset, SECTION, -1, null);
        }
    }

    private final PoolConfig pool;
    private final PoolKeys keys;
    private final StatefileVdi disk;
    private final StatefileVdi mirror;
    private Geometry geometry;
    private Geometry mirrorGeometry;

    private final ArrayDeque<Piece> toCopy = new ArrayDeque<>();
    private long copiedHosts;

    public MirroredVdi(PoolConfig pool, PoolKeys keys, StatefileVdi disk, StatefileVdi mirror) {
        this.pool = pool;
        this.keys = keys;
        this.disk = disk;
        this.mirror = mirror;
    }

    @Override
    public long sizeBytes() throws IOException {
        return disk.sizeBytes();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        disk.read(offset, into);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        if (offset != Geometry.AREA) { // each disk has its own header
            int position = from.position();
            mirror.write(offset < Geometry.AREA ? offset : onMirror(offset, from.remaining()), from);
            from.position(position);
        }
        disk.write(offset, from);
    }

    private long onMirror(long offset, int length) throws IOException {
        findGeometry();
        long there = geometry.offsetIn(mirrorGeometry, offset, length);
        if (there < 0) {
            throw new IOException("the statefile is being moved, and its old disk has no room for so many VMs");
        }
        return there;
    }

    StatefileVdi mirror() {
        return mirror;
    }

    /** Returns the room that both disks have. */
    Geometry smaller() throws IOException {
        findGeometry();
        return new Geometry(
                pool.hostCount(),
                Math.min(geometry.maxVms(), mirrorGeometry.maxVms()),
                geometry.isCompact() || mirrorGeometry.isCompact());
    }

    private void findGeometry() throws IOException {
        if (mirrorGeometry == null) {
            geometry = StatefileRoom.of(disk, pool, keys).geometry(pool.hostCount());
            mirrorGeometry = StatefileRoom.of(mirror, pool, keys).geometry(pool.hostCount());
        }
    }

    /**
     * Returns the hosts whose latest sections are missing from the mirror, as a host set. If one of them is a member,
     * it is writing to a different disk.
     */
    public long missingOnMirror() throws IOException {
        PoolEditions shown = PoolEditions.read(disk, pool, keys);
        return PoolEditions.read(mirror, pool, keys).lacksWritesOf(shown);
    }

    /**
     * Reads each host's disk mark from the mirror, without verifying it. That takes one I/O. If it fails, the sections are
     * read one by one.
     *
     * @return the hosts whose sections cannot be read; their entries mean nothing
     */
    public long readMarksOnMirror(int[] marks) {
        int bytes = HostSectionLayout.offset(pool.hostCount() - 1) + SECTION;
        long unreadable = HostSet.EMPTY;
        try (CheckedMemory sections = CheckedMemory.allocate(bytes)) {
            boolean hasAll = tryToReadMirror(sections, 0, bytes);
            for (int host = 0; host < pool.hostCount(); host++) {
                int at = HostSectionLayout.offset(host);
                if (hasAll || tryToReadMirror(sections, at, SECTION)) {
                    marks[host] = sections.getInt(at, HostSectionLayout.DISK_MARK);
                } else {
                    unreadable = HostSet.with(unreadable, host);
                }
            }
        }
        return unreadable;
    }

    private boolean tryToReadMirror(CheckedMemory into, int offset, int bytes) {
        try {
            mirror.read(offset, into.buffer(offset, bytes));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Copies the global section, and everything that the given hosts wrote before mirroring started. Call this
     * repeatedly until it returns true, which means that all data was read back from the mirror.
     *
     * @param hasTime checked after each piece, because the host cannot write its own section during this call
     */
    public boolean copy(long hosts, BooleanSupplier hasTime) throws IOException {
        findGeometry();
        if (copiedHosts == 0) {
            toCopy.add(Piece.section(0));
        }
        for (long rest = hosts & ~copiedHosts; rest != 0; rest &= rest - 1) {
            addPieces(HostSet.lowest(rest));
        }
        copiedHosts |= hosts;
        for (int left = toCopy.size(); left > 0; left = hasTime.getAsBoolean() ? left - 1 : 0) {
            if (copyIfDifferent(usedPart(toCopy.peek()))) {
                toCopy.add(toCopy.peek());
            }
            toCopy.remove();
        }
        return toCopy.isEmpty();
    }

    /**
     * Writes the pool's edition to the mirror as a forwarding address. Call this repeatedly until it returns true, which
     * means that the address was read back.
     */
    public boolean forwardFromMirror() throws IOException {
        return StatefileMove.forwardFromLeft(mirror, pool, keys);
    }

    private void addPieces(int host) {
        toCopy.add(Piece.section(HostSectionLayout.offset(host)));
        for (RegionKind kind : RegionKind.values()) {
            int bytes = Math.min(geometry.slotBytes(kind), mirrorGeometry.slotBytes(kind));
            for (int slot = 0; slot < Geometry.SLOTS; slot++) {
                toCopy.add(new Piece(
                        geometry.slotOffset(host, kind, slot),
                        mirrorGeometry.slotOffset(host, kind, slot),
                        bytes,
                        host,
                        kind));
            }
        }
    }

    /** Shortens a large slot of a master region to the part that is in use, or to that of the VM records. */
    private Piece usedPart(Piece whole) throws IOException {
        if (whole.kind != RegionKind.MASTER || geometry.isCompact() || whole.bytes <= WHOLE_COPY_BYTES) {
            return whole;
        }
        int records = new Geometry(1, geometry.maxVms(), true).slotBytes(whole.kind) + CheckedMemory.PAGE_BYTES;
        try (CheckedMemory start = CheckedMemory.allocate(records)) {
            disk.read(whole.offset, start.buffer(0, records));
            long used = Math.max(records, SlotCodec.usedBytes(start, 0, records, whole.kind));
            int bytes = Geometry.toPages((int) Math.min(whole.bytes, used));
            return new Piece(whole.offset, whole.mirrorOffset, bytes, whole.host, whole.kind);
        }
    }

    private boolean copyIfDifferent(Piece piece) throws IOException {
        try (CheckedMemory here = CheckedMemory.allocate(piece.bytes);
                CheckedMemory there = CheckedMemory.allocate(piece.bytes)) {
            mirror.read(piece.mirrorOffset, there.buffer(0, piece.bytes));
            disk.read(piece.offset, here.buffer(0, piece.bytes));
            if (piece.kind != null && piece.kind != RegionKind.LAST_WORDS && here.getLong(SlotLayout.MAGIC) == 0) {
                fillBlankSlot(piece, here);
            }
            if (here.buffer(0, piece.bytes).equals(there.buffer(0, piece.bytes))) {
                return false;
            }
            mirror.write(piece.mirrorOffset, here.buffer(0, piece.bytes));
            return true;
        }
    }

    private void fillBlankSlot(Piece piece, CheckedMemory slot) throws IOException {
        try (PoolCodec codec = new PoolCodec(pool, 0, keys);
                RegionStore regions = new RegionStore(codec, disk)) {
            byte[] newest = regions.newestSlot(piece.host, piece.kind);
            if (newest != null) {
                slot.putBytes(0, newest, 0, Math.min(newest.length, piece.bytes));
            }
        }
    }

    @Override
    public String warning() {
        String first = disk.warning();
        return first.isEmpty() ? mirror.warning() : first;
    }

    @Override
    public void close() throws IOException {
        try (disk) {
            mirror.close();
        }
    }
}
