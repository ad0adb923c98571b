package dev.liveset.sim.checkers;

import dev.liveset.agent.step.Effect;
import dev.liveset.sim.world.VmInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArmedTruthfullyTest {
    private static final String UNARMED = "VM vm1 starts on h2, whose watchdog does not run";

    private final CheckerFixture fixture = new CheckerFixture();
    private final ArmedTruthfully checker = new ArmedTruthfully(fixture.pool);

    @BeforeEach
    void look() {
        fixture.with(checker);
        fixture.pool.log().nameVm(CheckerFixture.vm(1), "vm1");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void beginsStart() {
        fixture.does(1, new Effect.StartVm(CheckerFixture.record(1), CheckerFixture.permit(1), 1));
    }

    private void runs() {
        checker.onVmStarted(new VmInstance(
                CheckerFixture.vm(1),
                1,
                CheckerFixture.permit(1),
                fixture.pool.queue().now()));
    }

    @Test
    void shouldLetVmsStartWhereTheWatchdogRuns() {
        beginsStart();
        runs();
        fixture.seesNothing();
    }

    @Test
    void shouldSeeAVmThatStartsWithoutAWatchdog() {
        fixture.doesWithoutWatchdog(1);
        beginsStart();
        runs();
        fixture.sees(UNARMED);
    }

    /** The call was under way when the operator had the watchdog disarmed; the claim under which it began stands. */
    @Test
    void shouldLetAStartTakeEffectLateThatBeganWhileTheWatchdogRan() {
        beginsStart();
        fixture.doesWithoutWatchdog(1);
        runs();
        fixture.seesNothing();
    }

    @Test
    void shouldLetAVmThatRanHereStartAgainInPlace() {
        runs();
        fixture.doesWithoutWatchdog(1);
        runs();
        fixture.seesNothing();
    }

    @Test
    void shouldSeeAStartInPlaceWithoutAWatchdogThatNoOperatorGaveUp() {
        beginsStart();
        fixture.closesItsWatchdog(1);
        runs();
        fixture.sees(UNARMED);
    }

    @Test
    void shouldForgetWhatBeganOnTheFormerBoot() {
        beginsStart();
        checker.onHostDied(fixture.host(1), "reset");
        fixture.doesWithoutWatchdog(1);
        runs();
        fixture.sees(UNARMED);
    }

    @Test
    void shouldNotTakeAStartOnAnotherHostForOneHere() {
        fixture.does(0, new Effect.StartVm(CheckerFixture.record(1), CheckerFixture.permit(0), 1));
        fixture.doesWithoutWatchdog(1);
        runs();
        fixture.sees(UNARMED);
    }
}
