package dev.liveset.recovery;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.record;
import static dev.liveset.recovery.table.MasterFixture.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.table.MasterFixture;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.RecoveryFixture;
import dev.liveset.recovery.table.VmSetting;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How the master stores and refuses the optional settings of VMs, hosts and the pool. */
class AttributesTest {
    private static final Attributes RACK = Attributes.NONE.with(Attribute.RACK, "a");
    private static final VmRecord WEB = MasterFixture.vm(ONE, 64, VmRecord.Protection.RESTART);

    private final RecoveryFixture fixture = MasterFixture.acting(3);

    private static PoolCommand edit(String changes) {
        return PoolCommand.edit(WEB.withAttributes(new Attributes(changes)), Set.of(VmSetting.ATTRIBUTES));
    }

    @Test
    void shouldChangeOnlyTheAttributesThatAnEditNames() {
        done(fixture, PoolCommand.add(WEB.withAttributes(new Attributes("together=3 failback="))));
        done(fixture, edit("prefer=1,2"));
        done(fixture, PoolCommand.edit(WEB, Set.of(VmSetting.MEMORY)));
        assertEquals("prefer=1,2 together=3", record(fixture, ONE).attributes().text());
        done(fixture, edit("together="));
        assertEquals(0b110, record(fixture, ONE).attributes().hosts(Attribute.PREFER));
        assertEquals(0, record(fixture, ONE).attributes().number(Attribute.TOGETHER));
        done(fixture, new PoolCommand.DefineVm(WEB));
        assertEquals(WEB, record(fixture, ONE));
    }

    @Test
    void shouldRefuseWhatDoesNotBelongToTheOwner() {
        done(fixture, PoolCommand.add(WEB));
        assertTrue(refused(fixture, edit("rack=a")).contains("'rack'"));
        assertTrue(refused(fixture, edit("prefer=3")).contains("not in the pool"));
        assertTrue(refused(fixture, PoolCommand.editHost(3, RACK)).contains("no host 3"));
    }

    @Test
    void shouldForgetARemovedHost() {
        done(fixture, PoolCommand.editHost(2, RACK));
        done(fixture, PoolCommand.add(WEB.withAttributes(new Attributes("prefer=1,2"))));
        fixture.view.vacant = 0b100;
        fixture.leave(2);
        fixture.pass(1000);
        assertEquals(Attributes.NONE, fixture.ownTable.hostAttributes(2));
        assertEquals("prefer=1", record(fixture, ONE).attributes().text());
    }

    @Test
    void shouldRefuseWhatWouldNotFitInTheRegion() {
        // 15 records leave 152 bytes of the region's one page.
        RecoveryFixture full = RecoveryFixture.online(0, 1, 15, new SearchingPlanner());
        full.view.lockHolder = 0;
        full.settle();
        for (int vm = 1; vm <= 15; vm++) {
            VmRecord record = MasterFixture.vm(new VmId(0, vm), 1, VmRecord.Protection.RESTART);
            done(full, PoolCommand.add(vm <= 5 ? record.withAttributes(new Attributes("together=1")) : record));
        }
        assertTrue(refused(full, PoolCommand.editHost(0, RACK)).contains("no room"));
        done(full, new PoolCommand.RemoveVm(new VmId(0, 15)));
        done(full, PoolCommand.editHost(0, RACK));
        assertTrue(refused(full, PoolCommand.add(MasterFixture.vm(new VmId(0, 15), 1, VmRecord.Protection.RESTART)))
                .contains("no room"));
    }
}
