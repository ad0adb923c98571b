package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.AgeBuffers;
import dev.liveset.codec.section.BlankSection;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionCodec;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.codec.section.UnchangedSections;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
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
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Performs one host's reads and writes of the statefile. Reading all sections and writing the host's own section each
 * take one I/O and allocate nothing. Any call may block for as long as the disk does. The store is not thread-safe, and
 * it owns its codec but not the disk.
 *
 * <p>A region has two slots. A write fills both, starting with the one that is not the newest valid slot, so a single
 * delayed write from an earlier incarnation cannot hide the newest content. The methods whose names end in
 * {@code Writes} return the individual writes, for callers that perform them one at a time.
 */
public final class StatefileStore implements AutoCloseable {
    /** The argument of {@link #writeGlobal} that leaves the master unchanged. */
    public static final int KEEP_MASTER = -2;

    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;

    private final PoolCodec codec;
    private final long incarnation;
    private StatefileVdi vdi;
    private RegionStore regions;
    private final int sections;
    private final CheckedMemory own;
    private final CheckedMemory page;
    private final GlobalSection global = new GlobalSection();
    private long globalSequence;
    /** The buffer of {@link #read}; null until its first call. */
    private CheckedMemory copied;
    /** The buffers of {@link #readInPlace}; null until its first call. */
    private AgeBuffers inPlace;
    /** The bytes of the latest read. */
    private CheckedMemory span;
    /** True until this host has been in a liveset. After that, all members are known to have the same configuration. */
    private boolean looksForStrangers = true;
    /** The bytes between the last configured section and the end of the extension area's header; null until needed. */
    private CheckedMemory beyond;

    /** Receives the configuration records and supplies this host's own; null until {@link #talkOfPool} is called. */
    private ConfigRecords talk;

    /** Null until {@link #keepCopy} is called. */
    private StatefileCopy copy;

    private Predicate<Consumer<StatefileStore>> beside = read -> false;

    private final ConfigRecord[] words = new ConfigRecord[HostSet.MAX_HOSTS];
    private final int[] wordMarks = new int[HostSet.MAX_HOSTS];
    private ConfigRecord said;

    private UnchangedSections latest = new UnchangedSections(null);
    private UnchangedSections other = latest;

    /**
     * Creates a store for one host.
     *
     * @param codec the host's codec, which only this store may use from now on
     * @param incarnation the host's incarnation, which is recorded in every write
     * @param vdi the statefile; the caller remains responsible for closing it
     */
    public StatefileStore(PoolCodec codec, long incarnation, StatefileVdi vdi) {
        this.codec = codec;
        this.incarnation = incarnation;
        this.vdi = vdi;
        this.regions = new RegionStore(codec, vdi);
        this.sections = codec.ids.hostCount() + 1;
        this.own = CheckedMemory.allocate(SECTION);
        this.page = CheckedMemory.allocate(SECTION);
    }

    /** Returns the reason why this configuration change cannot be stored in a section, or null if it can. */
    public static String refusal(PoolConfig held, PoolConfig next) {
        try {
            ConfigRecordCodec.requireRoom(held, next);
            return null;
        } catch (LivesetException e) {
            return e.getMessage();
        }
    }

    /** Registers the callbacks that receive all hosts' configuration records and supply this host's own. */
    public void talkOfPool(ConfigRecords port) {
        talk = port;
    }

    /**
     * Starts keeping an in-memory copy of what this host needs to rebuild the statefile on another disk, and returns
     * it.
     */
    public StatefileCopy keepCopy() {
        copy = new StatefileCopy(codec, incarnation, read -> {
            if (!beside.test(sibling -> read.accept(sibling.regions))) {
                read.accept(regions);
            }
        });
        return copy;
    }

    /** Offers the copy's reads to another thread, which gives each one of the {@link #siblings}, or declines. */
    public void offerReadsTo(Predicate<Consumer<StatefileStore>> lanes) {
        beside = lanes;
    }

