package dev.liveset.recovery.table;

import static dev.liveset.recovery.table.MasterFixture.ONE;
import static dev.liveset.recovery.table.MasterFixture.THREE;
import static dev.liveset.recovery.table.MasterFixture.TWO;
import static dev.liveset.recovery.table.MasterFixture.allowedOn;
import static dev.liveset.recovery.table.MasterFixture.answers;
import static dev.liveset.recovery.table.MasterFixture.assignment;
import static dev.liveset.recovery.table.MasterFixture.claims;
import static dev.liveset.recovery.table.MasterFixture.done;
import static dev.liveset.recovery.table.MasterFixture.run;
import static dev.liveset.recovery.table.MasterFixture.start;
import static dev.liveset.recovery.table.MasterFixture.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Where the master finds room for a VM, and what it says when there is none. */
class PlacementStoriesTest {
    private static VmRecord grouped(VmId id) {
        return Stored.vm(id, "vm" + id.low(), 64, Protection.RESTART, 0, 0, -1L, 7, true, false, null, null);
    }

    @Test
    void shouldKeepAGroupApartAlsoWhereAnOrderNamesTheHost() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        run(fixture, grouped(ONE), 1);
        run(fixture, grouped(TWO), 2);
        String why = MasterFixture.refused(fixture, new PoolCommand.MoveVm(TWO, 1));
        assertTrue(why.contains("always kept apart from VM vm1"), why);

