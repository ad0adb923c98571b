package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Host 0 of three starts, or its process is about to be replaced. */
class ReleaseCheckTest {
    private static final PoolConfig POOL = AgentComponents.pool(3, PoolConfig.Mode.STRICT);
    private static final long T2 = POOL.timings().statefileTimeoutNanos();

    private final StatefileSnapshot snapshot = new StatefileSnapshot();
    private ReleaseCheck check = new ReleaseCheck(POOL, 0);

    private HostSection writeOlder(int host, long liveset) {
        HostSection section = snapshot.section[host];
        snapshot.status[host] = SectionStatus.VALID;
        section.trailer = true;
        section.currentLiveset = liveset;
        section.longSequence++;
        return section;
    }

    private void writeLastRelease(int host, long liveset) {
        writeOlder(host, liveset).release = 800;
    }

    private String read(long nowNanos) {
        check.onRead(nowNanos, snapshot);
        return check.refusal(nowNanos);
    }

    private static String refusalFor(int host) {
        return "Host " + POOL.host(host).name() + " runs a release before 0.8.0. Upgrade every host to 0.8.0 first.";
    }

    @Test
    void shouldRefuseOnceAnOlderMemberWrites() {
        writeLastRelease(1, 0b110);
        writeOlder(2, 0b110);
        assertNull(read(0));
        writeLastRelease(1, 0b110);
        assertNull(read(1));
        assertTrue(check.isUnsure(1));
        writeOlder(2, 0b110);
        assertEquals(refusalFor(2), read(2));
    }

    @Test
    void shouldStartAPoolThatLostItsPowerUnderAnOlderRelease() {
        for (int host = 0; host < 3; host++) {
            writeOlder(host, 0b111);
        }
        assertNull(read(0));
        assertTrue(check.isUnsure(T2));
        assertNull(read(T2 + 1));
        assertFalse(check.isUnsure(T2 + 1));
    }

    @Test
    void shouldNotWaitForAnOlderHostThatHasLeft() {
        writeOlder(1, 0b011).excluded = true;
        writeOlder(2, 0);
        assertNull(read(0));
        assertFalse(check.isUnsure(0));
    }

    @Test
    void shouldNotWaitForAnOlderHostThatTheLivesetHasRemoved() {
        writeOlder(2, 0b111);
        writeLastRelease(1, 0b010);
        assertNull(read(0));
        writeLastRelease(1, 0b010);
        assertNull(read(1));
        assertFalse(check.isUnsure(1));
    }

    @Test
    void shouldFormNoLivesetWithAnOlderHostButJoinOneThatKeepsItOut() {
        writeLastRelease(1, 0b010);
        writeOlder(2, 0);
        assertNull(read(0));
        writeOlder(2, 0);
        assertNull(read(1));
        assertEquals(0b100, check.older());
        assertEquals(refusalFor(2), read(T2 + 1), "that liveset is gone");
        writeLastRelease(1, 0b010);
        assertNull(read(T2 + 2));
    }

    @Test
    void shouldCountThisHostsOwnSectionOnlyForATakeover() {
        for (int self : new int[] {0, -1}) {
            check = new ReleaseCheck(POOL, self);
            writeOlder(0, 0b001);
            assertNull(read(0));
            writeOlder(0, 0b001);
            assertEquals(self == 0 ? null : refusalFor(0), read(1));
        }
    }

    static Stream<Consumer<HostSection>> soundSections() {
        return Stream.of(
                ofXhad -> ofXhad.trailer = false,
                ofLastRelease -> ofLastRelease.release = 800,
                ofThisRelease -> ofThisRelease.release = HostSection.THIS_RELEASE,
                farewellOfOlder -> farewellOfOlder.livesAtMostMillis = 900);
    }

    @ParameterizedTest
    @MethodSource("soundSections")
    void shouldAcceptEveryOtherWriter(Consumer<HostSection> writer) {
        for (int now = 0; now < 2; now++) {
            writer.accept(writeOlder(1, 0b010));
            assertNull(read(now));
            assertFalse(check.isUnsure(now));
            assertEquals(0, check.older());
        }
    }

    @Test
    void shouldCountTheSilenceFromTheFirstRead() {
        writeOlder(1, 0b011);
        assertNull(read(5 * T2));

        assertTrue(check.isUnsure(6 * T2));
        assertFalse(check.isUnsure(6 * T2 + 1));
    }

    @Test
    void shouldNotBelieveTheLivesetOfASectionThatStandsStill() {
        writeOlder(2, 0b111);
        writeLastRelease(1, 0b010);
        assertNull(read(0));

        assertTrue(check.isUnsure(0));
    }

    /** A host that cannot read the table would hold up every start. */
    @ParameterizedTest
    @CsvSource({"nothing, false", "a host's label, true", "a VM's label, true", "the new layout, true"})
    void shouldKeepOutTheLastReleaseOnlyFromAPoolThatItCannotRead(String novelty, boolean isKeptOut) {
        Attributes label = new Attributes("", "a=1", "", "");
        VmRecord vm = VmRecord.agile(new VmId(0, 1), "db", 64, VmRecord.Protection.RESTART)
                .withAttributes(novelty.equals("a VM's label") ? label : Attributes.NONE);
        List<Attributes> hosts =
                List.of(new Attributes("rack=a"), novelty.equals("a host's label") ? label : Attributes.NONE);
        snapshot.maxVms = 16;
        snapshot.isCompact = !novelty.equals("the new layout");
        writeLastRelease(1, 0);
        snapshot.section[1].incarnation = 1;
        assertNull(read(0));

        check.onTable(
                new PoolTable(64, 1, true, 1, List.of(), List.of(vm), false, PoolIntent.NONE, Attributes.NONE, hosts));
        assertEquals(isKeptOut ? 0b010 : 0, check.older());

        snapshot.section[1].release = 900;
        assertNull(read(1));
        assertEquals(0, check.older());
    }
}
