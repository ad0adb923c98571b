package dev.liveset.codec.region;

import dev.liveset.HostSet;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.DiskId;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes the first page of the extension area, in little-endian order.
 *
 * <pre>
 *   0       4                8                   24      28                  32
 *  +-------+----------------+-------------------+-------+-------------------+
 *  | magic | layout version | generation, binary | hosts | VMs per pool     |
 *  +-------+----------------+-------------------+-------+-------------------+
 *   32                60       64                                   96
 *  +-----------------+--------+------------------------------------+ - - zeros - - 4096
 *  | zero            | CRC32C | HMAC-SHA-256, zeros without a key  |
 *  +-----------------+--------+------------------------------------+
 * </pre>
 *
 * <p>The CRC has the same position and meaning in every version, so a flipped bit in the version is detected as damage
 * instead of being read as a newer version.
 */
public final class AreaHeaderCodec {
    private static final int MAGIC_VALUE = 'l' | 'v' << 8 | 's' << 16 | 'x' << 24;
    /** The version of a {@linkplain Geometry#isCompact compact} area. */
    private static final int COMPACT_VERSION = 1;

    private static final int VERSION_VALUE = 2;

    private static final int MAGIC = 0;
    private static final int VERSION = 4;
    private static final int GENERATION = 8;
    private static final int HOSTS = 24;
    private static final int MAX_VMS = 28;
    private static final int CRC = 60;
    private static final int END = 96;

    private final PoolIds ids;
    private final Seal seal;

    public AreaHeaderCodec(PoolIds ids, Seal seal) {
        this.ids = ids;
        this.seal = seal;
    }

    public void encode(Geometry geometry, CheckedMemory memory, int at) {
        memory.zero(at, CheckedMemory.PAGE_BYTES);
        memory.putInt(at + MAGIC, MAGIC_VALUE);
        memory.putInt(at + VERSION, geometry.isCompact() ? COMPACT_VERSION : VERSION_VALUE);
        ids.generation.putBinary(memory, at + GENERATION);
        memory.putInt(at + HOSTS, geometry.hosts());
        memory.putInt(at + MAX_VMS, geometry.maxVms());
        seal.put(memory, at, at + CRC, at + END, 0);
    }

    /** Returns whether this valid header is signed with the current key. */
    public boolean isCurrent(CheckedMemory memory, int at) {
        return seal.isCurrent(memory, at, at + CRC, at + END, 0);
    }

    /** Returns whether the memory holds an undamaged header with a newer layout version. */
    public boolean isNewer(CheckedMemory memory, int at) {
        return memory.getInt(at + MAGIC) == MAGIC_VALUE
                && memory.getInt(at + VERSION) > VERSION_VALUE
                && sealed(memory, at) != Seal.Verdict.CORRUPT;
    }

    /**
     * Returns the area's geometry, or empty if there is no valid header of this generation. The header records how many
     * hosts the area was formatted for. The regions of hosts added later follow the original ones.
     */
    public Optional<Geometry> decode(CheckedMemory memory, int at) {
        return stated(memory, at)
                .map(found ->
                        ids.hasGrown && found.hosts() < ids.hostCount() ? found.withHosts(ids.hostCount()) : found)
                .filter(found -> found.hosts() >= ids.hostCount()
                        && ids.generation.matchesBinary(memory, at + GENERATION)
                        && sealed(memory, at) == Seal.Verdict.AUTHENTIC);
    }

    /** Returns the geometry in an undamaged header without checking its generation or HMAC. For display only. */
    public Optional<Geometry> stated(CheckedMemory memory, int at) {
        int hosts = memory.getInt(at + HOSTS);
        int maxVms = memory.getInt(at + MAX_VMS);
        boolean sane = memory.getInt(at + MAGIC) == MAGIC_VALUE
                && hasKnownVersion(memory, at)
                && sealed(memory, at) != Seal.Verdict.CORRUPT
                && hosts >= 1
                && hosts <= HostSet.MAX_HOSTS
                && maxVms >= 1
                && maxVms <= Geometry.MAX_VMS;
        boolean isCompact = memory.getInt(at + VERSION) == COMPACT_VERSION;
        return sane ? Optional.of(new Geometry(hosts, maxVms, isCompact)) : Optional.empty();
    }

    private static boolean hasKnownVersion(CheckedMemory memory, int at) {
        int version = memory.getInt(at + VERSION);
        return version == COMPACT_VERSION || version == VERSION_VALUE;
    }

    private Seal.Verdict sealed(CheckedMemory memory, int at) {
        return seal.check(memory, at, at + CRC, at + END, 0);
    }

    /** Returns {@code valid}, or a description of what is wrong with the header. */
    public String verdict(CheckedMemory memory, int at) {
        if (memory.getInt(at + MAGIC) == 0) {
            return "never written";
        }
        if (memory.getInt(at + MAGIC) != MAGIC_VALUE) {
            return "wrong signature: no extension area";
        }
        if (sealed(memory, at) == Seal.Verdict.CORRUPT) {
            return "wrong CRC: damaged";
        }
        if (!hasKnownVersion(memory, at)) {
            return "unknown version " + memory.getInt(at + VERSION);
        }
        if (!ids.generation.matchesBinary(memory, at + GENERATION)) {
            return "of another generation";
        }
        if (sealed(memory, at) == Seal.Verdict.FORGED) {
            return "the HMAC matches none of the given keys";
        }
        return decode(memory, at).isPresent() ? "valid" : "a field is out of range";
    }

    /** Returns all fields by name, even if the header is invalid. The map is empty if there is no header. */
    public Map<String, Object> fields(CheckedMemory memory, int at) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (memory.getInt(at + MAGIC) == MAGIC_VALUE) {
            fields.put("version", memory.getInt(at + VERSION));
            fields.put("generation", DiskId.binaryText(memory, at + GENERATION));
            fields.put("hosts", memory.getInt(at + HOSTS));
            fields.put("vms", memory.getInt(at + MAX_VMS));
            stated(memory, at).ifPresent(found -> fields.put("statefile_bytes", found.statefileBytes()));
            Seal.addFields(memory, at + CRC, "", fields);
        }
        return fields;
    }
}
