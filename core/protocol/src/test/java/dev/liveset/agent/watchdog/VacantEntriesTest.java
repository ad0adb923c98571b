package dev.liveset.agent.watchdog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.internal.Edition;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;
import org.junit.jupiter.api.Test;

/** Hosts 2 and 3 of four were removed. If they counted as kept out too soon, one could form a second liveset. */
class VacantEntriesTest {
    private static final long VACANT = 0b1100;
    private static final PoolConfig FULL = QuorumPools.pool(4, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
    private static final PoolConfig POOL =
            FULL.withoutHost(FULL.host(2).id()).withoutHost(FULL.host(3).id()).withEdition(new Edition(2, 0, 0, null));

    private final VacantEntries entries = new VacantEntries(POOL);

    private void assertInDoubt() {
        assertTrue(entries.isInDoubt());
        assertEquals(HostSet.EMPTY, entries.keptOut());
        assertEquals(0, entries.sign());
    }

    private void assertLasting(long keptOut) {
        assertFalse(entries.isInDoubt());
        assertEquals(keptOut, entries.keptOut());
        assertEquals(NetworkSigns.REMOVALS_LAST, entries.sign());
    }

    private void readSection(int host, SectionStatus status, PoolConfig edition, int signs) {
        StatefileSnapshot read = new StatefileSnapshot(4);
        read.status[host] = status;
        read.section[host].hostsDigest = ConfigDigest.hosts(edition);
        read.section[host].networkSigns = signs;
        entries.onRead(read);
    }

    @Test
    void shouldDoubtARemovalUntilAWriteIsBeyondTheReachOfLateOnes() {
        entries.onReadBack(VACANT, Timings.LATE_WRITE_NANOS - 1);
        assertInDoubt();

        entries.onReadBack(VACANT, Timings.LATE_WRITE_NANOS);
        assertLasting(VACANT);
    }

    @Test
    void shouldKeepOutOnlyTheVacantSlotsThatItsSectionLists() {
        entries.onReadBack(0b0110, Timings.LATE_WRITE_NANOS);

        assertLasting(0b0100);
    }

    @Test
    void shouldBelieveOnlyAValidSectionOfAPresentHostInThisEdition() {
        entries.onReadBack(VACANT, 0);
        readSection(1, SectionStatus.VALID, POOL, ~NetworkSigns.REMOVALS_LAST);
        readSection(1, SectionStatus.CORRUPT, POOL, NetworkSigns.REMOVALS_LAST);
        readSection(1, SectionStatus.VALID, FULL.withoutHost(FULL.host(2).id()), NetworkSigns.REMOVALS_LAST);
        readSection(2, SectionStatus.VALID, POOL, NetworkSigns.REMOVALS_LAST);
        assertInDoubt();

        readSection(1, SectionStatus.VALID, POOL, NetworkSigns.REMOVALS_LAST);
        assertLasting(VACANT);
    }

    @Test
    void shouldDoubtAgainIfAnotherHostWasRemovedSinceThePreviousAgent() {
        entries.resume(0b0100);

        assertInDoubt();
    }

    @Test
    void shouldInheritLastingRemovalsButNotForASlotThatIsFilledAgain() {
        entries.resume(VACANT | 0b0010);

        assertLasting(VACANT);
    }

    @Test
    void shouldHaveNothingToDoubtOrStateInAFullPool() {
        VacantEntries none = new VacantEntries(FULL.withEdition(POOL.edition()));
        assertFalse(none.isInDoubt());

        none.onReadBack(HostSet.EMPTY, Timings.LATE_WRITE_NANOS);
        assertEquals(0, none.sign());
    }
}
