package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.member.Member;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Protection;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three hosts with 8 GiB each should tolerate one failure. Commands go to h3, which forwards them. */
class AdmissionControlTest {
    private final TestPool pool = TestPool.of(3).eachHost((host, member) -> member.vms(host.hypervisor(), 8192));
    private final Member member = pool.member("h3");

    @BeforeEach
    void setTarget() {
        done(member.operations().enableHa(true));
        done(member.operations().tolerate(1));
    }

    @AfterEach
    void close() {
        pool.close();
    }

    private void done(CompletableFuture<CommandResult> command) {
        assertEquals(CommandResult.OK, pool.await(command));
    }

    private void assertBreaks(Status status, String example, CompletableFuture<CommandResult> command) {
        CommandResult result = pool.await(command);
        assertEquals(status, result.status(), result::sentence);
        assertTrue(result.sentence().contains(example), result::sentence);
    }

    private void enforce() {
        done(member.operations().admissionControl(true));
    }

    private VmId define(int number, long gib, Protection protection) {
        done(member.operations()
                .add(
                        new VmId(0, number).uuid(),
                        "vm" + number,
                        gib << 10,
                        Map.of("protection", protection == Protection.RESTART ? "restart" : "none")));
        return new VmId(0, number);
    }

    private CompletableFuture<CommandResult> start(VmId vm, int host) {
        return (host < 0
                        ? member.operations().start(vm.uuid())
                        : member.operations()
                                .start(vm.uuid(), pool.hosts().get(host).id()))
                .written();
    }

    private VmId run(int number, long gib, int host) {
        VmId vm = define(number, gib, Protection.RESTART);
        done(start(vm, host));
        pool.run(Duration.ofSeconds(3));
        return vm;
    }

    @Test
    void shouldWarnOfAStartThatBreaksTheTarget() {
        run(1, 6, 0);
        run(2, 6, 1);
        VmId third = define(3, 6, Protection.RESTART);
        assertBreaks(
                Status.DONE,
                "only 0 host failures, but its target is 1: after a loss of h",
                member.operations().start(third.uuid()).done());
        assertTrue(pool.hostOf(third.uuid()).isPresent());
    }

    @Test
    void shouldRefuseAStartResizeOrMoveThatBreaksTheTarget() {
        enforce();
        run(1, 6, 0);
        VmId second = run(2, 3, 1);
        run(3, 3, 1);
        run(4, 1, 2);
        String example = "after a loss of h1 there is no place for vm1.";
        VmId extra = define(5, 2, Protection.UNPROTECTED);
        assertBreaks(Status.REFUSED, "after a loss of", start(extra, 2));
        assertBreaks(
                Status.REFUSED,
                example,
                member.operations().migrate(second.uuid(), member.id()).written());
        assertBreaks(
                Status.REFUSED,
                "after a loss of",
                member.operations().update(new VmId(0, 4).uuid(), vm -> vm.memoryMib(3 << 10)));
        VmRecord copied = VmRecord.agile(new VmId(0, 4), "vm4", 3 << 10, Protection.RESTART)
                .withAttributes(Attributes.NONE.with(Attribute.CANNOT_START_ON, "0"));
        assertBreaks(
                Status.REFUSED,
                "after a loss of",
                MemberAccess.of(pool.member("h1"))
                        .host()
                        .requests()
                        .submit(new Command.ForPool(PoolCommand.edit(copied, Set.of(VmSetting.MEMORY)))));
        done(member.operations().update(new VmId(0, 4).uuid(), vm -> vm.memoryMib(2 << 10)));
        done(start(extra, 0));
        pool.run(Duration.ofSeconds(3));
        assertEquals("h2", pool.hostOf(second.uuid()).orElseThrow().name());
    }

    @Test
    void shouldCountStartsThatArriveTogetherAndNeverRefuseARestart() {
        enforce();
        List<VmId> vms = IntStream.rangeClosed(1, 6)
                .mapToObj(vm -> define(vm, 4, Protection.RESTART))
                .toList();
        List<CompletableFuture<CommandResult>> starts =
                vms.stream().map(vm -> start(vm, -1)).toList();
        assertEquals(
                2,
                starts.stream()
                        .filter(start -> pool.await(start).status() == Status.REFUSED)
                        .count());
        pool.run(Duration.ofSeconds(3)).play("power-off h1");
        pool.runUntil(() -> pool.host("h2").runningVms().size()
                        + pool.host("h3").runningVms().size()
                == 4);
    }

    @Test
    void shouldAdmitTheStartOfARestartThatComesAfterTheGuestHasStopped() {
        run(1, 6, 0);
        run(2, 6, 1);
        VmId third = define(3, 6, Protection.RESTART);
        assertBreaks(Status.DONE, "only 0 host failures", start(third, 2));
        done(member.operations().stop(third.uuid()).done());
        enforce();
        assertBreaks(Status.REFUSED, "only 0 host failures", start(third, 2));

        var unused = MemberAccess.of(member)
                .host()
                .requests()
                .submit(new Command.ForPool(new PoolCommand.StartVm(third, 2, true)));
        pool.run(Duration.ofSeconds(5));

        assertEquals("h3", pool.hostOf(third.uuid()).orElseThrow().name());
    }

    /** Leaves an unprotected VM that should be running on h3, but has failed to start. */
    private VmId failToStart(int number, long gib) {
        VmId vm = define(number, gib, Protection.UNPROTECTED);
        pool.play("fail-calls h3 for 100");
        done(start(vm, 2));
        pool.run(Duration.ofMinutes(5));
        assertTrue(pool.hostOf(vm.uuid()).isEmpty());
        return vm;
    }

    @Test
    void shouldAdmitAnotherTryOfAFailedStartBelowTheTarget() {
        VmId failed = failToStart(1, 1);
        run(2, 6, 0);
        run(3, 6, 1);
        assertBreaks(Status.DONE, "only 0 host failures", start(define(4, 6, Protection.RESTART), 2));
        enforce();

        assertBreaks(
                Status.DONE,
                "only 0 host failures",
                member.operations().start(failed.uuid()).done());
    }

    @Test
    void shouldRefuseAnotherTryOfAFailedStartThatWouldBreakTheTarget() {
        enforce();
        VmId failed = failToStart(1, 4);
        run(2, 6, 0);
        run(3, 6, 1);

        assertBreaks(Status.REFUSED, "only 0 host failures", start(failed, 2));
    }

    @Test
    void shouldRefuseAStartThatBreaksTheTargetForRacks() {
        enforce();
        for (int host = 0; host < 3; host++) {
            done(member.operations().setHost(pool.hosts().get(host).id(), Map.of("rack", host < 2 ? "a" : "b")));
        }
        done(member.operations().setPool("tolerate-rack", "yes"));
        run(1, 6, 0);
        assertBreaks(Status.REFUSED, "rack: after a loss of h1 and h2", start(define(2, 6, Protection.RESTART), 1));
    }

    @Test
    void shouldCountProtectedVmsOnEveryHostWhileHaIsOff() {
        done(member.operations().enableHa(false));
        enforce();
        for (int host = 0; host < 3; host++) {
            run(host + 1, 6, host);
        }
        for (TestHost host : pool.hosts()) {
            assertEquals(OptionalInt.of(0), pool.await(host.member().view()).failuresTolerated());
        }
    }
}
