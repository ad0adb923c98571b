package dev.liveset.agent.fate;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.statefile.sections.BootHistory;
import dev.liveset.statefile.sections.BootHistory.Status;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.HostSection;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which incarnations a proof of reset covers. The host's section shows incarnation 12, whose boot began with 10. */
class LastIncarnationTest {
    private static final long KEY = 7;

    private final BootLedger ledger = new BootLedger();
    private final LastIncarnation last = new LastIncarnation(1, KEY, ledger);

    LastIncarnationTest() {
        HostSection section = new HostSection();
        section.incarnation = 12;
        section.history = new BootHistory(1, 10, Status.STARTING, List.of());
        last.read(section, true);
    }

    private BootRecord proofFor(long incarnation) {
        return BootLedger.proof(ledger.records(), KEY, incarnation);
    }

    @Test
    void shouldCoverTheEarlierIncarnationsThatTheSectionNames() {
        last.replace(12, Status.ARMED);
        last.record(BootRecord.End.WATCHDOG);

        assertNotNull(proofFor(10));
        assertNull(proofFor(9));
    }

    /** The newer one may have run on another machine, whose reset stops none of the earlier VMs. */
    @Test
    void shouldCoverNoOtherIncarnationIfTheSectionIsAboutAnEarlierOne() {
        last.replace(15, Status.ARMED);
        last.record(BootRecord.End.WATCHDOG);

        assertNotNull(proofFor(15));
        assertNull(proofFor(12));
    }
}