    /**
     * Returns a source of stores through which other threads can access the regions of the present disk, one thread for
     * each store. Returns null if the disk takes one call at a time, or its regions have not been found yet.
     */
    public Supplier<StatefileStore> siblings() {
        if (!vdi.allowsConcurrentCalls() || regions.knownMaxVms() == 0) {
            return null;
        }
        StatefileVdi disk = vdi;
        RegionStore found = regions;
        return () -> {
            StatefileStore sibling = new StatefileStore(codec.forHost(codec.self), incarnation, disk);
            sibling.regions.takeGeometryOf(found);
            sibling.copy = copy;
            return sibling;
        };
    }

    /** Returns how much memory a store needs to read any region, or 0 if the regions have not been found yet. */
    public int regionBytes() {
        return regions.largestBytes();
    }

    /** Returns whether reading a region can take several I/Os. */
    public boolean hasLargeRegions() {
        return regions.hasLargeRegions();
    }

    /** Switches all further I/O to the given disk. The caller remains responsible for closing it. */
    public void use(StatefileVdi other) {
        regions.close();
        vdi = other;
        regions = new RegionStore(codec, other);
    }

    /**
     * Stops checking for hosts with a different configuration. The store also stops by itself once this host is in a
     * liveset.
     */
    public void ignoreStrangers() {
        looksForStrangers = false;
    }

    /**
     * Returns the pool's configuration at the time the statefile last moved away from this disk. Returns null if it
     * never moved or if no region has been read yet.
     */
    public ConfigRecord forwardingAddress() {
        return regions.forwardingAddress();
    }

    /**
     * Creates the regions for the hosts that the next configuration adds. No data that is in use changes.
     *
     * @throws LivesetException if the disk is too small
     */
    public void makeRoom(PoolConfig next) throws IOException {
        regions.makeRoom(next);
    }

    /**
     * Erases the vacant slots that the next configuration gives to other hosts. A host that returns to its own slot
     * keeps its data, unless a change that was never decided has erased it.
     */
    public void handOverSlots(PoolConfig running, PoolConfig next) throws IOException {
        long slots = running.slotsWithOtherIds(next);
        for (long rest = running.vacantPlaces() & next.countedHosts() & ~slots; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean wasErased =
                    codec.section.checkFields(host, span, HostSectionLayout.offset(host)) == SectionStatus.NEVER_WRITTEN
                            && regions.newestSlot(host, RegionKind.MANIFEST) == null;
            slots = wasErased ? HostSet.with(slots, host) : slots;
        }
        if (slots == HostSet.EMPTY) {
            return;
        }
        if (regions.maxVms() == 0) {
            throw new IOException("the extension area cannot be found");
        }
        try (PoolCodec theirs = codec.forNext(next)) {
            SlotOwners.erase(vdi, theirs, regions.knownGeometry(), slots);
        }
    }

    /**
     * Reads the global section and all configured hosts' sections in one I/O. If that fails, it reads them one by one
     * and marks only the failing ones as {@code UNREADABLE}.
     *
     * <p>A section that is unchanged since the last read into the same snapshot is not decoded again, so callers must
     * not modify a snapshot's sections or statuses.
     *
     * @param beganNanos the caller's time just before this call; it is stored in the snapshot
     * @throws IOException if nothing can be read; every status in the snapshot is then {@code UNREADABLE}
     */
    public void read(StatefileSnapshot into, long beganNanos) throws IOException {
        copied = copied == null ? CheckedMemory.allocate(sections * SECTION) : copied;
        span = copied;
        if (inPlace != null) {
            inPlace.keepAll();
        }
        read(into, beganNanos, false);
    }

    /**
     * Like {@link #read}, but leaves the ages in the read buffer. Access them with
     * {@link HostSection#sinceHeartbeatMillis(int)} and {@link HostSection#sinceStatefileMillis(int)}. The snapshot is
     * valid until this store's next read, and does not change while that read is waiting for the disk.
     */
    public void readInPlace(StatefileSnapshot into, long beganNanos) throws IOException {
        inPlace = inPlace == null ? new AgeBuffers(sections - 1) : inPlace;
        span = inPlace.next(into);
        read(into, beganNanos, true);
    }

