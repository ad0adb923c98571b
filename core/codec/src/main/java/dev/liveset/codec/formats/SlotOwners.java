package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.HostSectionCodec;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;

/** The statefile's side of a slot that passes from one host to another (EDITIONS.md, <i>Reusing a slot</i>). */
final class SlotOwners {
    private SlotOwners() {}

    /**
     * Makes the slots look as if they had just been formatted for the hosts that have them in the next configuration.
     */
    static void erase(StatefileVdi vdi, PoolCodec next, Geometry geometry, long slots) throws IOException {
        for (long rest = slots; rest != 0; rest &= rest - 1) {
            int slot = HostSet.lowest(rest);
            try (CheckedMemory section = CheckedMemory.allocate(GlobalSectionLayout.SECTION_BYTES)) {
                HostSectionCodec.encodeFrame(section, 0);
                vdi.write(HostSectionLayout.offset(slot), section.buffer(0, section.sizeBytes()));
            }
            StatefileFormat.addRegions(vdi, next, geometry.withHosts(slot + 1), slot);
        }
    }

    /**
     * Throws if the record shows that this host was removed and its slot was given to another host. That takes two
     * editions, whereas an edition that the pool abandoned follows one that this host may still run.
     *
     * @param word may be null
     */
    static void requireOwnSlot(PoolCodec codec, ConfigRecord word) throws IOException {
        PoolConfig held = word == null ? null : word.held();
        if (held != null
                && held.edition().after() > codec.ids.edition
                && codec.self < held.hostCount()
                && codec.ids.generation.isSame(held.generation().value())
                && !codec.ids.host(codec.self).isSame(held.idOf(codec.self).value())) {
            throw new IOException(
                    "this host was removed from the pool, and another host now uses its space on the statefile");
        }
    }

    /**
     * Returns whether a section with an unexpected id is a late write by a host that has since been removed. If that
     * write was torn, the record after it is still that of the slot's present owner.
     *
     * @param word the section's configuration record, or null
     */
    static boolean isOfRemovedHost(PoolIds ids, int slot, ConfigRecord word) {
        if (!ids.isHost(slot)) {
            return false;
        }
        boolean isTorn = word != null
                && slot < word.held().hostCount()
                && ids.host(slot).isSame(word.held().idOf(slot).value());
        return isTorn || (word == null ? 0 : word.running()) < ids.edition;
    }
}
