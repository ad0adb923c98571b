package dev.liveset.sim;

import static dev.liveset.sim.SourceEdit.edit;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.liveset.agent.watchdog.LeaseTest;
import dev.liveset.agent.watchdog.SectionEntriesTest;
import dev.liveset.quorum.membership.StorageGraceTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.AssertionFailedError;

/** Removes each condition of the lease by echoes and of the grace period from the code, and requires a test to fail. */
@Tag("slow")
@Tag("planted")
class PlantedLeaseTest {
    private static final String LEASE = "Lease";
    private static final String ECHOES = "HeardByPeers";
    private static final String GRACE = "StorageGrace";

    static Stream<Arguments> bugs() {
        return Stream.of(
                lease("shouldEndWhenOneMemberStopsEchoing", ECHOES, "without(hosts, self)", "without(hosts & 3, self)"),
                lease(
                        "shouldEndAtTheOutageTimeIfAnEchoComesFromAStartingHost",
                        ECHOES,
                        "HostSet.contains(beat.currentLiveset, host)",
                        "true"),
                lease(
                        "shouldEndAtTheOutageTimeWhileAHostIsDown",
                        LEASE,
                        "heardNanos, outageLimitNanos()",
                        "heardNanos, nowNanos"),
                lease("shouldEndAtTheOutageTimeWhileAHostIsDown", LEASE, "HostSet.isSubset(outside, keptOut)", "true"),
                lease("shouldNeedTheEchoOfAHostThatIsNotKnownToWait", LEASE, "outside & ~waiting", "0"),
                lease(
                        "shouldIgnoreTheEchoOfAPacketFromBeforeItJoined",
                        ECHOES,
                        "heardNanos >= memberSinceNanos",
                        "true"),
                lease("shouldIgnoreEchoesOutsideRule2BesideXhad", ECHOES, ": beat.sr2", ": true"),
                lease(
                        "shouldBackdateEchoesUntilItsSectionStatesALateWatchdog",
                        LEASE,
                        "forNowNanos) - unstatedNanos",
                        "forNowNanos)"),
                entries(
                        "shouldNeedAWriteFromAfterThePredecessorsHaveLanded",
                        "beganNanos >= threatenedUntilNanos[host]",
                        "true"),
                entries("shouldWaitFromTheReturnOfAnAbandonedWriteForTheEntriesThatItLacks", " & ~abandoned", ""),
                entries("shouldDropAnEntryAsSoonAsAWriteWithoutItBegins", "settled &= entries;", ""),
                grace("shouldTreatLateCyclesLikeNone", "ownGapNanos <= lateNanos", "ownGapNanos <= timeoutNanos"),
                grace("shouldNotEndWhileTheOthersAreAlmostAsSlow", "Math.max(quickNanos, w", "Math.max(lateNanos, w"),
                grace("shouldEndBesideSlowMembersForAHostThatIsFarBehind", "waitedNanos / FAR_BEHIND", "0"),
                grace("shouldNotEndInAnOutageThatReachesTheOthersInTime", "ageNanos < nowNanos - beforeNanos", "true"),
                grace("shouldWaitForMountsToReconnectAfterAnOutage", "atNanos + RECONNECT_NANOS", "atNanos"),
                grace(
                        "shouldCountThatWaitFromTheLastMountThatReturned",
                        "reconnectingUntilNanos[reference] > atNanos",
                        "false"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFail(Class<?> test, String method, SourceEdit bug) {
        assertThrows(
                AssertionFailedError.class,
                () -> Planted.call(BrokenClasses.withInvariants(List.of(bug)), test, method));
    }

    private static Arguments lease(String method, String file, String text, String replacement) {
        return arguments(LeaseTest.class, method, edit(file, text, replacement));
    }

    private static Arguments entries(String method, String text, String replacement) {
        return arguments(SectionEntriesTest.class, method, edit("SectionEntries", text, replacement));
    }

    private static Arguments grace(String method, String text, String replacement) {
        return arguments(StorageGraceTest.class, method, edit(GRACE, text, replacement));
    }
}