        MasterFixture.start(fixture, grouped(THREE), 1);
        fixture.settle();
        assertEquals(0, assignment(fixture, THREE).host());
    }

    @Test
    void shouldSayWhyNoHostIsFound() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        run(fixture, allowedOn(vm(ONE, 512, Protection.RESTART), 0b10), 1);
        run(fixture, grouped(TWO), 0);
        run(fixture, grouped(THREE), 1);
        VmId four = new VmId(0, 4);
        VmId five = new VmId(0, 5);
        run(fixture, vm(four, 3500, Protection.RESTART), 0);
        run(fixture, vm(five, 3000, Protection.RESTART), 1);
        fixture.leave(1);
        fixture.pass(1000);
        assertEquals(1, assignment(fixture, ONE).host());
        assertEquals(1, assignment(fixture, THREE).host());
        assertEquals(1, assignment(fixture, five).host());
        assertEquals(3, fixture.failures.size());
        assertTrue(fixture.failures.contains("no host that is in the liveset may run it"), fixture.failures::toString);
        assertTrue(
                fixture.failures.stream().anyMatch(why -> why.contains("anti-affinity")), fixture.failures::toString);
        assertTrue(
                fixture.failures.stream().anyMatch(why -> why.contains("lacks 2468 MiB")), fixture.failures::toString);
    }

    @Test
    void shouldCountTheMemoryOfWhatIsAssignedClaimedOrOnItsWayDown() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 3000, Protection.RESTART)));
        done(fixture, new PoolCommand.DefineVm(vm(TWO, 3000, Protection.RESTART)));
        done(fixture, new PoolCommand.DefineVm(vm(THREE, 3000, Protection.RESTART)));
        done(fixture, new PoolCommand.StartVm(ONE, 1));
        done(fixture, new PoolCommand.StartVm(TWO, 1));
        fixture.settle();
        assertEquals(0, assignment(fixture, TWO).host(), "host 1 is to start the first");
        claims(fixture, ONE, ClaimState.RUNNING);
        done(fixture, new PoolCommand.ShutdownVm(ONE));
        done(fixture, new PoolCommand.StartVm(THREE, 1));
        fixture.pass(1000);
        assertNull(assignment(fixture, THREE), "the first still runs");
        answers(fixture, ONE, Answer.Kind.STOPPED);
        fixture.pass(500);
        assertEquals(1, assignment(fixture, THREE).host());
    }

    @Test
    void shouldWaitAMomentForAPreferredHostThatIsNotArmedYet() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        saysArmed(fixture, 1, false);
        saysArmed(fixture, 2, false);
        start(fixture, vm(ONE, 64, Protection.RESTART), 1);
        start(fixture, vm(TWO, 64, Protection.RESTART), 2);
        fixture.pass(2000);
        saysArmed(fixture, 1, true);
        fixture.pass(500);
        assertEquals(1, assignment(fixture, ONE).host());
        assertNull(assignment(fixture, TWO));
        fixture.pass(3000);
        assertNotEquals(2, assignment(fixture, TWO).host(), "host 2 never armed its watchdog");
    }

    private static void saysArmed(RecoveryFixture fixture, int host, boolean armed) {
        Manifest last = fixture.peers.get(host);
        fixture.peer(host, last.incarnation(), last.sequence() + 1, armed, last.promisedEpoch(), List.of(), List.of());
        fixture.settle();
    }

    @Test
    void shouldCountTheMemoryOfWhatRunsUnasked() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 3000, Protection.RESTART)));
        done(fixture, new PoolCommand.DefineVm(vm(TWO, 3000, Protection.RESTART)));
        fixture.promise(1, List.of(new Claim(ONE, new Permit(0, 0, 1, 5), ClaimState.RUNNING)), List.of());
        done(fixture, new PoolCommand.StartVm(TWO, 1));
        fixture.settle();
        assertEquals(0, assignment(fixture, TWO).host());
        RecoveryFixture own = MasterFixture.acting(2);
        own.running = Set.of(ONE);
        own.pass(1500);
        done(own, new PoolCommand.DefineVm(vm(ONE, 3000, Protection.RESTART)));
        start(own, vm(TWO, 3000, Protection.RESTART), 0);
        assertEquals(1, assignment(own, TWO).host());
    }

    @Test
    void shouldLeaveAVmWhereItAlreadyRunsUnasked() {
        RecoveryFixture fixture = MasterFixture.acting(2);
        fixture.running = Set.of(ONE);
        fixture.pass(1500);
        run(fixture, vm(TWO, 64, Protection.RESTART), 1);
        start(fixture, vm(ONE, 3000, Protection.RESTART), 1);
        assertEquals(0, assignment(fixture, ONE).host());
        assertEquals(List.of(), fixture.starts, "it runs, only its permit is new");
        assertEquals(assignment(fixture, ONE), fixture.own.claims().get(0).permit());
    }

    @Test
    void shouldPlaceAVmWithoutANameThatAFormerMasterLeft() {
        RecoveryFixture fixture = RecoveryFixture.online(0, 2, RecoveryRules.ALL);
        VmRecord nameless = Stored.vm(ONE, "", 64, Protection.RESTART, 0, 0, -1L, 0, false, true, null, null);
        fixture.tables.put(1, Stored.table(Permit.epoch(7, 1), 20, true, 1, List.of(), List.of(nameless)));
        fixture.view.lockHolder = 0;
        fixture.settle();
        fixture.promise(1, List.of(), List.of());
        assertNotEquals(null, assignment(fixture, ONE));
    }

    @Test
    void shouldSayWhatItCanPromiseAtMostTwiceASecond() {
        RecoveryFixture fixture = MasterFixture.acting(3);
        run(fixture, vm(ONE, 3000, Protection.RESTART), 1);
        run(fixture, vm(TWO, 3000, Protection.RESTART), 2);
        done(fixture, new PoolCommand.SetHostFailuresToTolerate(1));
        fixture.pass(2000);
        assertEquals(1, fixture.recovery.planExistsFor());
        done(fixture, new PoolCommand.DefineVm(vm(ONE, 4090, Protection.RESTART)));
        done(fixture, new PoolCommand.DefineVm(vm(TWO, 4090, Protection.RESTART)));
        fixture.settle();
        start(fixture, vm(THREE, 3000, Protection.RESTART), 0);
        assertEquals(List.of(), fixture.overcommitted, "asked just now, when the third was not there");
        fixture.leap(499);
        assertEquals(List.of(), fixture.overcommitted);
        fixture.leap(1);
        assertEquals(List.of(true), fixture.overcommitted);
        assertEquals(0, fixture.recovery.planExistsFor());
        fixture.view.lockHolder = 1;
        fixture.settle();
        assertEquals(-1, fixture.recovery.planExistsFor(), "only the master knows");
    }
}
