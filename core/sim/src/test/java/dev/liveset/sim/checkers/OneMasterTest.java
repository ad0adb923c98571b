package dev.liveset.sim.checkers;

import dev.liveset.agent.step.Effect;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Stored;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OneMasterTest {
    private final CheckerFixture fixture = new CheckerFixture();

    @BeforeEach
    void look() {
        fixture.with(new OneMaster(fixture.pool));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldSeeTwoHostsThatWriteTablesWhileNeitherHasGivenUp() {
        fixture.writesTable(0, 1);
        fixture.seesNothing();
        fixture.writesTable(1, 1);
        fixture.sees("h2 writes the pool table while h1 still is master");
    }

    @Test
    void shouldTakeOneForNoMasterOnceItSaysThatItNoLongerAsks() {
        fixture.writesTable(0, 1);
        fixture.writesSection(0, true, 0b001);
        fixture.writesSection(0, false, 0b010);
        fixture.writesTable(1, 1);
        fixture.seesNothing();
    }

    @Test
    void shouldTakeOneForNoMasterOnceItGrantsTheLockToALowerHost() {
        fixture.writesTable(1, 1);
        fixture.writesSection(1, true, 0b001);
        fixture.writesTable(0, 1);
        fixture.seesNothing();
    }

    @Test
    void shouldNotTakeAGrantToAHigherHostForGivingUp() {
        fixture.writesTable(0, 1);
        fixture.writesSection(0, true, 0b010);
        fixture.writesTable(1, 1);
        fixture.sees("h2 writes the pool table while h1 still is master");
    }

    @Test
    void shouldNotTakeAnOlderTableThatIsWrittenAgainForAnAct() {
        fixture.writesTable(0, 1);
        fixture.writesTable(0, 2);
        fixture.writesSection(0, false, 0b010);
        fixture.writesTable(1, 1);
        fixture.writesTable(0, 1);
        fixture.writesTable(0, 2);
        fixture.seesNothing();
        fixture.writesTable(0, 3);
        fixture.sees("h1 writes the pool table while h2 still is master");
    }

    @Test
    void shouldNotTakeATableOfAFormerProcessThatIsWrittenAgainForAnAct() {
        lives(0);
        fixture.writesTable(1, 1);
        fixture.writesTable(0, 2);
        fixture.writesTable(0, 1);
        fixture.seesNothing();
        fixture.writesTable(1, 2);
        fixture.seesNothing();
    }

    @Test
    void shouldNotTakeTheEmptyTableOfTheFormatterThatIsWrittenAgainForAnAct() {
        fixture.writesTable(1, 1);
        fixture.does(0, new Effect.WriteTable(PoolTable.EMPTY, 9));
        fixture.seesNothing();
        fixture.does(0, new Effect.WriteTable(Stored.table(0, 0, true, 0, List.of(), List.of()), 10));
        fixture.sees("h1 writes the pool table while h2 still is master");
    }

    @Test
    void shouldTakeAnotherContentForAnActAlsoAfterAFormerProcess() {
        lives(0);
        fixture.writesTable(1, 1);
        fixture.does(0, new Effect.WriteTable(Stored.table(Permit.epoch(2, 0), 2, true, 1, List.of(), List.of()), 9));
        fixture.sees("h1 writes the pool table while h2 still is master");
    }

    @Test
    void shouldTakeATableThatOnlyAnotherHostWroteForAnAct() {
        lives(0);
        fixture.writesTable(1, 1);
        fixture.does(2, new Effect.WriteTable(Stored.table(Permit.epoch(1, 0), 2, true, 1, List.of(), List.of()), 9));
        fixture.sees("h3 writes the pool table while h2 still is master");
    }

    /** A process of the host writes two tables and ends. */
    private void lives(int host) {
        OneMaster checker = new OneMaster(fixture.pool);
        fixture.with(checker);
        fixture.writesTable(host, 1);
        fixture.writesTable(host, 2);
        checker.onAgentGone(fixture.host(host));
    }

    @Test
    void shouldClaimNothingOfAMasterWithoutItsWatchdogByAnOperatorsWish() {
        fixture.writesTable(0, 1);
        fixture.doesWithoutWatchdog(0);
        fixture.writesTable(1, 1);
        fixture.writesTable(0, 2);
        fixture.seesNothing();
        fixture.writesTable(2, 1);
        fixture.sees("h3 writes the pool table while h2 still is master");
    }

    @Test
    void shouldClaimItOfAMasterThatHasItsWatchdogStill() {
        fixture.writesTable(0, 1);
        fixture.isToldToDisarm(0);
        fixture.writesTable(1, 1);
        fixture.sees("h2 writes the pool table while h1 still is master");
    }

    @Test
    void shouldClaimNothingOfAMasterThatHasClosedItsWatchdogToLeave() {
        fixture.writesTable(0, 1);
        fixture.closesItsWatchdog(0);
        fixture.writesTable(1, 1);
        fixture.seesNothing();
    }

    @Test
    void shouldClaimItOfAMasterOnWhichAVmMayStillStart() {
        fixture.writesTable(0, 1);
        fixture.startsVm(0);
        fixture.closesItsWatchdog(0);
        fixture.writesTable(1, 1);
        fixture.sees("h2 writes the pool table while h1 still is master");
    }
}
