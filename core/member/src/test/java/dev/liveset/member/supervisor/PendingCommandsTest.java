package dev.liveset.member.supervisor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import org.junit.jupiter.api.Test;

class PendingCommandsTest {
    @Test
    void shouldWaitForANewVmButNotForAnEditOfAHost() {
        PoolCommand.DefineVm edit = (PoolCommand.DefineVm) PoolCommand.editHost(0, Attributes.NONE);

        assertFalse(PendingCommands.lacks(PoolTable.EMPTY, edit));
        assertTrue(PendingCommands.lacks(PoolTable.EMPTY, new PoolCommand.DefineVm(edit.vm())));
    }
}
