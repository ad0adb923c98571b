package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.internal.PoolState;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The configuration versions (editions) that a pool's hosts have recorded in the statefile. The pool may have changed
 * since a host was configured, so a starting host uses this class to find the current configuration. See
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>.
 */
@NullMarked
public final class PoolEditions {
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;

    private final PoolConfig given;
    private final PoolConfig[] held = new PoolConfig[HostSet.MAX_HOSTS];
    private final ConfigRecord[] words = new ConfigRecord[HostSet.MAX_HOSTS];
    private final long[] incarnations = new long[HostSet.MAX_HOSTS];
    private final long[] sequences = new long[HostSet.MAX_HOSTS];
    private final int[] marks = new int[HostSet.MAX_HOSTS];

    /** The pool's configuration when the statefile last moved away from this disk, or null if it never did. */
    private PoolConfig forwardingAddress;

    /** Hosts whose sections show them in their own liveset. */
    private long members;

    /** Hosts whose last section is of a release that knows no labels. */
    private long withoutLabels;

    /** Removed hosts that have formed a liveset while a late write hid their removal. */
    private long removedMembers;

    private PoolEditions(PoolConfig given) {
        this.given = given;
    }

    /**
     * Reads the pool configuration that each host has recorded in the statefile.
     *
     * @param given the configuration that an administrator gave this host; it does not have to include the host itself
     * @throws IOException if the disk cannot be read
     */
    public static PoolEditions read(StatefileVdi vdi, PoolConfig given, PoolKeys keys) throws IOException {
        PoolEditions found = new PoolEditions(given);
        try (CheckedMemory memory = CheckedMemory.allocate(Geometry.AREA + SECTION)) {
            boolean hasArea = vdi.sizeBytes() >= Geometry.AREA + SECTION;
            vdi.read(SECTION, memory.buffer(SECTION, hasArea ? Geometry.AREA : Geometry.AREA - SECTION));
            ConfigRecordCodec codec = new ConfigRecordCodec(keys.seal());
            found.forwardingAddress = forwardingAddress(codec, memory, given);
            UndoneRemovals removals = new UndoneRemovals();
            for (int host = 0; host < HostSet.MAX_HOSTS && given.mode() == PoolConfig.Mode.STRICT; host++) {
                int section = HostSectionLayout.offset(host);
                int trailer = section + HostSectionLayout.TRAILER;
                long incarnation = memory.getLong(trailer + TrailerLayout.INCARNATION);
                ConfigRecord word = codec.decode(memory, section);
                boolean ours = word != null
                        && word.held().generation().equals(given.generation())
                        && (word.proposal() >= 0 || isInUse(vdi, memory, codec));
                found.words[host] = ours ? word : null;
                found.incarnations[host] = incarnation;
                boolean knowsLabels =
                        HostSection.knowsLabels(incarnation, memory.getInt(section, HostSectionLayout.RELEASE));
                found.withoutLabels |= knowsLabels ? HostSet.EMPTY : HostSet.of(host);
                found.members |= memory.getLong(section + HostSectionLayout.CURRENT_LIVESET) & HostSet.of(host);
                found.sequences[host] = memory.getLong(trailer + TrailerLayout.SEQUENCE);
                found.marks[host] = memory.getInt(section, HostSectionLayout.DISK_MARK);
                found.held[host] = ours ? word.held() : incarnation == 0 ? null : given;
                removals.add(host, ours ? word.held() : null, memory);
            }
            found.removedMembers = removals.members();
        }
        return found;
    }

    /** Returns whether a host of the pool last ran a release that can use only a compact statefile. */
    public boolean hasHostWithoutLabels() {
        return (withoutLabels & given.countedHosts()) != HostSet.EMPTY;
    }

    /**
     * The votes for a disk that replaces a lost one count only if that disk became active before any host abandoned it.
     * The reads are therefore in the opposite order to those of {@link StatefileCopy#abandon}.
     */
    @SuppressWarnings("EnumOrdinal") // The ordinals are the numbers on disk.
    private static boolean isInUse(StatefileVdi vdi, CheckedMemory memory, ConfigRecordCodec codec) throws IOException {
        vdi.read(0, memory.buffer(0, SECTION));
        vdi.read(Geometry.AREA, memory.buffer(Geometry.AREA, SECTION));
        return memory.getInt(GlobalSectionLayout.POOL_STATE) == PoolState.ACTIVE.ordinal()
                && codec.decode(memory, Geometry.AREA) == null;
    }

    /**
     * Finds the current disk of a statefile that has moved, possibly several times, and returns the configuration that
     * a host must start with.
     *
     * @param known the newest configuration that the host knows
     * @param newestOn a function that returns the {@link #newest} configuration on the disk with the given name, or
     *     null if that disk cannot be read
     */
    public static PoolConfig follow(PoolConfig known, Function<String, @Nullable PoolConfig> newestOn) {
        PoolConfig found = known;
        Set<String> seen = new HashSet<>();
        while (seen.add(disk(found))) {
            PoolConfig there = newestOn.apply(disk(found));
            if (there != null
                    && (seen.size() == 1
                            || there.edition().number() > found.edition().number())) {
                found = there;
            }
        }
        return found;
    }

    /**
     * Reads only the forwarding address, for a disk whose sections cannot all be read. Returns null if there is none.
     */
    public static @Nullable PoolConfig forwardingAddress(StatefileVdi vdi, PoolConfig given, PoolKeys keys)
            throws IOException {
        try (CheckedMemory memory = CheckedMemory.allocate(Geometry.AREA + SECTION)) {
            vdi.read(Geometry.AREA, memory.buffer(Geometry.AREA, SECTION));
            return forwardingAddress(new ConfigRecordCodec(keys.seal()), memory, given);
        }
    }

