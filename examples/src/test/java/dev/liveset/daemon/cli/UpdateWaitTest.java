package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the update of h2 keeps waiting, after a request has failed. */
@Tag("slow")
class UpdateWaitTest {
    private static final String BACKUP = "a backup is running";

    private final Set<String> busy = new HashSet<>();
    private final Set<String> failing = new HashSet<>();
    private final UpdateWait emptying = new UpdateWait("h2", HostView.State.ENTERING_MAINTENANCE);
    private final UpdateWait returning = new UpdateWait("h2", HostView.State.ONLINE);
    private String unableToStop = "";
    private String unableToStart = "";
    private TestPool pool;
    private UUID db;

    @BeforeEach
    void begin() {
        pool = TestPool.of(2).asShipped().eachHost((host, member) -> member.vms(new Guests(host), 65_536));
        db = pool.startVm("db", "h2");
        pool.startVm("web", "h2");
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void shouldOutwaitABackupAndGiveTheMigrationAfterItOneMoreRequest() {
        busy.add("db");
        after(operations().beginMaintenance(h2()), 20);
        assertTrue(goesOn(emptying));
        assertTrue(goesOn(emptying));

        pool.play("migration-time 200000");
        busy.clear();
        pool.run(Duration.ofSeconds(30));

        assertTrue(goesOn(emptying));
        assertFalse(goesOn(emptying));
    }

    @Test
    void shouldNotOutwaitABackupWhileAnotherVmCannotLeave() {
        busy.add("db");
        failing.add("web");

        after(operations().beginMaintenance(h2()), 30);

        assertFalse(goesOn(emptying));
    }

    @Test
    void shouldNotWaitForAShutdownThatFails() {
        pool.await(operations().setVm(db, Map.of("maintenance", "restart"))).orThrow();
        failing.add("db");
        unableToStop = "h2";

        after(operations().beginMaintenance(h2()), 30);

        assertEquals(
                VmView.State.MIGRATING,
                pool.await(pool.member("h1").view()).vm(db).orElseThrow().state());
        assertFalse(goesOn(emptying));
    }

    @Test
    void shouldOutwaitABackupOnTheWayBackButNoHostThatIsAway() {
        empty();
        busy.add("db");
        pool.run(Duration.ofSeconds(5));
        assertFalse(goesOn(returning));

        after(operations().endMaintenance(h2()), 60);

        assertTrue(goesOn(returning));
        assertTrue(goesOn(returning));
        busy.clear();
        pool.await(operations().awaitReturn(h2())).orThrow();
        assertEquals("h2", pool.hostOf(db).orElseThrow().name());
        assertFalse(goesOn(returning));
    }

    @Test
    void shouldNotOutwaitTheBackupOfAVmWhoseReturnWasGivenUp() {
        empty();
        failing.add("db");
        after(operations().endMaintenance(h2()), 120);
        assertFalse(goesOn(returning));

        busy.add("db");
        pool.run(Duration.ofSeconds(5));

        assertFalse(goesOn(returning));
    }

    @ParameterizedTest
    @ValueSource(strings = {"best-effort", "none"})
    void shouldNotWaitForAVmThatHadEndedAndIsNotRestarted(String protection) {
        pool.await(operations().setVm(db, Map.of("protection", protection))).orThrow();
        pool.host("h2").crashVm(db);
        pool.run(Duration.ofSeconds(10));
        assertEquals(List.of(), hopeless("h1", "h2"));

        empty();
        after(operations().endMaintenance(h2()), 1);

        assertEquals(CommandResult.OK, pool.await(operations().awaitReturn(h2())));
    }

    @Test
    void shouldNameBeforehandAVmThatFailsToStart() {
        pool.await(operations().setVm(db, Map.of("hosts", "h2", "maintenance", "stop")))
                .orThrow();
        unableToStart = "db";
        pool.host("h2").crashVm(db);
        pool.run(Duration.ofSeconds(45));

        for (int second = 0; second < 120; second++) {
            pool.run(Duration.ofSeconds(1));
            for (int more = 0;
                    more < 10
                            && UpdateWait.isStartOpen(
                                    pool.await(pool.member("h1").view()));
                    more++) {
                pool.run(Duration.ofSeconds(1));
            }
            assertEquals(List.of("db"), hopeless("h1", "h2"), "second " + second);
        }
        assertEquals(List.of(), hopeless("h1"));
    }

    @Test
    void shouldResumeAlthoughAVmIsDownUntilItsHostIsBack() {
        pool.await(operations().setVm(db, Map.of("hosts", "h2", "maintenance", "stop")))
                .orThrow();

        empty();

        assertEquals(List.of(), hopeless("h1", "h2"));
    }

    private List<String> hopeless(String... hosts) {
        return UpdateWait.hopeless(pool.await(pool.member("h1").view()), List.of(hosts)).stream()
                .map(VmView::name)
                .toList();
    }

    private void empty() {
        pool.await(pool.member("h1").enterMaintenance(h2()));
    }

    private void after(CompletableFuture<CommandResult> command, int seconds) {
        pool.await(command).orThrow();
        pool.run(Duration.ofSeconds(seconds));
    }

    private boolean goesOn(UpdateWait wait) {
        return wait.goesOn(pool.await(pool.member("h1").view()));
    }

    private PoolOperations operations() {
        return pool.member("h1").operations();
    }

    private UUID h2() {
        return pool.host("h2").id();
    }

    private final class Guests implements Hypervisor {
        private final TestHost host;

        Guests(TestHost host) {
            this.host = host;
        }

        @Override
        public Set<VmId> running() throws Exception {
            return host.hypervisor().running();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            if (vm.name().equals(unableToStart)) {
                throw new VmNotStartedException("its image is gone");
            }
            host.hypervisor().start(vm, permit);
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            if (host.name().equals(unableToStop)) {
                throw new IOException("the device is busy");
            }
            host.hypervisor().stop(vm, permit);
        }

        @Override
        public boolean movesRunningVms() {
            return true;
        }

        @Override
        public Optional<VmMobility> inspectMove(VmRecord vm) {
            return Optional.of(new VmMobility(busy.contains(vm.name()) ? BACKUP : "", ""));
        }

        @Override
        public void move(VmMove order) throws IOException {
            if (busy.contains(order.vm().name())) {
                throw new VmBusyException(BACKUP);
            } else if (failing.contains(order.vm().name())) {
                throw new IOException("Host key verification failed");
            }
        }
    }
}
