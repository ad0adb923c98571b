package dev.liveset.member.supervisor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import org.junit.jupiter.api.Test;

class PendingCommandsTest {
    @Test
    void shouldWaitForANewVmButNotForAnEditOfAHost() {
        VmRecord vm = VmRecord.agile(new VmId(0, 1), "db", 1, VmRecord.Protection.RESTART);

        assertFalse(PendingCommands.lacks(PoolTable.EMPTY, PoolCommand.editHost(0, Attributes.NONE)));
        assertTrue(PendingCommands.lacks(PoolTable.EMPTY, new PoolCommand.DefineVm(vm)));
    }
}