    private static PoolConfig forwardingAddress(ConfigRecordCodec codec, CheckedMemory memory, PoolConfig given) {
        ConfigRecord post = codec.decode(memory, Geometry.AREA);
        return post != null && post.held().generation().equals(given.generation()) ? post.held() : null;
    }

    /** Returns the configuration record in a host's section, or null if there is none. */
    @Nullable
    ConfigRecord word(int host) {
        return words[host];
    }

    /** Returns the highest number of an edition that is decided, or that a late write could still decide. */
    long highestNumber() {
        long highest = number(newest(HostSet.EMPTY));
        for (ConfigRecord word : words) {
            highest = Math.max(highest, word == null ? 0 : number(word.next()));
        }
        return highest;
    }

    /** Returns whether all hosts that have ever written to this disk recorded the same configuration version. */
    public boolean areSame() {
        PoolConfig newest = newest(HostSet.EMPTY);
        for (PoolConfig one : held) {
            if (one != null && one.edition().number() != newest.edition().number()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the hosts that have written to the statefile between the read that returned {@code earlier} and the read
     * that returned this object. The result is a {@link HostSet} bit mask.
     */
    public long movedSince(PoolEditions earlier) {
        long moved = HostSet.EMPTY;
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            moved = compare(host, earlier) == 0 ? moved : HostSet.with(moved, host);
        }
        return moved;
    }

    /** Returns whether a host that is in a liveset has written to the statefile since the earlier read. */
    public boolean hasMemberWrittenSince(PoolEditions earlier) {
        return (movedSince(earlier) & members) != HostSet.EMPTY;
    }

    /** Returns the hosts whose sections are older in this read than in the other one, as a host set. */
    public long behind(PoolEditions other) {
        long behind = HostSet.EMPTY;
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            behind = compare(host, other) < 0 ? HostSet.with(behind, host) : behind;
        }
        return behind;
    }

    /**
     * Like {@link #behind}, but also with the hosts whose last write has another disk mark. A host that has reopened a disk
     * repeats that write, with the same sequence number.
     */
    long lacksWritesOf(PoolEditions other) {
        long lacking = behind(other);
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            lacking |= compare(host, other) == 0 && marks[host] != other.marks[host] ? HostSet.of(host) : 0;
        }
        return lacking;
    }

    private int compare(int host, PoolEditions other) {
        int lives = Long.compare(incarnations[host], other.incarnations[host]);
        return lives == 0 ? Long.compare(sequences[host], other.sequences[host]) : lives;
    }

    /**
     * Returns the configuration that a host must start with. If it names a different
     * {@link dev.liveset.internal.Edition#statefile disk}, the statefile has moved; use {@link #follow} to find it.
     *
     * @param living the hosts that are currently writing to the statefile, as a {@link HostSet} bit mask; 0 if there
     *     are none. If any host is writing, only the configurations of the writing hosts count, because a dead host may
     *     have recorded a change that the others abandoned
     */
    public PoolConfig newest(long living) {
        return newest(held, living);
    }

    /**
     * Like {@link #newest}, for the hosts that have written since an earlier read. A late write can show a decision
     * that the pool has dropped. Of each host's two sections the newer therefore counts, and a configuration counts
     * only if one of these hosts runs it or all of them hold it.
     */
    public PoolConfig newestSince(PoolEditions earlier) {
        PoolConfig[] latest = held.clone();
        long behind = behind(earlier);
        long online = movedSince(earlier) & members;
        long run = 0;
        long heldByAll = Long.MAX_VALUE;
        for (long rest = online; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            PoolEditions read = HostSet.contains(behind, host) ? earlier : this;
            latest[host] = read.held[host];
            run = Math.max(run, read.words[host] == null ? 0 : read.words[host].running());
            heldByAll = Math.min(heldByAll, number(latest[host]));
        }
        for (long rest = online; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            latest[host] = number(latest[host]) > Math.max(run, heldByAll) ? null : latest[host];
        }
        return newest(latest, online);
    }

    /**
     * Returns the forwarding address of a move instead of {@code found}, if the pool has stayed away from this disk.
     * After a restore, the pool uses edition numbers again, so a late write can leave a higher number here than the
     * address has. A pool that has turned back does too, but then the other disk says so.
     *
     * @param found the newest configuration on this disk
     * @param newestOn as for {@link #follow}
     */
    public PoolConfig unlessMoved(PoolConfig found, Function<String, @Nullable PoolConfig> newestOn) {
        StatefilePlace here =
                forwardingAddress == null ? null : forwardingAddress.edition().mirror();
        if (here == null || areSame() || disk(found).equals(disk(forwardingAddress))) {
            return found;
        }
        PoolConfig there = newestOn.apply(disk(forwardingAddress));
        return number(there) >= number(forwardingAddress) && !disk(there).equals(here.disk())
                ? forwardingAddress
                : found;
    }

    private static String disk(PoolConfig pool) {
        return pool.edition().statefile().disk();
    }

    private static long number(PoolConfig pool) {
        return pool == null ? 0 : pool.edition().number();
    }

    private PoolConfig newest(PoolConfig[] ofHosts, long living) {
        // A host that is still starting may have been given an outdated configuration.
        long writing = living & members;
        // A removed member may be running without the statefile.
        long online = writing == HostSet.EMPTY ? removedMembers : writing;
        PoolConfig newest = forwardingAddress;
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            PoolConfig one = ofHosts[host];
            boolean counts = one != null && (online == HostSet.EMPTY || HostSet.contains(online, host));
            boolean isNewer = counts
                    && (newest == null
                            || one.edition().number() > newest.edition().number());
            newest = isNewer ? one : newest;
        }
        return newest == null ? given : newest;
    }
}
