package dev.liveset.sim;

import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.faults.SimAction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** The base of tests that operate a {@link TestPool}, and know its hosts and VMs by name. Each test sets the pool. */
abstract class PoolFixture {
    final Map<String, UUID> vms = new LinkedHashMap<>();
    TestPool pool;

    @AfterEach
    void close() {
        pool.close();
    }

    /** The member that takes the commands. */
    Member member() {
        return pool.member("h1");
    }

    PoolOperations operations() {
        return member().operations();
    }

    PoolView view() {
        return pool.await(member().view());
    }

    /** Adds a VM and starts it. Each setting is written as {@code key=value}. */
    void start(String name, int gib, String host, String... settings) {
        UUID vm = SimAction.vm(vms.size() + 1).uuid();
        vms.put(name, vm);
        Map<String, String> values = Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        done(operations().add(vm, name, gib * 1024L, values));
        done(operations().start(vm, host(host)).done());
    }

    /** For a test that needs more VMs than the pool can protect. */
    void allowOvercommit() {
        done(operations().admissionControl(false));
    }

    /** Returns the host that really runs the VM, or an empty string. */
    String at(String vm) {
        return pool.hostOf(vms.get(vm)).map(TestHost::name).orElse("");
    }

    UUID host(String name) {
        return pool.host(name).id();
    }

    void done(CompletableFuture<CommandResult> command) {
        pool.await(command).orThrow();
    }

    void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }
}
