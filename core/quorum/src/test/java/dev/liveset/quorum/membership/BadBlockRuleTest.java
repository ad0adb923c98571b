package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.statefile.sections.HostSection;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Whose turn it is to overwrite a section that no read gives, and that this hides no life. T1 and T2 are 2 s, a turn is 4 s, W 4 s. */
class BadBlockRuleTest {
    private static final long MILLI = QuorumFixture.MILLI;
    private static final long TURN = 4_000;
    private static final int LOST = 3;

    private QuorumFixture fixture = fixture(PoolConfig.Mode.STRICT, 0);

    private static QuorumFixture fixture(PoolConfig.Mode mode, int self) {
        QuorumFixture fixture = new QuorumFixture(QuorumPools.pool(4, mode), self);
        fixture.formTogether();
        return fixture;
    }

    private static long silence(QuorumFixture fixture) {
        long watchdog = fixture.pool.timings().watchdogTimeoutNanos();
        return (watchdog + fixture.pool.timings().marginNanos(watchdog)) / MILLI;
    }

    /** It dies, and its block goes bad with it; returns when the caller is told to overwrite it, in milliseconds after that. */
    private static long untilTold(QuorumFixture fixture) {
        fixture.crash(LOST);
        fixture.peers[LOST].badBlock = true;
        return fixture.until("told", () -> fixture.quorum.toOverwrite(fixture.now * MILLI) == 1 << LOST);
    }

    private static void neverTold(QuorumFixture fixture, long millis) {
        for (long end = fixture.now + millis; fixture.now < end; ) {
            fixture.step();
            assertEquals(0, fixture.quorum.toOverwrite(fixture.now * MILLI));
        }
    }

    @Test
    void shouldTellTheLowestSurvivorOnceWhenItHasNotBeenReadForAFullSilence() {
        long told = untilTold(fixture);
        assertTrue(told >= silence(fixture) && told <= silence(fixture) + 500, () -> told + " ms");
        assertEquals(0, fixture.quorum.toOverwrite(fixture.now * MILLI), "told once");
        assertTrue(fixture.isIn(LOST));
    }

    @Test
    void shouldGiveEverySurvivorATurnAndTheFirstAgainAfterAFullSilenceMore() {
        long first = untilTold(fixture);
        for (int self = 1; self <= 2; self++) {
            long later = untilTold(fixture(PoolConfig.Mode.STRICT, self));
            assertNear(first + self * TURN, later);
        }
        long again = fixture.until("told again", () -> fixture.quorum.toOverwrite(fixture.now * MILLI) != 0);
        assertNear(silence(fixture) + 4 * TURN, again);
    }

    private static void assertNear(long expected, long millis) {
        assertTrue(Math.abs(millis - expected) <= 100, () -> millis + " ms and not " + expected);
    }

    @Test
    void shouldCountWhatWasOverwrittenAsASignAndRemoveAFullSilenceLater() {
        untilTold(fixture);
        fixture.peers[LOST].badBlock = false;
        fixture.peers[LOST].fingerprint = 77;
        long later = fixture.until("removed", () -> {
            assertEquals(0, fixture.quorum.toOverwrite(fixture.now * MILLI));
            return !fixture.isIn(LOST);
        });
        assertTrue(later >= silence(fixture), () -> later + " ms");
    }

    @Test
    void shouldBeginAnewWhenTheSectionCouldBeReadOnce() {
        fixture.crash(LOST);
        fixture.peers[LOST].badBlock = true;
        neverTold(fixture, 3_000);
        fixture.peers[LOST].badBlock = false;
        fixture.pass(250);
        fixture.peers[LOST].badBlock = true;
        neverTold(fixture, silence(fixture) - 500);
        fixture.until("told", () -> fixture.quorum.toOverwrite(fixture.now * MILLI) != 0);
    }

