package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.VmRecordCache;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.GlobalSection;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * An in-memory copy of the statefile parts that a host needs to help rebuild a lost statefile on another disk; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>. It holds the global section, and the sections, manifests and
 * tables of this host and of the hosts outside the liveset.
 *
 * <p>Only the statefile thread uses it, apart from accesses to regions. It allocates memory only when one of
 * those hosts has written a region.
 */
public final class StatefileCopy {
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;
    private static final List<RegionKind> KINDS = List.of(RegionKind.MANIFEST, RegionKind.MASTER);

    /** A bad block can take a long time to fail, so an unreadable region is retried only once in this many cycles. */
    private static final int RETRY_CYCLES = 32;

    /** Replaces damaged or unreadable data, which must remain unknown on the new disk instead of becoming empty. */
    private static final byte[] UNKNOWN = new byte[SECTION];

    /** Data to write, and its offset on the new disk. */
    private static final class Piece {
        final long offset;
        final byte[] bytes;

        Piece(long offset, byte[] bytes) {
            this.offset = offset;
            this.bytes = bytes;
        }
    }

    /** The saved section and regions of one host. */
    private static final class Kept {
        final byte[] section = new byte[SECTION];
        final byte[][] slots = new byte[KINDS.size()][];
        /** Changes when the host's section announces a new region write. */
        long mark;

        boolean wasUnreadable;
    }

    /** A read of an absent host's regions, which may run on another thread. */
    private final class Fetch implements Consumer<RegionStore> {
        final int host;
        final Kept kept = new Kept();
        volatile boolean isDone;

        Fetch(int host) {
            this.host = host;
        }

        @Override
        public void accept(RegionStore regions) {
            try {
                readRegions(host, kept, regions);
            } catch (RuntimeException | Error e) {
                kept.wasUnreadable = true;
                throw e;
            } finally {
                isDone = true;
            }
        }
    }

    private final PoolCodec codec;
    private final Consumer<Consumer<RegionStore>> reader;
    private final long incarnation;
    private final Kept[] hosts;
    private final byte[] global = new byte[SECTION];
    private boolean hasGlobal;
    private long liveset;
    /** For each member, the hosts that its section listed as excluded when it was last read. */
    private final long[] listed = new long[HostSet.MAX_HOSTS];

    private volatile int maxVms;
    private volatile boolean isCompact = true;
    /** The hosts that last ran a release which can use only a compact statefile. */
    private volatile long withoutLabels;

    private long cycles;

    /** Null unless a read has yet to be collected. */
    private Fetch fetch;

    /** @param reader runs a read of regions, at once or on another thread */
    StatefileCopy(PoolCodec codec, long incarnation, Consumer<Consumer<RegionStore>> reader) {
        this.reader = reader;
        this.incarnation = incarnation;
        this.codec = codec;
        hosts = new Kept[codec.ids.hostCount()];
        hosts[codec.self] = new Kept();
    }

    /** Copies a section before it is written, because other hosts may read even a write that fails. */
    void onSectionWrite(CheckedMemory page, HostSection section) {
        page.getBytes(0, hosts[codec.self].section, 0, SECTION);
        liveset = section.currentLiveset;
    }

    synchronized void onRegionWrite(RegionKind kind, ByteBuffer slot) {
        byte[] bytes = new byte[slot.remaining()];
        slot.duplicate().get(bytes);
        hosts[codec.self].slots[KINDS.indexOf(kind)] = bytes;
    }

    /** Updates the copy from a read of the sections, and reads the regions of at most one host. */
    void onRead(CheckedMemory sections, StatefileSnapshot snapshot, RegionStore regions) {
        if (!HostSet.contains(liveset, codec.self)) {
            return;
        }
        if (snapshot.globalStatus == SectionStatus.VALID && snapshot.global.poolState == PoolState.ACTIVE) {
            sections.getBytes(0, global, 0, SECTION);
            hasGlobal = true;
        }
        for (long rest = liveset; rest != 0; rest &= rest - 1) {
            int member = HostSet.lowest(rest);
            listed[member] = snapshot.status[member].usable() ? snapshot.section[member].excludedHosts : listed[member];
        }
        int known = regions.knownMaxVms();
        if (known > maxVms) {
            maxVms = known;
        }
        if (regions.knownGeometry() != null && !regions.knownGeometry().isCompact()) {
            isCompact = false;
        }
        noteReleases(snapshot);
        boolean retries = ++cycles % RETRY_CYCLES == 0;
        collect();
        boolean mayRead = !readOwnRegions(regions, retries) && fetch == null;
        for (int host = 0; host < hosts.length; host++) {
            if (HostSet.contains(liveset, host)) {
                hosts[host] = host == codec.self ? hosts[host] : null;
                continue;
            }
            long mark = mark(snapshot, host);
            Kept kept = hosts[host];
            if (mayRead && (kept == null || kept.mark != mark || kept.wasUnreadable && retries)) {
                mayRead = false;
                fetch = new Fetch(host);
                fetch.kept.mark = mark;
                if (snapshot.status[host] != SectionStatus.UNREADABLE) {
                    sections.getBytes(HostSectionLayout.offset(host), fetch.kept.section, 0, SECTION);
                }
                reader.accept(fetch);
                collect();
            }
            if (hosts[host] != null && hosts[host].mark == mark && snapshot.status[host] != SectionStatus.UNREADABLE) {
                sections.getBytes(HostSectionLayout.offset(host), hosts[host].section, 0, SECTION);
            }
        }
    }

