package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The record of where a VM has failed, as the pool table holds it. */
class StoredFailuresTest {
    @Test
    void shouldKeepTheRecordWhenAVmIsRedefinedAndDropItWhenTheVmIsShutDown() {
        RecoveryFixture fixture = MasterFixture.runningOnHostOne(3, VmRecord.Protection.RESTART);
        VmRecord defined = record(fixture, ONE);
        MasterFixture.answers(fixture, ONE, Answer.Kind.FAILED);

        done(fixture, PoolCommand.add(defined));
        done(fixture, PoolCommand.add(record(fixture, ONE)));
        done(fixture, new PoolCommand.DefineVm(defined));
        assertEquals(
                "failed=restart:2:0,outage:2:0",
                record(fixture, ONE).attributes().text());

        done(fixture, new PoolCommand.ShutdownVm(ONE));
        assertEquals(Attributes.NONE, record(fixture, ONE).attributes());
    }

    @Test
    void shouldStoreTheRecordOfEveryVmInAFullTable() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, 15, new SearchingPlanner());
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        done(fixture, new PoolCommand.EnableHa(true));
        for (int i = 1; i <= 11; i++) {
            VmId vm = new VmId(0, i);
            MasterFixture.run(fixture, MasterFixture.vm(vm, 1, VmRecord.Protection.RESTART), 1);
            MasterFixture.answers(fixture, vm, Answer.Kind.FAILED);
            assertEquals(0, record(fixture, vm).assignment().host());
        }
        assertEquals(
                11,
                fixture.ownTable.vms().stream()
                        .filter(vm -> !vm.attributes().isEmpty())
                        .count());
    }
}