    @Test
    void shouldLeaveItAloneWhenASurvivorBeforeItIsGoneThatMayHaveDiedOfIt() {
        QuorumFixture second = fixture(PoolConfig.Mode.STRICT, 1);
        second.crash(LOST);
        second.peers[LOST].badBlock = true;
        neverTold(second, silence(second) + TURN / 2);
        second.crash(0);
        second.until("given up", () -> {
            assertEquals(0, second.quorum.toOverwrite(second.now * MILLI));
            return second.quorum.leftUnreadable() == 1 << LOST;
        });
        neverTold(second, 30_000);
        assertTrue(second.isIn(LOST));
    }

    @Test
    void shouldNeverOverwriteBesideTheOriginal() {
        QuorumFixture beside = fixture(PoolConfig.Mode.INTEROP, 0);
        beside.crash(LOST);
        beside.peers[LOST].badBlock = true;
        neverTold(beside, 60_000);
    }

    /**
     * A host that lives writes as seldom as its watchdog allows; whatever it writes is overwritten at once, again and again.
     * A reader must never find it silent while it lives.
     */
    @Property(tries = 2_000)
    void shouldHideNoLifeByOverwriting(@ForAll long seed) {
        assertFalse(silentWhileAlive(seed, true));
    }

    @Test
    void shouldHideALifeIfWhatIsWrittenWereAlwaysTheSame() {
        int caught = 0;
        for (long seed = 0; seed < 200; seed++) {
            caught += silentWhileAlive(seed, false) ? 1 : 0;
        }
        assertTrue(caught > 100, "plain zeros hide every write between two of them: " + caught);
    }

    /** To the reader a number that it has not seen is new, as the numbers of attempts are. */
    @Property(tries = 500)
    void shouldCountEveryAttemptAsASign(@ForAll @IntRange(min = 1) int first, @ForAll @IntRange(min = 1) int second) {
        LivesetState reader = new LivesetState(QuorumPools.pool(2), 0, QuorumRules.OURS);
        reader.seen.begin(0);
        reader.seen.readUnusable(10, 11, 1, first);
        reader.seen.readUnusable(20, 21, 1, second);
        assertEquals(first == second ? 11 : 21, reader.seen.signNanos[1]);
    }

    private static boolean silentWhileAlive(long seed, boolean stamped) {
        LivesetState reader = new LivesetState(QuorumPools.pool(2), 0, QuorumRules.OURS);
        reader.seen.begin(0);
        SilenceRule silence = new SilenceRule(reader);
        Dice dice = new Dice(seed);
        long watchdog = 4_000;
        HostSection section = new HostSection();
        section.incarnation = 1;
        section.currentLiveset = 0b11;
        long wroteAt = 0;
        long nextWrite = 0;
        long overwriteAt = Long.MAX_VALUE;
        int attempt = 0;
        boolean overwritten = false;
        long began = -1;
        for (long now = 0; now < 30_000; now += 10) {
            if (now >= nextWrite) {
                section.longSequence++;
                section.sequence++;
                wroteAt = now;
                overwritten = false;
                nextWrite = now + 1_000 + dice.below(watchdog - 1_000);
                overwriteAt = now + 10 + 10 * dice.below(dice.below(4) == 0 ? 200 : 3);
            }
            if (now >= overwriteAt) {
                attempt++;
                overwritten = true;
                overwriteAt = Long.MAX_VALUE;
            }
            if (now - wroteAt >= watchdog) {
                return false;
            }
            if (began < 0) {
                began = now;
            } else if (dice.below(20) == 0) {
                if (overwritten) {
                    reader.seen.readUnusable(began * MILLI, now * MILLI, 1, stamped ? 1 + attempt : 1);
                } else {
                    reader.seen.read(began * MILLI, now * MILLI, 1, section, 0b11);
                }
                if (silence.isSilent(1)) {
                    return true;
                }
                began = -1;
            }
        }
        return false;
    }

    private static final class Dice {
        private long state;

        Dice(long seed) {
            state = seed;
        }

        long below(long bound) {
            state = state * 6364136223846793005L + 1442695040888963407L;
            return (state >>> 33) % bound;
        }
    }
}
