package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.acting;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.ordered;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two operators act on one VM, each from a table that does not have the other's command yet. */
class ConcurrentEditsTest {
    private final RecoveryFixture fixture = acting(2);

    ConcurrentEditsTest() {
        done(fixture, PoolCommand.add(ordered(ONE, 512, 0, 0)));
    }

    @Test
    void shouldKeepBothEdits() {
        done(fixture, PoolCommand.edit(ordered(ONE, 1024, 0, 0), Set.of(VmSetting.MEMORY)));
        done(fixture, PoolCommand.edit(ordered(ONE, 512, 3, 0), Set.of(VmSetting.ORDER)));
        assertEquals(ordered(ONE, 1024, 3, 0), record(fixture, ONE));
    }

    @Test
    void shouldNotBringBackAVmThatWasRemovedMeanwhile() {
        done(fixture, new PoolCommand.RemoveVm(ONE));
        refused(fixture, PoolCommand.edit(ordered(ONE, 1024, 0, 0), Set.of(VmSetting.MEMORY)));
        assertNull(record(fixture, ONE));
    }

    @Test
    void shouldNotLetASecondAddReplaceTheFirst() {
        done(fixture, PoolCommand.add(ordered(ONE, 512, 0, 0)));
        refused(fixture, PoolCommand.add(ordered(ONE, 1024, 0, 0)));
        assertEquals(512, record(fixture, ONE).memoryMib());
    }
}
