package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator overrules a hypervisor that takes a VM's data for outdated. */
class StartAnywayTest {
    private final List<String> starts = new ArrayList<>();
    private boolean isOutdated;
    private boolean isBroken;
    private final TestPool pool = TestPool.of(3).eachHost((host, member) -> member.vms(new Doubting(host), 8192));
    private final UUID db = pool.startVm("db", "h2");
    private final PoolOperations operations = pool.member("h3").operations();

    private final class Doubting implements Hypervisor {
        private final TestHost host;

        Doubting(TestHost host) {
            this.host = host;
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public Optional<VmDefinition> inspect(VmRecord vm) {
            return Optional.of(new VmDefinition("", 0, isOutdated ? "its disks may be outdated" : ""));
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            if (isBroken || isOutdated && !vm.startsAnyway()) {
                throw isBroken
                        ? new VmNotStartedException("refused")
                        : VmNotStartedException.outdatedData("its disks may be outdated", "it was restored");
            }
            starts.add(host.name());
            host.startVm(vm.vm().uuid());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws IOException {
            host.stopVm(vm.uuid());
        }
    }

    @AfterEach
    void end() {
        pool.close();
    }

    private void restore() {
        pool.await(operations.stop(db).done());
        isOutdated = true;
        pool.run(Duration.ofSeconds(10));
    }

    private void startAnyway() {
        CommandResult result = pool.await(operations.startAnyway(db).done());
        assertEquals(CommandResult.Status.DONE, result.status(), result::sentence);
        pool.run(Duration.ofSeconds(3));
    }

    @Test
    void shouldEndTheFailuresOfOneStartButNotCoverAFailover() {
        restore();
        pool.await(operations.start(db).written());
        pool.run(Duration.ofMinutes(2));
        startAnyway();

        pool.play("power-off " + starts.get(1)).run(Duration.ofMinutes(2));
        assertEquals(2, starts.size());
    }

    @Test
    void shouldPassAdmissionControlAlthoughEveryHostObjects() {
        pool.await(operations.setPool("admission-control", "yes"));
        restore();
        startAnyway();
    }

    @Test
    void shouldLeaveNothingBehindForAVmThatIsRunning() {
        startAnyway();
        isOutdated = true;
        pool.play("power-off h2").run(Duration.ofMinutes(2));
        assertEquals(List.of("h2"), starts);
    }

    @Test
    void shouldBeWithdrawnByAStop() {
        restore();
        isBroken = true;
        pool.await(operations.startAnyway(db).done());
        pool.await(operations.stop(db).done());
        isBroken = false;
        pool.await(operations.start(db).done());
        assertEquals(List.of("h2"), starts);
    }

    @Test
    void shouldGiveItsReasonAndIgnoreWhatAnInterruptedOverrideHasLeft() {
        restore();
        VmRecord carrier = VmRecord.agile(VmId.of(db), "db", 1, VmRecord.Protection.RESTART);
        pool.await(MemberAccess.of(pool.member("h3"))
                        .host()
                        .requests()
                        .submit(new Command.ForPool(PoolCommand.edit(
                                carrier.withAttributes(Attributes.anyway(true)), Set.of(VmSetting.ATTRIBUTES)))))
                .orThrow();
        pool.run(Duration.ofSeconds(3));

        assertEquals(
                Reason.OUTDATED_DATA, pool.await(operations.start(db).done()).reason());
        assertEquals(List.of("h2"), starts);
    }
}
