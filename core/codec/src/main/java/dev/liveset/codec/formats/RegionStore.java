package dev.liveset.codec.formats;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.CallErrorCodec;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.LastWordsCodec;
import dev.liveset.codec.region.ManifestCodec;
import dev.liveset.codec.region.PoolTableCodec;
import dev.liveset.codec.region.SlotCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.codec.region.VmRecordCache;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads and prepares the regions of the extension area for {@link StatefileStore}. Unlike section I/O, it may allocate.
 */
public final class RegionStore implements AutoCloseable {
    private static final int BOTH_SLOTS = 0b11;
    /**
     * A region up to this size is read in one I/O, as the proven failover times assume. Storage splits a longer read
     * anyway, and most of such a region is usually unused.
     */
    private static final int WHOLE_READ_BYTES = 1 << 20;
    /** The first read of a slot in a larger region. It covers the manifest of a host with 500 VMs. */
    private static final int HEAD_BYTES = 32 << 10;

    private final PoolCodec codec;
    private final StatefileVdi vdi;
    private final VmRecordCache recordsRead = new VmRecordCache();
    private final VmRecordCache recordsWritten = new VmRecordCache();
    private Geometry geometry;

    /** The most of a master region's slot that a table has needed, with some to spare; see {@link #span}. */
    private int tableBytes;

    /** The widest span in which this store or a sibling has met a table with VMs, or 0 before the first. */
    private AtomicInteger widestSpan = new AtomicInteger();

    private int formattedHosts;
    private CheckedMemory memory;
    private ConfigRecord forwardingAddress;

    /** The table that this store encoded last, and what tells its slots from all others. */
    private record Written(PoolTable table, long incarnation, long sequence, int crc) {}

    private Written written;

    public RegionStore(PoolCodec codec, StatefileVdi vdi) {
        this.codec = codec;
        this.vdi = vdi;
    }

    /** Spares this store the read of the header, which the other one has read on the same disk. */
    void takeGeometryOf(RegionStore other) {
        geometry = other.geometry;
        formattedHosts = other.formattedHosts;
        tableBytes = other.tableBytes;
        widestSpan = other.widestSpan;
    }

    /**
     * Returns the memory for both slots of a master region, or 0 until the header has been read. The room for attributes
     * counts in full only until a table has shown how much of it the pool uses.
     */
    int largestBytes() {
        if (geometry == null) {
            return 0;
        }
        int span = widestSpan.get();
        return span == 0 ? geometry.regionBytes(RegionKind.MASTER) : Geometry.SLOTS * span;
    }

    private void noteSpanOf(PoolTable table) {
        if (table != null && !table.vms().isEmpty()) {
            widestSpan.accumulateAndGet(span(RegionKind.MASTER), Math::max);
        }
    }

    boolean hasLargeRegions() {
        return geometry != null && geometry.regionBytes(RegionKind.MASTER) > WHOLE_READ_BYTES;
    }

    /**
     * Returns how much of each slot is read and kept in memory. Most of a large master region is room for attributes,
     * which must cost nothing until a table uses it.
     */
    private int span(RegionKind kind) {
        if (kind != RegionKind.MASTER || !hasLargeRegions()) {
            return geometry.slotBytes(kind);
        }
        return Math.min(geometry.slotBytes(kind), Math.max(Math.max(recordBytes(), HEAD_BYTES), tableBytes));
    }

    /** Returns the part of a master region's slot that is meant for the VM records. */
    private int recordBytes() {
        return new Geometry(1, geometry.maxVms(), true).slotBytes(RegionKind.MASTER);
    }

    private IOException noRoom() {
        return new IOException(String.format(
                Locale.ROOT,
                "the statefile was formatted for %d VMs and has no room for more; lower the host's maxVms, or use a statefile for more VMs",
                geometry.maxVms()));
    }

    /** Widens the {@link #span} for a slot that uses this much. Returns whether that has outdated what is in memory. */
    private boolean widen(RegionKind kind, long usedBytes) {
        if (usedBytes <= span(kind) || span(kind) == geometry.slotBytes(kind)) {
            return false;
        }
        tableBytes = Geometry.toPages((int) Math.min(geometry.slotBytes(kind), usedBytes + usedBytes / 4));
        return true;
    }