    private void noteReleases(StatefileSnapshot snapshot) {
        long found = withoutLabels;
        for (int host = 0; host < hosts.length; host++) {
            if (snapshot.status[host].usable()) {
                HostSection section = snapshot.section[host];
                boolean knowsLabels = HostSection.knowsLabels(section.incarnation, section.release);
                found = knowsLabels ? HostSet.without(found, host) : HostSet.with(found, host);
            }
        }
        withoutLabels = found;
    }

    private void collect() {
        if (fetch != null && fetch.isDone) {
            Kept old = hosts[fetch.host];
            // Keep the existing copy if the disk has just started to fail.
            hosts[fetch.host] =
                    fetch.kept.wasUnreadable && old != null && old.mark == fetch.kept.mark ? old : fetch.kept;
            fetch = null;
        }
    }

    private long mark(StatefileSnapshot snapshot, int host) {
        if (snapshot.status[host] == SectionStatus.UNREADABLE && hosts[host] != null) {
            return hosts[host].mark;
        }
        HostSection section = snapshot.section[host];
        return snapshot.status[host].usable()
                ? section.incarnation * 31 + section.regionSequence
                : snapshot.fingerprint[host];
    }

    /** Reads this host's regions if they are missing, and returns whether it did. */
    private boolean readOwnRegions(RegionStore regions, boolean retries) {
        Kept own = hosts[codec.self];
        boolean isDue = own.wasUnreadable ? retries : own.slots[0] == null || own.slots[1] == null;
        if (isDue) {
            readRegions(codec.self, own, regions);
        }
        return isDue;
    }

    private void readRegions(int host, Kept into, RegionStore regions) {
        into.wasUnreadable = false;
        for (int i = 0; i < KINDS.size(); i++) {
            try {
                if (into.slots[i] == null) {
                    keepUnlessWritten(into, i, regions.newestSlot(host, KINDS.get(i)));
                }
            } catch (IOException e) {
                into.wasUnreadable = true;
            }
        }
    }

    private synchronized void keepUnlessWritten(Kept into, int kind, byte[] slot) {
        if (into.slots[kind] == null) {
            into.slots[kind] = slot == null ? UNKNOWN : slot;
        }
    }

    /** Returns whether the copy includes this host's own regions. */
    public boolean hasOwnPart() {
        Kept own = hosts[codec.self];
        return own.slots[0] != null && own.slots[1] != null;
    }

    /** Returns whether the copy includes the global section and the data of the given hosts. */
    public boolean hasPartsOf(long hostSet) {
        collect();
        boolean has = hasGlobal;
        for (long rest = hostSet; rest != 0; rest &= rest - 1) {
            has &= hosts[HostSet.lowest(rest)] != null;
        }
        return has;
    }

    /**
     * Loads this host's regions from the files that the previous agent left. An agent needs this if it resumed after
     * the disk was lost and so has never read it. Its section stays blank until its first write.
     *
     * @param manifestFile the content of a {@link ManifestFile}, or null
     * @param tableFile the content of a {@link TableFile}, or null
     * @param regionSequence the highest region sequence number that the previous agent used
     */
    public void resumeFrom(byte[] manifestFile, byte[] tableFile, long regionSequence) {
        if (manifestFile == null || ManifestFile.decode(codec, incarnation, manifestFile) == null) {
            return;
        }
        byte[][] slots = hosts[codec.self].slots;
        slots[0] = slots[0] == null ? manifestFile : slots[0];
        PoolTable table = tableFile == null ? null : TableFile.decode(codec, incarnation, tableFile);
        if (slots[1] == null && table == null) {
            slots[1] = UNKNOWN;
        } else if (slots[1] == null) {
            // The file's slot has no region sequence, so it is encoded again.
            byte[] slot = TableFile.encode(codec, incarnation, table);
            try (CheckedMemory memory = CheckedMemory.allocate(slot.length)) {
                codec.slot.putTable(memory, table, new VmRecordCache(), codec.self, incarnation, regionSequence);
                memory.getBytes(0, slot, 0, slot.length);
            }
            slots[1] = slot;
        }
    }

    /** Returns the hosts that all the given members listed as excluded when their sections were last read. */
    public long keptOutBy(long members) {
        long keptOut = ~members;
        for (long rest = members; rest != 0; rest &= rest - 1) {
            keptOut &= listed[HostSet.lowest(rest)];
        }
        return keptOut;
    }

    /** Returns whether the lost disk was {@linkplain Geometry#isCompact compact}, or was never read. */
    public boolean isCompact() {
        return isCompact;
    }

