package dev.liveset.sim.checkers;

import dev.liveset.sim.faults.RecoveryTimes;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NeedlessResetTest {
    private static final long SECOND = 1_000_000_000L;

    private final CheckerFixture fixture = new CheckerFixture();
    private final NeedlessReset checker = new NeedlessReset(fixture.pool);

    @BeforeEach
    void look() {
        fixture.with(checker);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void resets(int host) {
        checker.onHostDied(fixture.host(host), "fence");
    }

    private SimAction now(Verb verb) {
        return SimAction.of(fixture.pool.queue().now(), verb).lasting(10 * SECOND);
    }

    @Test
    void shouldSeeAResetForNothing() {
        resets(1);
        fixture.sees("h2 resets itself (fence) although nothing has happened");
    }

    @Test
    void shouldLetAHostGoForAFaultOfItsOwnAndNobodyElse() {
        checker.happens(now(Verb.CUT_NETWORK).on(1));
        resets(1);
        fixture.seesNothing();
        resets(0);
        fixture.sees("h1 resets itself for 'cut-network h2 for 10', which may cost at most 1 of 010");
    }

    @Test
    void shouldLetACutLinkCostOneOfTwoHosts() {
        checker.happens(now(Verb.CUT_LINK).on(0).and(1));
        resets(0);
        fixture.seesNothing();
        resets(1);
        fixture.sees("h2 resets itself for 'cut-link h1 h2 for 10', which may cost at most 1 of 110");
    }

    @Test
    void shouldLetNobodyGoForALossOfTheWholeNetwork() {
        checker.happens(now(Verb.CUT_ALL_LINKS));
        resets(2);
        fixture.sees("h3 resets itself for 'cut-all-links for 10', which may cost at most 0 of 000");
    }

    @Test
    void shouldClaimNothingWhileSeveralFaultsCount() {
        checker.happens(now(Verb.CUT_NETWORK).on(1));
        checker.happens(now(Verb.FAIL_STORAGE).on(2));
        resets(0);
        fixture.seesNothing();
    }

    @Test
    void shouldForgetAFaultWhenThePoolHasGotOverIt() {
        checker.happens(now(Verb.CUT_NETWORK).on(1));
        fixture.pool.runUntil(fixture.pool.queue().now() + 10 * SECOND + settleNanos() + 1);
        resets(1);
        fixture.sees("h2 resets itself (fence) although nothing has happened");
    }

    private long settleNanos() {
        return RecoveryTimes.boundNanos(fixture.pool.config(), fixture.pool.settings());
    }

    @Test
    @Tag("slow")
    void shouldForgetAHostThatIsOffAndRememberItWhenItComesBack() {
        SimAction off = now(Verb.POWER_OFF).on(2).lasting(1_000 * SECOND);
        checker.happens(off);
        fixture.pool.runUntil(off.atNanos() + 500 * SECOND);
        checker.happens(now(Verb.FAIL_ALL_STORAGE));
        resets(0);
        fixture.sees("h1 resets itself for 'fail-all-storage for 10', which may cost at most 0 of 000");
    }

    @Test
    void shouldNotCountWhatAPersonSwitchesOff() {
        checker.onHostDied(fixture.host(1), "power");
        checker.onHostDied(fixture.host(2), "reset");
        fixture.seesNothing();
    }

    @Test
    void shouldSeeAResetWhileHaIsOffWhateverHasHappened() {
        checker.happens(now(Verb.CUT_NETWORK).on(1));
        fixture.host(1).disarmState().rest();
        resets(1);
        fixture.sees("h2 resets itself although HA is off");
    }
}