    /** Many stores never read a whole region. */
    private void reserve(int bytes) {
        if (memory != null) {
            memory.check(0, 1); // Throws after close().
        }
        if (memory == null || memory.sizeBytes() < bytes) {
            memory = CheckedMemory.allocate(bytes);
        }
    }

    RegionContent read(int host, RegionKind kind) {
        try {
            if (!codec.ids.strict || !findGeometry()) {
                return RegionContent.NO_VALID_SLOT;
            }
        } catch (IOException e) {
            return RegionContent.UNREADABLE;
        }
        boolean needsOneSlot = host != codec.self && geometry.regionBytes(kind) > WHOLE_READ_BYTES;
        int newest = needsOneSlot ? readNewestInOneSlot(host, kind) : readNewestAlone(host, kind);
        // A host must also check the other copy of its own regions, so that it can repair it.
        if (newest >= 0 && (host != codec.self || isCompleted(host, kind, 1 - newest, (1 - newest) * span(kind)))) {
            Object content = decode(host, kind, newest * span(kind));
            return content == null ? RegionContent.NO_VALID_SLOT : new RegionContent(RegionStatus.VALID, content);
        }
        if (needsOneSlot && !readPart(host, kind, 0, 0, 0, HEAD_BYTES) && !readPart(host, kind, 1, 0, 0, HEAD_BYTES)) {
            return RegionContent.UNREADABLE; // An outage must not make every reader take the memory for a whole region.
        }
        int readable = readSlots(host, kind);
        int valid = validSlots(host, kind, readable);
        if (valid != 0) {
            Object content = decode(host, kind, newestOf(kind, valid) * span(kind));
            boolean damaged = readable == BOTH_SLOTS && valid != BOTH_SLOTS;
            RegionStatus status = damaged ? RegionStatus.VALID_IN_ONE_SLOT : RegionStatus.VALID;
            return content == null ? RegionContent.NO_VALID_SLOT : new RegionContent(status, content);
        }
        if (readable == BOTH_SLOTS && isNotCreated(host, kind)) {
            return RegionContent.initial(host, kind);
        }
        return readable == 0 ? RegionContent.UNREADABLE : RegionContent.NO_VALID_SLOT;
    }

    /**
     * Whether the region in memory is blank, and its host was added after the statefile was formatted. A restore has
     * then undone its creation, which is no worse than a restore to the moment just after it.
     */
    private boolean isNotCreated(int host, RegionKind kind) {
        return host >= formattedHosts
                && memory.getLong(SlotLayout.MAGIC) == 0
                && memory.getLong(span(kind) + SlotLayout.MAGIC) == 0;
    }

    /**
     * Returns the bytes of the newest valid slot of a manifest or master region, or null if it has none. Throws if that
     * cannot be determined. A region that was not created yields its initial slot, because another disk may have been
     * formatted with its host, and a blank region would count as damaged there.
     */
    byte[] newestSlot(int host, RegionKind kind) throws IOException {
        if (!findGeometry()) {
            throw new IOException("the extension area cannot be found");
        }
        int readable = readSlots(host, kind);
        int valid = validSlots(host, kind, readable);
        if (valid == 0 && readable != BOTH_SLOTS) {
            throw new IOException("the region cannot be read");
        }
        if (valid == 0 && !isNotCreated(host, kind)) {
            return null;
        }
        if (valid == 0) {
            StatefileFormat.putInitialSlot(codec, host, kind, memory);
            valid = 1;
        }
        byte[] slot = new byte[span(kind)];
        memory.getBytes(newestOf(kind, valid) * slot.length, slot, 0, slot.length);
        return slot;
    }

    /** Like {@link #maxVms}, but without I/O. Returns 0 until the header has been read. */
    int knownMaxVms() {
        return geometry == null ? 0 : geometry.maxVms();
    }

    List<SlotWrite> manifestWrites(Manifest manifest) throws IOException {
        int content = ManifestCodec.bytes(manifest);
        int first = prepare(RegionKind.MANIFEST, content);
        int length = ManifestFile.putSlot(codec, manifest, memory);
        int words = SlotLayout.CONTENT + content;
        int end = CallErrorCodec.encode(manifest, memory, words, geometry.slotBytes(RegionKind.MANIFEST));
        return writes(RegionKind.MANIFEST, first, end == words ? length : zeroToPage(end));
    }