    /** Returns the hosts that could use the lost disk, but no disk with room for labels. Any thread may ask. */
    public long hostsThatNeedCompact() {
        return isCompact ? withoutLabels : HostSet.EMPTY;
    }

    /** Returns the number of VMs that the lost disk had room for. */
    public int maxVms() {
        return maxVms;
    }

    /**
     * Takes a snapshot of the data to write to a new disk. Call this after this host has stopped using the old disk.
     *
     * @param hostSet this host, plus the hosts outside the liveset if this host must also write their data
     * @param room what the new disk was formatted for
     * @param word the configuration record for this host's section on the new disk
     */
    public Transfer transfer(long hostSet, StatefileRoom room, ConfigRecord word) {
        Geometry geometry = room.geometry(hosts.length);
        List<Piece> pieces = new ArrayList<>();
        for (long rest = hostSet; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            for (int i = 0; i < KINDS.size(); i++) {
                byte[] bytes = hosts[host].slots[i] == null ? UNKNOWN : hosts[host].slots[i];
                for (int slot = 0; slot < Geometry.SLOTS; slot++) {
                    pieces.add(new Piece(geometry.slotOffset(host, KINDS.get(i), slot), bytes));
                }
            }
            if (host != codec.self) {
                pieces.add(new Piece(HostSectionLayout.offset(host), hosts[host].section.clone()));
            }
        }
        byte[] section = new byte[SECTION];
        try (CheckedMemory page = CheckedMemory.allocate(SECTION)) {
            page.putBytes(0, hosts[codec.self].section, 0, SECTION);
            codec.word.encode(word, page, 0);
            page.getBytes(0, section, 0, SECTION);
        }
        return new Transfer(
                pieces, new Piece(HostSectionLayout.offset(codec.self), section), new Piece(0, global.clone()));
    }

    /** Returns the pool state on the given disk, or null if the disk has no valid global section of this pool. */
    public PoolState stateOf(StatefileVdi disk) throws IOException {
        try (CheckedMemory page = CheckedMemory.allocate(SECTION)) {
            disk.read(0, page.buffer(0, SECTION));
            GlobalSection found = new GlobalSection();
            return codec.global.decode(page, 0, found) == SectionStatus.VALID ? found.poolState : null;
        }
    }

    /**
     * Points a proposed disk back to the running configuration, unless it is active. Call this repeatedly. Once it
     * returns true, no host has used the disk or ever will.
     */
    public boolean abandon(StatefileVdi disk, PoolConfig running) throws IOException {
        return stateOf(disk) == PoolState.INIT
                && StatefileMove.writeForwardingAddress(disk, running, codec.word)
                && stateOf(disk) == PoolState.INIT;
    }

    /** Returns the hosts whose sections on the given disk vote for the given proposal. An abandoned disk has none. */
    public long votesOn(StatefileVdi disk, long proposal) throws IOException {
        int bytes = (hosts.length + 1) * SECTION;
        try (CheckedMemory sections = CheckedMemory.allocate(bytes)) {
            disk.read(Geometry.AREA, sections.buffer(0, SECTION));
            if (codec.word.decode(sections, 0) != null) {
                return HostSet.EMPTY;
            }
            disk.read(0, sections.buffer(0, bytes));
            long votes = HostSet.EMPTY;
            for (int host = 0; host < hosts.length; host++) {
                ConfigRecord word = codec.word.decode(sections, HostSectionLayout.offset(host));
                votes = word != null && word.proposal() == proposal ? HostSet.with(votes, host) : votes;
            }
            return votes;
        }
    }

    /**
     * The data that one host writes to the new disk. Call each method repeatedly until it returns true, which means
     * that its data was read back.
     */
    public static final class Transfer {
        private final List<Piece> pieces;
        private final Piece section;
        private final Piece global;

        private Transfer(List<Piece> pieces, Piece section, Piece global) {
            this.pieces = pieces;
            this.section = section;
            this.global = global;
        }

        /** Writes everything except this host's section and the global section. */
        public boolean writeRegions(StatefileVdi disk) throws IOException {
            for (int i = pieces.size() - 1; i >= 0; i--) {
                if (isThereOrWrite(pieces.get(i), disk)) {
                    pieces.remove(i);
                }
            }
            return pieces.isEmpty();
        }

        /** Writes this host's section. */
        public boolean writeSection(StatefileVdi disk) throws IOException {
            return isThereOrWrite(section, disk);
        }

        /** Writes the global section. Its state, {@code ACTIVE}, allows the hosts to use the disk. */
        public boolean activate(StatefileVdi disk) throws IOException {
            return isThereOrWrite(global, disk);
        }

        private static boolean isThereOrWrite(Piece piece, StatefileVdi disk) throws IOException {
            int length = piece.bytes.length;
            try (CheckedMemory memory = CheckedMemory.allocate(length)) {
                disk.read(piece.offset, memory.buffer(0, length));
                if (memory.buffer(0, length).equals(ByteBuffer.wrap(piece.bytes))) {
                    return true;
                }
                memory.putBytes(0, piece.bytes, 0, length);
                disk.write(piece.offset, memory.buffer(0, length));
                return false;
            }
        }
    }
}
