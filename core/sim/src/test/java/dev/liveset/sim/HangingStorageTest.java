package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.runtime.Monitoring;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The storage of the VM db hangs, while the statefile and the storage of other VMs work. */
@Tag("slow")
class HangingStorageTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final TestPool pool = TestPool.of(2);
    private final Set<String> hanging = new HashSet<>();
    private final Set<UUID> stopped = new HashSet<>();
    private UUID db;

    private final class Vms implements Hypervisor {
        private final TestHost host;

        Vms(TestHost host) {
            this.host = host;
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public Collection<VmSight> look() throws Exception {
            return running().stream()
                    .map(vm -> new VmSight(vm, VmState.RUNNING, ""))
                    .map(sight -> sight.vm().uuid().equals(db) && hanging.contains(host.name())
                            ? sight.withHangingDisk()
                            : sight)
                    .toList();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws IOException {
            host.startVm(vm.vm().uuid());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws IOException {
            stopped.add(vm.uuid());
            host.stopVm(vm.uuid());
        }

        @Override
        public void checkDisks(VmRecord vm) throws IOException {
            check(host);
        }
    }

    private void check(TestHost host) throws IOException {
        if (hanging.contains(host.name())) {
            throw new IOException("the storage does not answer");
        }
    }

    private void start(Function<TestHost, Monitoring> monitoring) {
        pool.eachHost((host, member) -> member.vms(new Vms(host), 8192)
                .customize(builder -> builder.monitoring(monitoring.apply(host).withStorageLimit(LIMIT))));
        db = pool.startVm("db", "h2");
    }

    private String hostOf(UUID vm) {
        return pool.hostOf(vm).map(TestHost::name).orElse("");
    }

    @AfterEach
    void close() {
        hanging.clear();
        pool.close();
    }

    @Test
    void shouldResetTheHostInsteadOfMovingTheVmEvenIfItsHealthCheckFails() {
        pool.allowExtraResets();
        start(host -> Monitoring.DEFAULTS.withHostCheck(() -> check(host)));
        hanging.add("h2");
        pool.run(LIMIT);
        assertEquals("h2", hostOf(db));
        pool.runUntil(() -> hostOf(db).equals("h1"), Duration.ofSeconds(20));
        assertEquals(Set.of(), stopped);
    }

    @Test
    void shouldMoveTheOtherVmsAwayFirst() {
        pool.allowExtraResets();
        start(host -> Monitoring.DEFAULTS);
        UUID web = pool.startVm("web", "h2");
        hanging.add("h2");
        pool.runUntil(() -> hostOf(db).equals("h1") && hostOf(web).equals("h1"), LIMIT.multipliedBy(2));
        assertEquals(Set.of(web), stopped);
    }

    @Test
    void shouldSitOutShortHangsAndOneOfAllHosts() {
        start(host -> Monitoring.DEFAULTS);
        long incarnation = pool.member("h2").protectedIncarnation().orElseThrow();
        for (int hang = 0; hang < 2; hang++) {
            hanging.add("h2");
            pool.run(Duration.ofSeconds(50));
            hanging.clear();
            pool.run(Duration.ofSeconds(3));
        }
        hanging.addAll(Set.of("h1", "h2"));
        pool.run(LIMIT.multipliedBy(3));
        assertEquals("h2", hostOf(db));
        assertEquals(incarnation, pool.member("h2").protectedIncarnation().orElseThrow());
    }

    @Test
    void shouldSpareAHostThatRecoversLaterThanItsRescuer() {
        start(host -> Monitoring.DEFAULTS);
        hanging.addAll(Set.of("h1", "h2"));
        pool.run(LIMIT.plusSeconds(50));
        hanging.remove("h1");
        pool.run(Duration.ofSeconds(40));
        hanging.clear();
        pool.run(Duration.ofSeconds(10));
        assertEquals("h2", hostOf(db));
    }

    @Test
    void shouldSpareAHostWhoseRescuerLosesTheDiskWhileItWaits() {
        start(host -> Monitoring.DEFAULTS);
        hanging.addAll(Set.of("h1", "h2"));
        pool.run(LIMIT.plusSeconds(50));
        hanging.remove("h1");
        pool.run(Duration.ofSeconds(25));
        hanging.add("h1");
        pool.run(LIMIT.plusSeconds(10));
        assertEquals("h2", hostOf(db));
    }
}