    private int zeroToPage(int end) {
        int length = Geometry.toPages(end);
        memory.zero(end, length - end);
        return length;
    }

    List<SlotWrite> tableWrites(PoolTable table, long incarnation, long sequence) throws IOException {
        int content = PoolTableCodec.bytes(table, recordsWritten);
        int first = prepare(RegionKind.MASTER, content);
        if (SlotLayout.CONTENT + PoolTableCodec.bytes(0, table.vms().size()) > recordBytes()) {
            throw noRoom();
        }
        int length = codec.slot.putTable(memory, table, recordsWritten, codec.self, incarnation, sequence);
        noteSpanOf(table);
        written = new Written(table, incarnation, sequence, memory.getInt(SlotLayout.CRC));
        return writes(RegionKind.MASTER, first, length);
    }

    List<SlotWrite> lastWordsWrites(LastWords words) throws IOException {
        int first = prepare(RegionKind.LAST_WORDS, LastWordsCodec.MAX_BYTES);
        LastWordsCodec.encode(words, memory, SlotLayout.CONTENT);
        return writes(RegionKind.LAST_WORDS, first, words.incarnation(), words.sequence(), LastWordsCodec.MAX_BYTES);
    }

    /**
     * Returns which of this host's slots to overwrite first, which is never the newest valid one. The write may also
     * repair an unreadable slot.
     */
    private int prepare(RegionKind kind, int content) throws IOException {
        if (!codec.ids.strict) {
            throw new IllegalStateException("interop pools have no extension area (E10)");
        }
        if (!findGeometry()) {
            throw new IOException(
                    "the statefile has no area for this pool's VM records; it may have been formatted again");
        }
        if (content > geometry.slotBytes(kind) - SlotLayout.CONTENT) {
            throw noRoom();
        }
        widen(kind, SlotLayout.CONTENT + content);
        int newest = readNewestAlone(codec.self, kind);
        return (newest < 0 ? newestOwnSlot(kind) : newest) == 0 ? 1 : 0;
    }

    /**
     * Reads the start of both slots of a large region, and the used part of the one whose header is newer. Returns that
     * slot if it is valid, which makes it the newest valid one. Returns -1 if the whole region must be read instead.
     */
    private int readNewestAlone(int host, RegionKind kind) {
        reserve(Geometry.SLOTS * span(kind));
        if (geometry.regionBytes(kind) <= WHOLE_READ_BYTES
                || !readPart(host, kind, 0, 0, 0, HEAD_BYTES)
                || !readPart(host, kind, 1, span(kind), 0, HEAD_BYTES)) {
            return -1;
        }
        int newest = newestOf(kind, BOTH_SLOTS);
        return isCompleted(host, kind, newest, newest * span(kind)) ? newest : -1;
    }

    /**
     * Like {@link #readNewestAlone}, but puts either slot in the place of slot 0. Many regions are read at once, and
     * most of them are nearly empty, so this saves most of the memory.
     */
    private int readNewestInOneSlot(int host, RegionKind kind) {
        reserve(Geometry.SLOTS * HEAD_BYTES);
        if (!readPart(host, kind, 0, 0, 0, HEAD_BYTES) || !readPart(host, kind, 1, HEAD_BYTES, 0, HEAD_BYTES)) {
            return -1;
        }
        int newest = SlotCodec.isNewer(memory, HEAD_BYTES, 0) ? 1 : 0;
        ByteBuffer head = memory.newBuffer(newest * HEAD_BYTES, HEAD_BYTES);
        if (SlotCodec.usedBytes(memory, newest * HEAD_BYTES, HEAD_BYTES, kind) > HEAD_BYTES) {
            reserve(span(kind));
        }
        memory.copyFrom(head, 0);
        return isCompleted(host, kind, newest, 0) ? 0 : -1;
    }

    /** Reads what a slot uses beyond its start, which is in memory at {@code at}. Returns whether the slot is valid. */
    private boolean isCompleted(int host, RegionKind kind, int slot, int at) {
        int slotBytes = span(kind);
        int read = HEAD_BYTES;
        while (true) {
            long used = SlotCodec.usedBytes(memory, at, read, kind);
            if (widen(kind, used)) {
                return false;
            }
            int wanted = Geometry.toPages((int) Math.min(slotBytes, used));
            if (wanted <= read) {
                return codec.slot.isValid(memory, at, slotBytes, kind, host);
            }
            if (!readPart(host, kind, slot, at, read, wanted)) {
                return false;
            }
            read = wanted;
        }
    }

