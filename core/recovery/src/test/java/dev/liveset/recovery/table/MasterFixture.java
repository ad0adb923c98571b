package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.RegionCache;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Desks whose host (index 0) is a master that every host follows, and VMs on them. */
public final class MasterFixture {
    public static final VmId ONE = new VmId(0, 1);
    static final VmId TWO = new VmId(0, 2);
    static final VmId THREE = new VmId(0, 3);

    private MasterFixture() {}

    /** The lock is held, and nobody has promised yet. */
    static RecoveryFixture elected(int hosts) {
        RecoveryFixture fixture = RecoveryFixture.online(0, hosts, RecoveryRules.ALL);
        fixture.view.lockHolder = 0;
        fixture.settle();
        return fixture;
    }

    /** All hosts follow and HA is enabled; every host has 4096 MiB. */
    public static RecoveryFixture acting(int hosts) {
        RecoveryFixture fixture = elected(hosts);
        for (int host = 1; host < hosts; host++) {
            fixture.tables.put(host, PoolTable.EMPTY);
            fixture.promise(host, List.of(), List.of());
        }
        done(fixture, new PoolCommand.EnableHa(true));
        return fixture;
    }

    /** The same, with a VM of 512 MiB that runs on host 1. */
    static RecoveryFixture runningOnHostOne(int hosts, VmRecord.Protection protection) {
        RecoveryFixture fixture = acting(hosts);
        run(fixture, vm(ONE, 512, protection), 1);
        return fixture;
    }

    /** A protected VM with a restart order and a pause after its start. */
    static VmRecord ordered(VmId id, long mib, int order, int pauseMillis) {
        VmRecord.Protection protection = VmRecord.Protection.RESTART;
        return Stored.vm(id, "vm" + id.low(), mib, protection, order, pauseMillis, -1L, 0, false, false, null, null);
    }

    public static VmRecord vm(VmId id, long mib, VmRecord.Protection protection) {
        return Stored.vm(id, "vm" + id.low(), mib, protection, 0, 0, -1L, 0, false, false, null, null);
    }

    static VmRecord allowedOn(VmRecord vm, long hosts) {
        return Stored.vm(
                vm.vm(),
                vm.name(),
                vm.memoryMib(),
                vm.protection(),
                vm.order(),
                vm.startDelayMillis(),
                hosts,
                vm.group(),
                vm.hardGroup(),
                vm.desiredRunning(),
                vm.assignment(),
                vm.move());
    }

    public static void done(RecoveryFixture fixture, PoolCommand command) {
        CommandResult result = fixture.command(command);
        assertEquals(CommandResult.Status.DONE, result.status(), () -> command + ": " + result);
    }

    public static String refused(RecoveryFixture fixture, PoolCommand command) {
        CommandResult result = fixture.command(command);
        assertEquals(CommandResult.Status.REFUSED, result.status(), command::toString);
        return result.sentence();
    }

    /** Defines the VM and orders its start on the host, which has not claimed it yet. */
    static void start(RecoveryFixture fixture, VmRecord vm, int host) {
        done(fixture, new PoolCommand.DefineVm(vm));
        done(fixture, new PoolCommand.StartVm(vm.vm(), host));
        fixture.settle();
    }

    /** Defines the VM and starts it on the host; it claims and runs it. */
    static void run(RecoveryFixture fixture, VmRecord vm, int host) {
        start(fixture, vm, host);
        assertEquals(host, assignment(fixture, vm.vm()).host());
        if (host == fixture.view.self) {
            fixture.running = new TreeSet<>(fixture.running);
            fixture.running.add(vm.vm());
            fixture.started(fixture.starts.get(fixture.starts.size() - 1), CallOutcome.DONE);
        } else {
            claims(fixture, vm.vm(), ClaimState.RUNNING);
        }
    }

    /** A host dies, and so much time passes that its manifest is read again. */
    static void die(RecoveryFixture fixture, int host) {
        fixture.leave(host);
        fixture.leap(RegionCache.RETRY_NANOS / 1_000_000);
    }

    /** The host of the VM's assignment claims it in this state, beside what it claims already. */
    static void claims(RecoveryFixture fixture, VmId vm, ClaimState state) {
        Permit permit = assignment(fixture, vm);
        List<Claim> claims = others(fixture, permit.host(), vm);
        claims.add(new Claim(vm, permit, state));
        fixture.promise(permit.host(), claims, fixture.peers.get(permit.host()).answers());
    }

    /** The host of the VM's assignment no longer claims it and answers. */
    static void answers(RecoveryFixture fixture, VmId vm, Answer.Kind kind) {
        Permit permit = assignment(fixture, vm);
        List<Answer> answers = new ArrayList<>(fixture.peers.get(permit.host()).answers());
        answers.removeIf(former -> former.vm().equals(vm));
        answers.add(new Answer(vm, permit, kind));
        fixture.promise(permit.host(), others(fixture, permit.host(), vm), answers);
    }

    private static List<Claim> others(RecoveryFixture fixture, int host, VmId vm) {
        List<Claim> claims = new ArrayList<>(fixture.peers.get(host).claims());
        claims.removeIf(claim -> claim.vm().equals(vm));
        return claims;
    }

    /** A claim under the VM's assignment as it stands. */
    static Claim claim(RecoveryFixture fixture, VmId vm, ClaimState state) {
        return new Claim(vm, assignment(fixture, vm), state);
    }

    public static VmRecord record(RecoveryFixture fixture, VmId vm) {
        return fixture.ownTable.find(vm);
    }

    static Permit assignment(RecoveryFixture fixture, VmId vm) {
        return record(fixture, vm).assignment();
    }
}