    private void read(StatefileSnapshot into, long beganNanos, boolean leavesAges) throws IOException {
        own.check(0, SECTION); // Throws after close().
        if (talk != null) {
            talk.beforeRead();
        }
        into.beganNanos = beganNanos;
        into.badBlocks = 0;
        long readable = -1L;
        boolean globalReadable = true;
        try {
            readAll(leavesAges);
        } catch (IOException whole) {
            globalReadable = readSection(0);
            readable = 0;
            for (int host = 0; host < sections - 1; host++) {
                readable |= readSection(host + 1) ? 1L << host : 0;
            }
            into.badBlocks = ~readable & onDisk();
            if (readable == 0 && !globalReadable) {
                decode(into, false, 0, leavesAges);
                throw whole;
            }
        }
        decode(into, globalReadable, readable, leavesAges);
        if (into.maxVms == 0) {
            readRoom(into);
        }
        if (looksForStrangers && codec.ids.strict) {
            lookForStrangers(into, readable);
            // No checksum covers a signature. If this host's key fits the other shared header, the key is not to blame.
            if (into.globalStatus == SectionStatus.UNTRUSTED && into.maxVms != 0) {
                into.globalStatus = SectionStatus.CORRUPT;
            }
        }
        if (talk != null) {
            readWords(into);
            for (int host = 0; looksForStrangers && host < sections - 1; host++) {
                SlotOwners.requireOwnSlot(codec, words[host]);
            }
            talk.read(into, words);
        }
        if (copy != null) {
            copy.onRead(span, into, regions);
        }
    }

    private void readAll(boolean leavesAges) throws IOException {
        ByteBuffer all = span.buffer(0, sections * SECTION);
        if (leavesAges && vdi instanceof InPlaceReads disk) {
            try {
                disk.readInPlace(0, all);
            } catch (IOException e) {
                span = disk.keeps(all) ? inPlace.replaceNext() : span;
                throw e;
            }
        } else {
            vdi.read(0, all);
        }
    }

    /** Keeps a host's previous configuration record if the new one is damaged or this release cannot decode it. */
    private void readWords(StatefileSnapshot into) {
        for (int host = 0; host < sections - 1; host++) {
            int at = HostSectionLayout.offset(host);
            int mark = into.status[host] == SectionStatus.VALID ? ConfigRecordCodec.mark(span, at) : wordMarks[host];
            if (mark != wordMarks[host]) {
                ConfigRecord word = mark == 0 ? null : codec.word.decode(span, at);
                words[host] = word == null && mark != 0 ? words[host] : word;
                wordMarks[host] = word == null && mark != 0 ? wordMarks[host] : mark;
            }
        }
    }

    private void readRoom(StatefileSnapshot into) {
        try {
            if (regions.maxVms() != 0) {
                Geometry room = vdi instanceof MirroredVdi both ? both.smaller() : regions.knownGeometry();
                into.maxVms = room.maxVms();
                into.isCompact = room.isCompact();
            }
        } catch (IOException e) {
            // The next read tries again.
        }
    }

    /**
     * Finds sections of hosts that this host's configuration does not have in that slot. The same I/O reads the
     * extension area's header, because the statefile may move while this host starts. It comes after the read of the
     * sections, so if they stopped changing because of a move, this host also sees the forwarding pointer. Throws if
     * the header has become unreadable.
     */
    private void lookForStrangers(StatefileSnapshot into, long readable) throws IOException {
        int configured = sections - 1;
        for (int host = 0; host < configured; host++) {
            boolean usable = into.status[host].usable() || (readable >>> host & 1) == 0;
            tellStranger(into, host, usable ? null : span, HostSectionLayout.offset(host));
        }
        int headerAt = (HostSet.MAX_HOSTS - configured) * SECTION;
        int bytes = into.maxVms == 0 || vdi.sizeBytes() < Geometry.AREA + SECTION ? headerAt : headerAt + SECTION;
        beyond = beyond == null ? CheckedMemory.allocate(headerAt + SECTION) : beyond;
        boolean there = bytes == 0 || readBeyond(HostSectionLayout.offset(configured), bytes);
        if (bytes > headerAt) {
            if (!there) {
                vdi.read(Geometry.AREA, beyond.buffer(headerAt, SECTION));
            }
            regions.readForwardingAddress(beyond, headerAt);
        }
        into.hiddenPlaces = 0;
        for (int place = configured; place < HostSet.MAX_HOSTS; place++) {
            int at = (place - configured) * SECTION;
            tellStranger(into, place, there ? beyond : null, at);
            if (!there || HostSectionCodec.isDamaged(beyond, at)) {
                into.hiddenPlaces = HostSet.with(into.hiddenPlaces, place);
            }
        }
    }