    private boolean readPart(int host, RegionKind kind, int slot, int at, int from, int to) {
        try {
            vdi.read(geometry.slotOffset(host, kind, slot) + from, memory.buffer(at + from, to - from));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private List<SlotWrite> writes(RegionKind kind, int first, long incarnation, long sequence, int content) {
        return writes(kind, first, codec.slot.close(memory, 0, kind, codec.self, incarnation, sequence, content));
    }

    private List<SlotWrite> writes(RegionKind kind, int first, int length) {
        long begin = geometry.regionOffset(codec.self, kind);
        int slotBytes = geometry.slotBytes(kind);
        return List.of(
                new SlotWrite(begin + (long) first * slotBytes, memory.newBuffer(0, length)),
                new SlotWrite(begin + (1L - first) * slotBytes, memory.newBuffer(0, length)));
    }

    /** Reads both slots of a region, in one I/O if possible. Bit i of the result is set if slot i was readable. */
    private int readSlots(int host, RegionKind kind) {
        int readable;
        do {
            reserve(Geometry.SLOTS * span(kind));
            boolean isRead =
                    span(kind) == geometry.slotBytes(kind) && readPart(host, kind, 0, 0, 0, geometry.regionBytes(kind));
            readable = isRead ? BOTH_SLOTS : readSlot(host, kind, 0) | readSlot(host, kind, 1);
        } while (widen(kind, Math.max(usedBytes(kind, 0, readable), usedBytes(kind, 1, readable))));
        return readable;
    }

    private int readSlot(int host, RegionKind kind, int slot) {
        return readPart(host, kind, slot, slot * span(kind), 0, span(kind)) ? 1 << slot : 0;
    }

    private long usedBytes(RegionKind kind, int slot, int readable) {
        boolean isTable = kind == RegionKind.MASTER && (readable & 1 << slot) != 0;
        return isTable ? SlotCodec.usedBytes(memory, slot * span(kind), span(kind), kind) : 0;
    }

    /** Returns this host's newest valid slot among the readable ones in memory, or -1. */
    private int newestOwnSlot(RegionKind kind) {
        return newestOf(kind, validSlots(codec.self, kind, readSlots(codec.self, kind)));
    }

    /** Returns which of the readable slots in memory are valid, with bit i set for slot i. */
    private int validSlots(int host, RegionKind kind, int readable) {
        int slotBytes = span(kind);
        int valid = 0;
        for (int slot = 0; slot < Geometry.SLOTS; slot++) {
            boolean isValid =
                    (readable & 1 << slot) != 0 && codec.slot.isValid(memory, slot * slotBytes, slotBytes, kind, host);
            valid |= isValid ? 1 << slot : 0;
        }
        return valid;
    }

    private int newestOf(RegionKind kind, int valid) {
        if (valid == BOTH_SLOTS) {
            return SlotCodec.isNewer(memory, span(kind), 0) ? 1 : 0;
        }
        return valid - 1;
    }

    /** The master checks its own table regularly. Getting the same object back spares it a comparison of every VM. */
    private boolean isWritten(int host, int slot) {
        return host == codec.self
                && written != null
                && memory.getLong(slot + SlotLayout.INCARNATION) == written.incarnation()
                && memory.getLong(slot + SlotLayout.SEQUENCE) == written.sequence()
                && memory.getInt(slot + SlotLayout.CRC) == written.crc();
    }

    private Object decode(int host, RegionKind kind, int slot) {
        return switch (kind) {
            case MANIFEST -> {
                Manifest manifest = ManifestCodec.decode(host, memory, slot);
                int words = slot + SlotLayout.CONTENT + memory.getInt(slot + SlotLayout.CONTENT_BYTES);
                yield manifest == null
                        ? null
                        : CallErrorCodec.decode(
                                manifest, memory, words, Math.min(memory.sizeBytes(), slot + span(kind)));
            }
            case MASTER -> {
                PoolTable table =
                        isWritten(host, slot) ? written.table() : PoolTableCodec.decode(recordsRead, memory, slot);
                noteSpanOf(table);
                yield table;
            }
            case LAST_WORDS -> LastWordsCodec.decode(host, memory, slot);
        };
    }

    /**
     * Signs the area's header and this host's regions again if they are not signed with the current key. Their content
     * does not change. A region's newest slot is written last, so a torn write leaves either that slot or the other
     * slot with the same content.
     */
    void reseal() throws IOException {
        if (!resealHeader()) {
            return;
        }
        if (vdi instanceof MirroredVdi both) { // Each disk has its own header.
            try (RegionStore second = new RegionStore(codec, both.mirror())) {
                second.resealHeader();
            }
        }
        for (RegionKind kind : RegionKind.values()) {
            int newest = newestOwnSlot(kind);
            if (newest >= 0) {
                resealSlot(kind, 1 - newest);
                resealSlot(kind, newest);
            }
        }
    }

    /** Returns false if there is no area of this generation. */
    private boolean resealHeader() throws IOException {
        if (!codec.ids.strict || !findGeometry()) {
            return false;
        }
        vdi.read(Geometry.AREA, memory.buffer(0, CheckedMemory.PAGE_BYTES));
        if (codec.area.decode(memory, 0).isPresent() && !codec.area.isCurrent(memory, 0)) {
            ConfigRecord forwarding = codec.word.decode(memory, 0);
            codec.area.encode(geometry, memory, 0);
            codec.word.encode(forwarding, memory, 0);
            vdi.write(Geometry.AREA, memory.buffer(0, CheckedMemory.PAGE_BYTES));
        }
        return true;
    }

    private void resealSlot(RegionKind kind, int slot) throws IOException {
        int slotBytes = span(kind);
        int at = slot * slotBytes;
        if (codec.slot.isValid(memory, at, slotBytes, kind, codec.self)) {
            int length = codec.slot.reseal(memory, at);
            if (length > 0) {
                vdi.write(geometry.slotOffset(codec.self, kind, slot), memory.buffer(at, length));
            }
        }
    }

    /** Reads the area's header on first use. Returns false if there is no header of this generation. */
    private boolean findGeometry() throws IOException {
        if (geometry == null) {
            try (CheckedMemory page = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES)) {
                geometry = StatefileRoom.readHeader(vdi, codec, page);
                if (geometry != null) {
                    formattedHosts = codec.area.stated(page, 0).orElseThrow().hosts();
                    forwardingAddress = codec.word.decode(page, 0);
                    reserve(CheckedMemory.PAGE_BYTES);
                }
            }
        }
        return geometry != null;
    }

    /**
     * Creates the regions of the hosts that the next configuration adds. Throws {@link LivesetException} when the disk
     * has no room for them.
     */
    void makeRoom(PoolConfig next) throws IOException {
        if (next.hostCount() == codec.ids.hostCount()) {
            return;
        }
        if (!findGeometry()) {
            throw new IOException("the extension area cannot be found");
        }
        Geometry larger = geometry.withHosts(next.hostCount());
        if (larger.statefileBytes() > vdi.sizeBytes()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    String.format(
                            Locale.ROOT,
                            "The statefile has %d bytes, and %d hosts need %d; make it larger first.",
                            vdi.sizeBytes(),
                            next.hostCount(),
                            larger.statefileBytes()));
        }
        try (PoolCodec theirs = codec.forNext(next)) {
            StatefileFormat.addRegions(vdi, theirs, larger, codec.ids.hostCount());
        }
    }

    /** Updates the forwarding pointer from a newer read of the header, unless it is missing or invalid there. */
    void readForwardingAddress(CheckedMemory header, int at) {
        ConfigRecord word = ConfigRecordCodec.mark(header, at) == 0 ? null : codec.word.decode(header, at);
        forwardingAddress = word == null ? forwardingAddress : word;
    }

    /**
     * Returns the forwarding pointer, which is the configuration record in the area's header. Returns null if there is
     * none or the header has not been read.
     */
    ConfigRecord forwardingAddress() {
        return forwardingAddress;
    }

    /** Returns the number of VMs that the regions have room for, or 0 if there is no area of this generation. */
    public int maxVms() throws IOException {
        return codec.ids.strict && findGeometry() ? geometry.maxVms() : 0;
    }

    /** Returns the area's geometry, or null until the header has been read. */
    Geometry knownGeometry() {
        return geometry;
    }

    @Override
    public void close() {
        if (memory != null) {
            memory.close();
        }
    }
}
