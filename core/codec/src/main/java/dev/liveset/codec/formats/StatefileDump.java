package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A decoded listing of a statefile written by Liveset or by XenServer's HA daemon, for troubleshooting. It shows every
 * field, even of invalid sections, and says why a section is invalid.
 *
 * <p>Creating a dump needs no configuration, because the IDs of the statefile and of the hosts are read from the
 * statefile itself. A dump therefore cannot check that the statefile belongs to a particular pool.
 *
 * @param parts the parts of the statefile: the pool-wide header, each host's heartbeat data, and any parts that hold
 *     the state of the VMs
 */
public record StatefileDump(List<Part> parts) {
    /**
     * One part of the statefile: the pool-wide header, one host's heartbeat data, or one stored copy of a larger record
     * such as a host's list of VMs.
     *
     * @param name the part's name, such as {@code global}, {@code host[ 2]} or {@code host[ 2].manifest.slot[0]}
     * @param offset its position in the statefile, in bytes
     * @param verdict the word {@code valid} followed by how the part was verified, or a description of what is wrong
     * @param fields its fields by name, in disk order; each value is a number, a string or a list of strings
     */
    public record Part(String name, long offset, String verdict, Map<String, Object> fields) {
        // The codes with which a verdict begins. They are released, and this record cannot get a component for them.
        static final String VALID = "valid";
        static final String NEVER_WRITTEN = "never written";

        /** Returns whether this part is valid or has never been written. */
        public boolean isValid() {
            return verdict.startsWith(VALID) || isNeverWritten();
        }

        /** Returns whether this part is as it was when the statefile was formatted. */
        public boolean isNeverWritten() {
            return verdict.startsWith(NEVER_WRITTEN);
        }
    }

    public StatefileDump {
        parts = List.copyOf(parts);
    }

    /**
     * Reads and decodes a statefile. A read error is reported in the part that it affects.
     *
     * @throws IOException only if the size of the disk cannot be determined
     */
    public static StatefileDump of(StatefileVdi image, PoolKeys keys) throws IOException {
        List<Part> parts = new ArrayList<>();
        try (CheckedMemory memory = CheckedMemory.allocate(Geometry.AREA)) {
            SectionDump sections = new SectionDump(image, keys, memory);
            sections.addTo(parts);
            if (image.sizeBytes() >= Geometry.AREA + CheckedMemory.PAGE_BYTES) {
                new RegionDump(image, sections.ids(), keys).addTo(parts);
            }
        }
        return new StatefileDump(parts);
    }

    /**
     * Returns whether the header is intact, and shows that a host with these keys does not belong to the pool. Unlike
     * {@link #of}, this reads only one page.
     */
    public static boolean needsOtherKeys(StatefileVdi image, PoolKeys keys) throws IOException {
        try (CheckedMemory page = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES)) {
            image.read(0, page.buffer(0, CheckedMemory.PAGE_BYTES));
            int crc = GlobalSectionLayout.TRAILER + TrailerLayout.CRC;
            Seal.Verdict verdict =
                    keys.seal().check(page, 0, crc, GlobalSectionLayout.TRAILER + TrailerLayout.BYTES, 0);
            return verdict == Seal.Verdict.FORGED
                    || verdict == Seal.Verdict.AUTHENTIC && !keys.isPresent() && Seal.isSigned(page, crc);
        }
    }

    /** Returns the hosts, or "the header", whose data cannot be read or needs a key other than the signing one. */
    public static List<String> needingOldKey(StatefileVdi image, PoolConfig pool, PoolKeys keys) throws IOException {
        Map<String, String> withoutOld = new HashMap<>();
        of(image, keys.onlySigning()).parts.forEach(part -> withoutOld.put(part.name, part.verdict));
        Set<String> owners = new LinkedHashSet<>();
        for (Part part : of(image, keys).parts) {
            boolean isRead = part.isValid() || !part.fields.isEmpty();
            if (!isRead || !part.verdict.equals(withoutOld.get(part.name))) {
                if (part.name.startsWith("host[")) {
                    int host = Integer.parseInt(part.name.substring(5, 7).strip());
                    owners.addAll(pool.names(HostSet.of(host) & pool.countedHosts()));
                } else {
                    owners.add("the header");
                }
            }
        }
        return List.copyOf(owners);
    }
}
