package dev.liveset.codec.formats;

import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.section.BootHistoryCodec;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.sections.BootHistory;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.HostSection;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Finds the removed hosts that have become members again (EDITIONS.md, "The four steps"). One late write can hide a
 * removal, so that the removed host forms a liveset, and another can bring the removal back. A host that started with it
 * would not wait for that liveset.
 */
final class UndoneRemovals {
    /** An earlier release does not say whether its removals last, and they may be years old. */
    private static final int FIRST_RELEASE = 900;

    private final long[] incarnations = new long[HostSet.MAX_HOSTS];
    private final long[] livesets = new long[HostSet.MAX_HOSTS];
    private final long[] editionNumbers = new long[HostSet.MAX_HOSTS];
    private final BootHistory[] histories = new BootHistory[HostSet.MAX_HOSTS];

    /** The edition of each host whose removals may not last. */
    private final PoolConfig[] doubtful = new PoolConfig[HostSet.MAX_HOSTS];

    /** @param held the edition that the section holds, or null */
    void add(int host, PoolConfig held, CheckedMemory memory) {
        int section = HostSectionLayout.offset(host);
        incarnations[host] = memory.getLong(section + HostSectionLayout.TRAILER + TrailerLayout.INCARNATION);
        livesets[host] = memory.getLong(section + HostSectionLayout.CURRENT_LIVESET);
        editionNumbers[host] = held == null ? 0 : held.edition().number();
        histories[host] = BootHistoryCodec.read(memory, section);
        boolean doRemovalsLast =
                (memory.getInt(section, HostSectionLayout.NETWORK_SIGNS) & HostSection.REMOVALS_LAST) != 0;
        boolean wouldSaySo = memory.getInt(section, HostSectionLayout.RELEASE) >= FIRST_RELEASE;
        doubtful[host] = wouldSaySo && !doRemovalsLast ? held : null;
    }

    /** Returns the hosts that one section shows as removed, and their own as members since then. */
    long members() {
        long found = HostSet.EMPTY;
        for (int holder = 0; holder < HostSet.MAX_HOSTS; holder++) {
            PoolConfig edition = doubtful[holder];
            for (long rest = edition == null ? HostSet.EMPTY : edition.vacantPlaces(); rest != 0; rest &= rest - 1) {
                int removed = HostSet.lowest(rest);
                boolean isMemberWithoutHolder =
                        HostSet.contains(livesets[removed], removed) && !HostSet.contains(livesets[removed], holder);
                // A holder that never returns keeps its section, while the pool may fill the slot again.
                boolean isHolderBehind = edition.edition().number() < editionNumbers[removed];
                if (isMemberWithoutHolder
                        && !isHolderBehind
                        && hasStartedSinceItsEnd(removed, edition.idOf(removed), holder)) {
                    found = HostSet.with(found, removed);
                }
            }
        }
        return found;
    }

    /**
     * A removal needs the end of the host's last incarnation, which the boot histories then record. A holder that has
     * forgotten the host proves nothing.
     */
    private boolean hasStartedSinceItsEnd(int host, HostId id, int holder) {
        return id != null
                && recordsOf(id, histories[holder]).findAny().isPresent()
                && Arrays.stream(histories)
                        .flatMap(history -> recordsOf(id, history))
                        .allMatch(record -> record.last() < incarnations[host]);
    }

    private static Stream<BootRecord> recordsOf(HostId id, BootHistory history) {
        long key = BootRecord.key(id);
        return history == null ? Stream.empty() : history.records().stream().filter(record -> record.host() == key);
    }
}
