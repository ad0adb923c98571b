package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.PoolConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random schedules with stale handles, copies and late writes keep every rule, and catch these bugs. */
@Tag("slow")
@Tag("planted")
class RemountsScheduleTest {
    private static final String AGREEMENT = "DiskAgreement";
    private static final String ASSEMBLY = "Assembly";
    private static final int MOST_SEEDS = 150;

    /** Each has the first seed to try, and the checker that must see it. */
    enum Bug {
        EACH_TAKES_ITS_OWN_DISK(2, "OneDisk", AGREEMENT, "return peers & ~agreed;", "return 0;"),
        SEEING_OTHERS_WRITE_IS_ENOUGH(21, "OneDisk", AGREEMENT, "itsEcho == 0 ||", "true ||"),
        NEW_AGENT_FORGETS_THE_TRIAL(21, "OneDisk", ASSEMBLY, "startOrResume.former().hadStatefile(self)", "true"),
        SNAPSHOT_GUARD_UNPLUGGED(
                5, "OneDisk", ASSEMBLY, "statefile.onSectionWritten(disks.recognizer()::onWritten);", ""),
        NEW_AGENT_FORGETS_THE_OUTAGE(
                22,
                "Expectations",
                "StorageGrace",
                "void resume(long nowNanos) {",
                "void resume(long nowNanos) { if (true) return;"),
        MAJORITY_LEASE_UNLIMITED(3, "NoDisjointLivesets", "Lease", "byAnyNanos <= outageLimitNanos()", "true"),
        LATE_WRITES_NOT_AWAITED(3, "NoDisjointLivesets", "Lease", "excludedEntries.onPredecessor(beganNanos);", ""),
        WAIT_FROM_THE_DEADLINE(82, "NoDisjointLivesets", "Lease", "!snapshot.hasHangingWrite", "true");

        private final long firstSeed;
        private final String checker;

        @SuppressWarnings("ImmutableEnumChecker") // A record of strings.
        private final SourceEdit edit;

        Bug(long firstSeed, String checker, String file, String text, String replacement) {
            this.firstSeed = firstSeed;
            this.checker = checker;
            edit = SourceEdit.edit(file, text, replacement);
        }
    }

    @Test
    void shouldKeepEveryRule() {
        Campaign.play(100, new Simulation(SimPools.fast(3), SimSettings.rough()).withRemounts(), "disk calls overdue");
    }

    @ParameterizedTest
    @EnumSource
    void shouldCatch(Bug bug) {
        PoolConfig pool = SimPools.fast(3)
                .withPolicy(
                        bug == Bug.MAJORITY_LEASE_UNLIMITED ? PoolConfig.Policy.MAJORITY : PoolConfig.Policy.XENSERVER);
        Simulation sound = new Simulation(pool, SimSettings.rough()).withRemounts();
        BrokenSimulation broken = new BrokenSimulation(BrokenClasses.withInvariants(List.of(bug.edit)), sound);
        List<String> others = new ArrayList<>();
        for (long seed = bug.firstSeed; seed < bug.firstSeed + MOST_SEEDS; seed++) {
            Violation violation = broken.run(seed).violation();
            if (violation != null && violation.checker().equals(bug.checker)) {
                assertNull(sound.run(seed).violation());
                return;
            } else if (violation != null) {
                others.add(seed + ": " + violation.checker());
            }
        }
        throw new AssertionError(bug + " was not caught by " + bug.checker + ", only in " + others);
    }
}
