package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.runtime.commands.VmGoal;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.runtime.host.StartResult;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A pool of three hosts in this process, with loopback as its network. */
@Timeout(120)
@Tag("slow")
class CommandsOnAnyHostTest {
    private static final int HOSTS = 3;
    private static final int MAX_VMS = 10;
    private static final PoolKeys KEYS = PoolKeys.of(new byte[20]);
    private static final Duration LIMIT = Duration.ofSeconds(50);

    /** VMs that are entries of a set, and start where they are let. */
    private static final class Vms implements Hypervisor {
        private final Set<VmId> running = ConcurrentHashMap.newKeySet();
        private volatile boolean isBroken;

        @Override
        public Set<VmId> running() {
            return Set.copyOf(running);
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws VmNotStartedException {
            if (isBroken) {
                throw new VmNotStartedException("the disk is full");
            }
            running.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }
    }

    @TempDir
    Path directory;

    private final List<HostRuntime> hosts = new ArrayList<>();
    private final List<Vms> vms = new ArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();
    private PoolConfig pool;
    private SwitchedVdi disk;

    @BeforeEach
    void makeThePool() throws Exception {
        List<HostConfig> configs = new ArrayList<>();
        for (int host = 1; host <= HOSTS; host++) {
            String address = "127.0.0." + host;
            try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getByName(address))) {
                InetSocketAddress free = new InetSocketAddress(address, probe.getLocalPort());
                configs.add(new HostConfig(new HostId(("" + host).repeat(32)), "lab" + host, List.of(free)));
            }
        }
        Timings timings = Timings.builder()
                .heartbeat(Duration.ofMillis(250), Duration.ofSeconds(2))
                .statefile(Duration.ofMillis(250), Duration.ofSeconds(2))
                .watchdog(Duration.ofSeconds(5), Duration.ofSeconds(5))
                .join(Duration.ofSeconds(10), Duration.ofSeconds(10))
                .pauseBudget(Duration.ofMillis(900))
                .build();
        pool = new PoolConfig("Lab", new Generation("a".repeat(32)), configs, timings, PoolConfig.Mode.STRICT);
        disk = new SwitchedVdi(StatefileFormat.sizeBytes(pool, MAX_VMS));
        StatefileFormat.format(disk, pool, MAX_VMS, KEYS);
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(host(host));
        }
    }

    @AfterEach
    void end() throws Exception {
        hosts.forEach(HostRuntime::close);
        for (int host = 0; host < HOSTS; host++) {
            VerdictStoreTest.release(directory.resolve("lab" + host));
        }
    }

    private HostRuntime host(int index) {
        vms.add(new Vms());
        return new HostBuilder()
                .pool(pool, pool.host(index).id())
                .statefile(new SharedDisk(disk))
                .heartbeat(UdpHeartbeatChannel.open(pool, index))
                .watchdog(new RecordingWatchdog())
                .hypervisor(vms.get(index), 1024)
                .readiness(vm -> questions.incrementAndGet() > 2, Duration.ofSeconds(30))
                .maxVms(MAX_VMS)
                .keys(KEYS)
                .bootId(new UUID(1, index))
                .stateDirectory(directory.resolve("lab" + index))
                .build();
    }

    @Test
    void shouldTakeOrdersOnEveryHostAndBeforeThereIsAMaster() throws Exception {
        List<CompletableFuture<StartResult>> starts =
                hosts.stream().map(HostRuntime::start).toList();
        List<CompletableFuture<CommandResult>> early = new ArrayList<>();
        for (int host = 0; host < HOSTS; host++) {
            VmRecord vm = VmRecord.agile(new VmId(0, host), "early" + host, 64, VmRecord.Protection.RESTART);
            early.add(submit(host, new PoolCommand.DefineVm(vm)));
        }
        for (CompletableFuture<StartResult> start : starts) {
            assertInstanceOf(StartResult.Joined.class, get(start));
        }
        for (CompletableFuture<CommandResult> answer : early) {
            assertEquals(CommandResult.OK, get(answer));
        }
        for (int host = 0; host < HOSTS; host++) {
            assertEquals(CommandResult.OK, get(submit(host, new PoolCommand.SetHostFailuresToTolerate(host))));
        }
        int master = hosts.get(0).status().master();
        assertEquals(
                List.of("early0", "early1", "early2"),
                hosts.get(master).status().table().vms().stream()
                        .map(VmRecord::name)
                        .sorted()
                        .toList());
        while (hosts.get(master).status().table().hostFailuresToTolerate() != HOSTS - 1) {
            Thread.onSpinWait(); // The answer may come a moment before the picture; the test has a limit of its own.
        }
        for (int host = 0; host < HOSTS; host++) {
            CommandResult refused = get(submit(host, new PoolCommand.SetHostFailuresToTolerate(9)));
            assertEquals(CommandResult.Status.REFUSED, refused.status());
            assertTrue(refused.sentence().contains("9 was asked for"), refused::sentence);
        }
    }

    @Test
    void shouldTellTheTruthOfEveryOrderWhileTheMasterLeaves() throws Exception {
        for (CompletableFuture<StartResult> start :
                hosts.stream().map(HostRuntime::start).toList()) {
            assertInstanceOf(StartResult.Joined.class, get(start));
        }
        assertEquals(CommandResult.OK, get(submit(0, new PoolCommand.EnableHa(true))));
        int master = hosts.get(0).status().master();
        int other = (master + 1) % HOSTS;
        List<CompletableFuture<CommandResult>> answers = new ArrayList<>();
        for (int order = 0; order < MAX_VMS; order++) {
            if (order == MAX_VMS / 2) {
                answers.get(1).join();
                assertEquals(CommandResult.OK, get(hosts.get(master).requests().submit(new Command.Leave(false))));
            }
            VmRecord vm = VmRecord.agile(new VmId(1, order), "vm" + order, 64, VmRecord.Protection.RESTART);
            answers.add(submit(other, new PoolCommand.DefineVm(vm)));
        }
        for (CompletableFuture<CommandResult> answer : answers) {
            get(answer);
        }
        CommandResult last = new CommandResult(CommandResult.Status.REFUSED, "never asked");
        while (last.status() != CommandResult.Status.DONE) { // Refused while the hosts settle who is in.
            last = get(submit(other, new PoolCommand.SetHostFailuresToTolerate(1)));
        }
        int next = hosts.get(other).status().master();
        while (hosts.get(next).status().table().hostFailuresToTolerate() != 1) {
            Thread.onSpinWait();
        }
        for (int order = 0; order < MAX_VMS; order++) {
            CommandResult answer = get(answers.get(order));
            boolean isThere = hosts.get(next).status().table().find(new VmId(1, order)) != null;
            assertTrue(
                    answer.status() == CommandResult.Status.UNKNOWN
                            || isThere == (answer.status() == CommandResult.Status.DONE),
                    "order " + order + ": " + answer + ", but there: " + isThere);
        }
    }

    @Test
    void shouldTellWhenAVmRunsHasMovedAndIsStopped() throws Exception {
        for (CompletableFuture<StartResult> start :
                hosts.stream().map(HostRuntime::start).toList()) {
            PoolStatus first =
                    assertInstanceOf(StartResult.Joined.class, get(start)).status();
            assertTrue(first.master() >= 0 && first.table().epoch() > 0, "a host that has joined knows its pool");
        }
        int master = hosts.get(0).status().master();
        int member = (master + 1) % HOSTS;
        VmId db = new VmId(2, 1);
        int last = (master + 2) % HOSTS;
        assertEquals(
                CommandResult.OK,
                get(submit(
                        member,
                        new PoolCommand.DefineVm(
                                VmSpec.builder(db, "db").memoryMib(64).build().record(pool)))));

        assertEquals(
                CommandResult.OK,
                get(submit(member, PoolCommand.editHost(last, Attributes.NONE.with(Attribute.RACK, "a")))));

        VmGoal running = new VmGoal(db, VmGoal.Kind.RUNNING);
        assertEquals(CommandResult.OK, carryOut(member, new PoolCommand.StartVm(db, last), running, LIMIT));
        assertEquals(Set.of(db), vms.get(last).running());
        assertEquals(
                "rack=a",
                hosts.get(member).status().table().hostAttributes(last).text());
        assertEquals(3, questions.get(), "it runs for the pool when it is ready");

        assertEquals(
                CommandResult.OK,
                carryOut(
                        member,
                        new PoolCommand.MoveVm(db, member),
                        VmGoal.moved(db, member, hosts.get(member).status()),
                        LIMIT));
        assertEquals(Set.of(db), vms.get(member).running());
        assertEquals(Set.of(), vms.get(last).running());

        assertEquals(
                CommandResult.OK,
                carryOut(
                        member,
                        new PoolCommand.ShutdownVm(db),
                        VmGoal.afterStop(
                                db, VmGoal.Kind.STOPPED, hosts.get(member).status()),
                        LIMIT));
        assertEquals(Set.of(), vms.get(member).running());

        vms.forEach(host -> host.isBroken = true);
        CommandResult late = carryOut(member, new PoolCommand.StartVm(db, -1), running, Duration.ofSeconds(6));
        assertEquals(CommandResult.Status.UNKNOWN, late.status());
        assertTrue(late.sentence().contains("VM db does not run yet: "), late::sentence);
        CommandResult stopped = carryOut(
                member,
                new PoolCommand.ShutdownVm(db),
                VmGoal.afterStop(db, VmGoal.Kind.STOPPED, hosts.get(member).status()),
                LIMIT);
        assertEquals(CommandResult.OK, stopped, stopped::sentence);
        assertEquals(
                CommandResult.Status.REFUSED,
                get(submit(member, new PoolCommand.StartVm(new VmId(2, 2), -1))).status());
    }

    @Test
    void shouldSayThatThereIsNoMasterWhenNoneComesInTime() throws Exception {
        CompletableFuture<StartResult> start = hosts.get(0).start();
        CommandResult alone = get(hosts.get(0)
                .requests()
                .submit(new Command.ForPool(new PoolCommand.EnableHa(true)), Duration.ofMillis(300)));
        assertEquals(CommandResult.Status.NOT_MASTER, alone.status());
        assertFalse(start.isDone(), "it still looks for the others");
    }

    private CommandResult carryOut(int host, PoolCommand order, VmGoal goal, Duration limit) throws Exception {
        long known = hosts.get(host).status().table().sequence();
        assertEquals(CommandResult.OK, get(submit(host, order)));
        return get(hosts.get(host).requests().await(goal, known, limit.toNanos()));
    }

    private CompletableFuture<CommandResult> submit(int host, PoolCommand order) {
        return hosts.get(host).requests().submit(new Command.ForPool(order));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    /** One disk for all hosts, which outlives each of them. */
    private record SharedDisk(SwitchedVdi behind) implements StatefileVdi {
        @Override
        public long sizeBytes() {
            return behind.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            behind.read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            behind.write(offset, from);
        }

        @Override
        public void close() {}
    }
}