    private boolean readBeyond(long offset, int bytes) {
        try {
            vdi.read(offset, beyond.buffer(0, bytes));
            return true;
        } catch (IOException e) {
            return false; // These slots might hide an unknown host.
        }
    }

    private void tellStranger(StatefileSnapshot into, int place, CheckedMemory memory, int at) throws IOException {
        into.strangers[place] = memory == null ? null : codec.section.stranger(place, memory, at);
        into.strangerMark[place] = into.strangers[place] == null ? 0 : fingerprint(memory, at);
        boolean unarmed = false;
        if (into.strangers[place] != null) {
            ConfigRecord word = codec.word.decode(memory, at);
            SlotOwners.requireOwnSlot(codec, word);
            unarmed = HostSectionCodec.isUnarmedMember(memory, at, codec.ids.strict)
                    && !SlotOwners.isOfRemovedHost(codec.ids, place, word);
        }
        into.unarmedStrangers =
                unarmed ? HostSet.with(into.unarmedStrangers, place) : HostSet.without(into.unarmedStrangers, place);
    }

    /** Returns the configured hosts whose sections fit on the device, or none if its size is unknown. */
    private long onDisk() {
        try {
            return HostSet.firstHosts((int) Math.max(0, Math.min(sections, vdi.sizeBytes() / SECTION) - 1));
        } catch (IOException e) {
            return HostSet.EMPTY;
        }
    }

    private boolean readSection(int index) {
        try {
            vdi.read((long) index * SECTION, span.buffer(index * SECTION, SECTION));
            return true;
        } catch (IOException e) {
            return false; // The section's status reports the error.
        }
    }

    private void decode(StatefileSnapshot into, boolean globalReadable, long readable, boolean leavesAges) {
        UnchangedSections unchanged = unmovedOf(into);
        into.globalStatus = globalReadable ? decodeGlobal(into, unchanged) : SectionStatus.UNREADABLE;
        for (int host = 0; host < sections - 1; host++) {
            boolean taken = false;
            if ((readable >>> host & 1) == 0) {
                into.status[host] = SectionStatus.UNREADABLE;
                into.fingerprint[host] = 0;
                unchanged.read(host, SectionStatus.UNREADABLE, span);
            } else if (!unchanged.isHeld(host, span)) {
                into.status[host] = decodeSection(into, host);
                unchanged.read(host, into.status[host], span);
                taken = into.status[host].usable();
            }
            if (leavesAges && taken) {
                inPlace.leave(host);
            } else if (leavesAges) {
                inPlace.keep(host);
            } else if (taken) {
                HostSectionCodec.readAges(span, HostSectionLayout.offset(host), into.section[host]);
            }
        }
        if (leavesAges) {
            inPlace.arrived();
        }
    }

    private SectionStatus decodeGlobal(StatefileSnapshot into, UnchangedSections unchanged) {
        SectionStatus status = unchanged.globalHeld(span);
        if (status == SectionStatus.UNREADABLE) {
            status = codec.global.decode(span, 0, into.global);
            // A damaged section has no sequence. Keep the highest one seen, so that the sequence does not go backwards
            // when the section is rewritten.
            globalSequence = Math.max(globalSequence, into.global.sequence);
            unchanged.globalRead(status, span);
        }
        return status;
    }

    /**
     * Returns the cache for this snapshot. A reader alternates between at most two snapshots, so two caches are kept.
     */
    private UnchangedSections unmovedOf(StatefileSnapshot into) {
        if (!latest.isFor(into)) {
            UnchangedSections before = latest;
            latest = other.isFor(into) ? other : new UnchangedSections(into);
            other = before;
        }
        return latest;
    }

    /**
     * Decodes a section except for its ages. An unusable section gets a fingerprint, which shows whether its host
     * writes again.
     */
    private SectionStatus decodeSection(StatefileSnapshot into, int host) {
        int offset = HostSectionLayout.offset(host);
        SectionStatus status = codec.section.decodeBesideAges(host, span, offset, into.section[host]);
        into.fingerprint[host] = status.usable() ? 0 : fingerprint(span, offset);
        return status;
    }

