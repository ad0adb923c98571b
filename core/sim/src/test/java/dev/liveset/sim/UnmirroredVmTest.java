package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.member.Problem;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolLink;
import dev.liveset.recovery.PoolLink.Custody;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the pool does with the reports of a hypervisor that mirrors definitions. */
class UnmirroredVmTest {
    private final Map<String, PoolLink> links = new HashMap<>();
    private final List<String> starts = new ArrayList<>();
    private final TestPool pool = TestPool.of(3).eachHost((host, member) -> member.vms(new Mirroring(host), 8192));
    private final VmId db = VmId.of(pool.startVm("db", "h2"));

    private final class Mirroring implements Hypervisor {
        private final TestHost host;

        Mirroring(TestHost host) {
            this.host = host;
        }

        @Override
        public void attach(PoolLink link) {
            links.put(host.name(), link);
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            starts.add(host.name());
            host.startVm(vm.vm().uuid());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws IOException {
            host.stopVm(vm.uuid());
        }
    }

    @BeforeEach
    void letAllHostsReadTheTable() {
        pool.run(Duration.ofSeconds(2));
    }

    @AfterEach
    void end() {
        pool.close();
    }

    private boolean shows(Problem.Code code) {
        return pool.await(pool.member("h3").view()).problems().stream().anyMatch(problem -> problem.code() == code);
    }

    private void report(String host, boolean isMirrored) {
        links.get(host).reportMirrored(db, isMirrored);
        pool.run(Duration.ofSeconds(5));
    }

    private List<Custody> custodies() {
        return Stream.of("h1", "h2", "h3")
                .map(host -> links.get(host).custody(db))
                .toList();
    }

    @Test
    void shouldHoldTheRestartUntilAnOperatorOverridesIt() {
        report("h2", false);
        assertTrue(shows(Problem.Code.VM_UNMIRRORED));

        pool.play("power-off h2").run(Duration.ofMinutes(2));
        report("h1", true);

        assertEquals(List.of("h2"), starts);
        assertTrue(shows(Problem.Code.VM_HELD));
        pool.await(pool.member("h3").operations().acceptUnmirrored(db.uuid()));
        pool.runUntil(() -> starts.size() == 2);
    }

    @Test
    void shouldBelieveOnlyTheVmsOwnHostAndKeepItsReportAcrossNewSettings() {
        report("h1", false);
        assertEquals(-1, links.get("h3").find(db).orElseThrow().unmirroredHost());
        report("h2", false);
        pool.await(MemberAccess.of(pool.member("h3"))
                .host()
                .requests()
                .submit(new Command.ForPool(
                        new PoolCommand.DefineVm(VmRecord.agile(db, "db", 512, VmRecord.Protection.RESTART)))));
        assertEquals(1, links.get("h3").find(db).orElseThrow().unmirroredHost());

        report("h2", true);

        pool.play("power-off h2").runUntil(() -> starts.size() == 2);
    }

    @Test
    void shouldPassAStoppedVmToOneMemberWhenItsHostLeaves() {
        pool.await(pool.member("h3").operations().stop(db.uuid()).done());
        assertEquals(List.of(Custody.ELSEWHERE, Custody.HERE, Custody.ELSEWHERE), custodies());

        PoolLink leaver = links.get("h2");
        pool.await(
                pool.member("h3").operations().beginMaintenance(pool.host("h2").id()));
        pool.run(Duration.ofSeconds(30));
        links.put("h2", leaver); // Its later agents do not join.

        assertEquals(List.of(Custody.HEIR, Custody.LEAVING, Custody.OPEN), custodies());
    }

    @Test
    void shouldShowAWarningInTheView() {
        links.get("h3").warn(db, "The VM db was defined again.");
        pool.run(Duration.ofSeconds(2));
        assertTrue(shows(Problem.Code.HYPERVISOR_WARNING));
    }
}
