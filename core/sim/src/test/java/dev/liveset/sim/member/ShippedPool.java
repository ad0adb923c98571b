package dev.liveset.sim.member;

import dev.liveset.TimingPresets;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.faults.SimAction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** A pool on the shipped defaults, whose hosts have 64 GiB and migrate live. The operator works on h1. */
abstract class ShippedPool {
    final Map<String, UUID> vms = new LinkedHashMap<>();
    TestPool pool;

    @AfterEach
    void close() {
        pool.close();
    }

    /** The pool starts with its first use. */
    TestPool begin(int hosts) {
        pool = TestPool.of(SimPools.withTimings(hosts, TimingPresets.balanced()), SimSettings.calm())
                .asShipped()
                .migrateLive(Duration.ofSeconds(2))
                .eachHost((host, member) -> member.vms(host.hypervisor(), 65_536));
        return pool;
    }

    UUID add(String name, int gib, String... settings) {
        UUID vm = SimAction.vm(vms.size() + 1).uuid();
        vms.put(name, vm);
        Map<String, String> values = Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        done(operations().add(vm, name, gib * 1024L, values));
        return vm;
    }

    void start(String name, int gib, String host, String... settings) {
        UUID vm = add(name, gib, settings);
        done(operations().start(vm, id(host)).done());
    }

    /** For a test that needs more VMs than the pool can protect. */
    void allowOvercommit() {
        done(operations().admissionControl(false));
    }

    PoolOperations operations() {
        return pool.member("h1").operations();
    }

    PoolView view() {
        return pool.await(pool.member("h1").view());
    }

    UUID id(String host) {
        return pool.host(host).id();
    }

    void done(CompletableFuture<CommandResult> command) {
        pool.await(command).orThrow();
    }

    void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    /** Returns the alerts that the journal has raised or ended so far. */
    List<Problem> alerts(JournalEvent.Type type) {
        return pool.member("h1").journal().history().stream()
                .filter(event -> event.type() == type)
                .map(event -> ((JournalEvent.ProblemEvent) event).problem())
                .filter(Problem::isAlert)
                .toList();
    }

    List<Problem.Code> pages() {
        return alerts(JournalEvent.Type.PROBLEM_RAISED).stream()
                .map(Problem::code)
                .toList();
    }

    /** Returns a gauge of the master. */
    int gauge(String name) {
        String metrics =
                pool.await(pool.member(view().master().orElseThrow().name()).metrics());
        String sample = metrics.lines()
                .filter(line -> line.startsWith(name + "{"))
                .findFirst()
                .orElseThrow();
        return Integer.parseInt(sample.substring(sample.lastIndexOf(' ') + 1));
    }
}