    /**
     * Returns the CRC of the bytes before the section's own CRC. Including that CRC would give every undamaged section
     * the same result.
     */
    private static int fingerprint(CheckedMemory memory, int at) {
        return memory.crcOf(at, HostSectionLayout.TRAILER + TrailerLayout.CRC).crc();
    }

    /**
     * Writes this host's section in one I/O of 4096 bytes, durably. After an exception, the disk may hold the old
     * section, the new one or a mix of both, and the write may still complete later.
     */
    public void writeSection(HostSection section) throws IOException {
        looksForStrangers &= !HostSet.contains(section.currentLiveset, codec.self);
        codec.section.encode(codec.self, section, own, 0);
        ConfigRecord word = talk == null ? null : talk.say(section);
        if (!Objects.equals(word, said)) {
            codec.word.encode(word, own, 0);
            said = word;
        }
        if (copy != null) {
            copy.onSectionWrite(own, section);
        }
        vdi.write(HostSectionLayout.offset(codec.self), own.buffer(0, SECTION));
    }

    /** Sets the disk mark and its echo for this host's further sections. */
    public void markSections(int mark, int echo) {
        HostSectionCodec.putMarks(own, mark, echo);
    }

    /**
     * Repeats this host's last write of its section, even a failed one, with another disk mark and echo. Before this
     * store's first write, it takes the section from the disk.
     */
    public void rewriteSection(StatefileVdi disk, int mark, int echo) throws IOException {
        CheckedMemory section = own;
        if (codec.section.checkFields(codec.self, own, 0) != SectionStatus.VALID) {
            section = page;
            disk.read(HostSectionLayout.offset(codec.self), page.buffer(0, SECTION));
            if (!codec.section.isPlainlyValid(codec.self, page, 0)) {
                throw new IOException("the statefile was reopened, but this host's data on it is missing or damaged");
            }
        }
        HostSectionCodec.putMarks(section, mark, echo);
        codec.section.reseal(section);
        disk.write(HostSectionLayout.offset(codec.self), section.buffer(0, SECTION));
    }

    /** Returns the disk mark that the latest read found in the host's section, whether or not that is valid. */
    public int diskMark(int host) {
        return span.getInt(HostSectionLayout.offset(host), HostSectionLayout.DISK_MARK);
    }

    /** Like {@link #diskMark}, for the echo. */
    public int diskEcho(int host) {
        return span.getInt(HostSectionLayout.offset(host), HostSectionLayout.DISK_ECHO);
    }

    /** Like {@link #diskMark}, for the number of the edition that the host runs. */
    public long runningEdition(int host) {
        return ConfigRecordCodec.running(span, HostSectionLayout.offset(host));
    }

    /** Returns the host's configuration record from the latest read, or null if it is missing or damaged. */
    public ConfigRecord word(int host) {
        return codec.word.decode(span, HostSectionLayout.offset(host));
    }

    /**
     * Overwrites another host's unreadable section in one I/O of 4096 bytes, leaving its regions unchanged. Throws
     * without writing if the host is not configured, is this host, or has its section beyond the end of the device.
     *
     * @param attempt a number that this incarnation has not used before
     */
    public void overwriteSection(int host, long attempt) throws IOException {
        if (host < 0 || host >= sections - 1 || host == codec.self) {
            throw new IllegalArgumentException(
                    "host " + host + " has no section that host " + codec.self + " may overwrite");
        }
        if (!HostSet.contains(onDisk(), host)) {
            throw new IOException("the disk ends before the section of host " + host);
        }
        BlankSection.encode(page, host, codec.self, incarnation, attempt);
        vdi.write(HostSectionLayout.offset(host), page.buffer(0, SECTION));
    }

