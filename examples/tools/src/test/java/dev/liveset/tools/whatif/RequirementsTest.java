package dev.liveset.tools.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.sim.TestPool;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RequirementsTest {
    private static final String CSV = """
        host,alpha,256 GiB,labels=gpu=a100;zone=b,cpus=64,gpu=2
        vm,db1,16 GiB,alpha,requires=gpu=a100,cpus=4,gpu=1
        host,beta,256 GiB,labels=gpu=t4,cpus=64,gpu=2
        """;

    private static PlannerPool read(String csv) {
        return CsvInventory.read("pool.csv", csv, new Warnings());
    }

    private static PlannerPool after(String change) {
        return ChangeResult.all(read(CSV), List.of(change), 0, PlannerLimits.QUICK)
                .get(0)
                .pool();
    }

    @Test
    void shouldAllowAVmOnlyOnTheHostsWithItsLabels() {
        String json = """
            {"hosts": [{"name": "a", "memory_mib": 9}, {"name": "b", "memory_mib": 9, "labels": {"id": "007"}}],
             "vms": [{"name": "v", "memory_mib": 1, "host": "b", "requires": {"id": "007"}}]}
            """;
        PlannerPool ofJson = JsonInventory.read("pool.json", JsonReader.read("pool.json", 1, json), new Warnings());

        assertEquals("{1}", ofJson.vm(0).allowedHosts().toString());
        assertEquals("{0}", read(CSV).vm(0).allowedHosts().toString());
        assertEquals(
                "{0, 2}",
                after("add-host c=64 GiB,labels=gpu=a100").vm(0).allowedHosts().toString());
        assertEquals(
                "{0}",
                after("add-host c=64 GiB,labels=gpu=t4").vm(0).allowedHosts().toString());
    }

    @Test
    void shouldRefuseWhatAPoolWouldRefuse() {
        assertThrows(LivesetException.class, () -> after("migrate-vm db1=beta"));
        assertThrows(LivesetException.class, () -> after("add-vm v=1 GiB,beta,requires=zone=b"));
        assertThrows(LivesetException.class, () -> after("add-vm v=1 GiB,alpha,gpu=2"));
        assertThrows(LivesetException.class, () -> read("host,a,1024,labels=gpu"));
    }

    @Test
    @Tag("slow")
    void shouldGiveTheAnswerOfARunningPool() {
        Set<Integer> answers = new HashSet<>();
        try (TestPool pool = TestPool.of(4).start()) {
            PoolOperations operations = pool.client().operations();
            pool.await(operations.tolerate(0)).orThrow();
            for (int host = 1; host <= 4; host++) {
                Map<String, String> settings =
                        Map.of("resources", "cpus=" + (6 + 2 * host), "labels", "zone=" + (host > 2 ? "a" : "b"));
                pool.await(operations.setHost(pool.host("h" + host).id(), settings))
                        .orThrow();
            }
            for (int vm = 1; vm <= 7; vm++) {
                UUID id = new UUID(9, vm);
                Map<String, String> settings =
                        Map.of("resources", "cpus=" + (3 + vm % 2), "requires", vm % 2 == 0 ? "zone=a" : "none");
                pool.await(operations.add(id, "vm" + vm, 64, settings)).orThrow();
                pool.await(operations.start(id).done()).orThrow();

                PoolView view = pool.await(pool.client().view());
                int answer = new SearchingPlanner()
                        .maxHostFailuresToTolerate(read(inventory(view)))
                        .tolerate();
                assertEquals(view.failuresTolerated().orElseThrow(), answer, inventory(view));
                answers.add(answer);
            }
        }
        assertTrue(answers.size() >= 3, answers::toString);
    }

    private static String inventory(PoolView view) {
        StringBuilder csv = new StringBuilder();
        for (HostView host : view.hosts()) {
            csv.append("host,%s,%d,labels=%s,%s\n"
                    .formatted(
                            host.name(),
                            host.memoryMib().orElseThrow(),
                            host.settings().get("labels"),
                            cells(host.resources())));
        }
        for (VmView vm : view.vms()) {
            csv.append("vm,%s,%d,%s,requires=%s,%s\n"
                    .formatted(
                            vm.name(),
                            vm.memoryMib(),
                            vm.host().orElseThrow().name(),
                            vm.settings().getOrDefault("requires", "none"),
                            cells(vm.resources())));
        }
        return csv.toString();
    }

    private static String cells(Map<String, Long> resources) {
        return resources.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