    /**
     * Reads the global section, updates it and writes it back. A section that is torn or has an invalid trailer is
     * rebuilt if both values are given.
     *
     * @param poolState the new state, or null to keep the current one
     * @param master the new master's index, {@link GlobalSection#NO_MASTER} for none, or {@link #KEEP_MASTER} to keep
     *     the current one
     * @throws IOException if the section is unreadable, belongs to another pool or is damaged and cannot be rebuilt, in
     *     which case nothing is written; or if the write fails
     */
    public void writeGlobal(PoolState poolState, int master) throws IOException {
        vdi.read(0, page.buffer(0, SECTION));
        SectionStatus status = codec.global.decode(page, 0, global);
        boolean damaged = status == SectionStatus.CORRUPT || status == SectionStatus.UNTRUSTED;
        if (damaged && poolState != null && master != KEEP_MASTER) {
            global.configHosts = sections - 1;
        } else if (status != SectionStatus.VALID) {
            throw new IOException("the global section is " + status + " and cannot be changed");
        }
        if (poolState != null) {
            global.poolState = poolState;
        }
        if (master != KEEP_MASTER) {
            global.master = master;
        }
        globalSequence = Math.max(globalSequence, codec.global.sequence(page, 0)) + 1;
        codec.global.encode(global, incarnation, globalSequence, page, 0);
        vdi.write(0, page.buffer(0, SECTION));
    }

    /**
     * Signs the rarely written parts again with the current key, if an older key signed them. These are the global
     * section, the extension area's header and this host's regions; their content does not change. Call this once,
     * before anything else. A part that no host has signed again becomes unreadable when the older key is dropped.
     */
    public void reseal() throws IOException {
        vdi.read(0, page.buffer(0, SECTION));
        if (codec.global.decode(page, 0, global) == SectionStatus.VALID && codec.global.isSealedBefore(page, 0)) {
            writeGlobal(null, KEEP_MASTER);
        }
        regions.reseal();
    }

    /**
     * Reads the newest valid slot of a host's region. In interop pools, which have no regions, the status is
     * {@code NO_VALID_SLOT}.
     */
    public RegionContent readRegion(int host, RegionKind kind) {
        return regions.read(host, kind);
    }

    /** Durably writes this host's manifest to both slots of its region. */
    public void writeManifest(Manifest manifest) throws IOException {
        carryOut(manifestWrites(manifest));
    }

    /** Durably writes the pool table to both slots of this host's master region. */
    public void writeTable(PoolTable table, long regionSequence) throws IOException {
        carryOut(tableWrites(table, regionSequence));
    }

    /** Durably writes the reason for this host's self-fence to both slots of its region. */
    public void writeLastWords(LastWords words) throws IOException {
        carryOut(lastWordsWrites(words));
    }

    /**
     * Returns the writes of {@link #writeManifest}, which must be performed in order. Reads the region to choose the
     * first slot.
     */
    public List<SlotWrite> manifestWrites(Manifest manifest) throws IOException {
        return copied(RegionKind.MANIFEST, regions.manifestWrites(manifest));
    }

    /**
     * Returns the writes of {@link #writeTable}, which must be performed in order. Reads the region to choose the first
     * slot.
     */
    public List<SlotWrite> tableWrites(PoolTable table, long regionSequence) throws IOException {
        return copied(RegionKind.MASTER, regions.tableWrites(table, incarnation, regionSequence));
    }

    private List<SlotWrite> copied(RegionKind kind, List<SlotWrite> writes) {
        if (copy != null) {
            copy.onRegionWrite(kind, writes.get(0).bytes());
        }
        return writes;
    }

    /**
     * Returns the writes of {@link #writeLastWords}, which must be performed in order. Reads the region to choose the
     * first slot.
     */
    public List<SlotWrite> lastWordsWrites(LastWords words) throws IOException {
        return regions.lastWordsWrites(words);
    }

    /** Returns the disk's current warning; see {@link StatefileVdi#warning()}. */
    public String storageWarning() {
        return vdi.warning();
    }

    /**
     * Returns the number of VMs that the statefile was formatted for, or 0 if it has no extension area of this
     * generation.
     */
    public int maxVms() throws IOException {
        return regions.maxVms();
    }

    private void carryOut(List<SlotWrite> writes) throws IOException {
        for (SlotWrite write : writes) {
            vdi.write(write.offset(), write.bytes());
        }
    }

    /** Frees the memory of the store and its codec. Any later use throws {@link IllegalStateException}. */
    @Override
    public void close() {
        regions.close();
        if (copied != null) {
            copied.close();
        }
        if (inPlace != null) {
            inPlace.close();
        }
        own.close();
        page.close();
        if (beyond != null) {
            beyond.close();
        }
        codec.close();
    }
}
