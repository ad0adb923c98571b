package dev.liveset.runtime.host;

import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.replay.HostRecorder;
import dev.liveset.runtime.IdleWatchdog;
import dev.liveset.runtime.calls.BlockingHypervisor;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.disk.RegionLanes;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.StateFiles;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One host of a {@link VirtualPool}, with the machine that it runs on. It counts the CPU time and bytes that it uses. */
final class MeasuredHost implements Machine {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long PACKET_NANOS = 100_000;
    /** Each read or write takes this long, plus a nanosecond per byte, which is about 10 Gbit/s. */
    private static final long IO_NANOS = 500_000;

    final HostRuntime host;
    final VirtualPool.Disk disk;
    final Set<VmId> running = new HashSet<>();
    long agentNanos;
    /** The CPU time of the statefile thread and of those that write the state directory. */
    long otherNanos;

    long fileBytes;
    /** The longest step, including its effects. */
    long longestStepNanos;

    long longestBeatGapNanos;
    long lastStartNanos;

    private final VirtualPool pool;
    private final int self;
    private final ResumeNotes resumeNotes = new ResumeNotes();
    private final Network network = new Network();
    private StatefileWork statefile;
    private HostRecorder.Subject subject;
    private HostRecorder recorder;
    private boolean isOff;
    private boolean isAgentDue;
    private boolean isDiskBusy;
    /** The virtual time up to which the agent's thread has worked. */
    private long agentClockNanos;

    private boolean isOnAgentThread;
    private long stepBeganCpuNanos;
    private long lastBeatNanos;

    MeasuredHost(VirtualPool pool, int self, long memoryMib) {
        this.pool = pool;
        this.self = self;
        disk = pool.new Disk();
        HostSpec spec = new HostBuilder()
                .pool(pool.config, pool.config.host(self).id())
                .keys(pool.keys)
                .statefile(disk)
                .heartbeat(network)
                .watchdog(new IdleWatchdog())
                .hypervisor(new InstantHypervisor(), memoryMib)
                .asksForMaster(self == 0)
                .maxVms(pool.maxVms)
                .stateDirectory(Path.of("unused"))
                .clock(this::nanoTime)
                .spec();
        host = new HostRuntime(spec, this, self);
    }

    void start() {
        var unused = host.start(false);
        tick();
    }

    /** Starts a recording file. Its first step saves the agent's whole state, as one step does every five minutes. */
    void record(Path directory) {
        if (recorder != null) {
            recorder.close();
        }
        recorder = new HostRecorder(directory, subject, false, this::wallClockMillis, System.out::println);
    }

    void powerOff() {
        isOff = true;
        running.clear();
        if (recorder != null) {
            recorder.close();
        }
    }

    private void tick() {
        if (!isOff) {
            wake();
            pool.at(pool.nowNanos() + pool.config.paceNanos(Timings::tickNanos) + PACKET_NANOS, this::tick);
        }
    }

    private void wake() {
        if (!isAgentDue) {
            isAgentDue = true;
            pool.at(agentClockNanos, this::runAgent);
        }
    }

    private void runAgent() {
        if (pool.nowNanos() < agentClockNanos) {
            pool.at(agentClockNanos, this::runAgent);
            return;
        }
        isAgentDue = false;
        if (isOff) {
            return;
        }
        agentClockNanos = pool.nowNanos();
        isOnAgentThread = true;
        stepBeganCpuNanos = THREADS.getCurrentThreadCpuTime();
        if (!host.invoke(Duration.ZERO)) {
            throw new IllegalStateException("host " + self + " has ended");
        }
        endStep();
        isOnAgentThread = false;
        if (!isDiskBusy) {
            pool.at(agentClockNanos, this::runStatefile);
        }
    }

    private void endStep() {
        long cpuNanos = THREADS.getCurrentThreadCpuTime();
        long usedNanos = cpuNanos - stepBeganCpuNanos;
        stepBeganCpuNanos = cpuNanos;
        agentNanos += usedNanos;
        agentClockNanos += usedNanos;
        longestStepNanos = Math.max(longestStepNanos, usedNanos);
    }

    private void runStatefile() {
        if (isOff || isDiskBusy || !statefile.begin(false)) {
            return;
        }
        isDiskBusy = true;
        long ioBefore = ioNanos();
        long cpuNanos = measure(statefile::carryOut);
        pool.at(pool.nowNanos() + cpuNanos + ioNanos() - ioBefore, () -> {
            isDiskBusy = false;
            statefile.end();
            runStatefile();
        });
    }

    private long ioNanos() {
        return disk.calls * IO_NANOS + disk.bytesRead + disk.bytesWritten;
    }

    private long measure(Runnable work) {
        long began = THREADS.getCurrentThreadCpuTime();
        work.run();
        long usedNanos = THREADS.getCurrentThreadCpuTime() - began;
        otherNanos += usedNanos;
        return usedNanos;
    }

    @Override
    public long nanoTime() {
        return isOnAgentThread ? agentClockNanos : pool.nowNanos();
    }

    @Override
    public long wallClockMillis() {
        return 1_000 + nanoTime() / 1_000_000;
    }

    @Override
    public UUID bootId() {
        return new UUID(1, self);
    }

    @Override
    public int number() {
        return self + 1;
    }

    @Override
    public StateFiles stateFiles() {
        return new CountedFiles();
    }

    @Override
    public ResumeNotes resumeNotes() {
        return resumeNotes;
    }

    @Override
    public BoundedLog log(String poolName, String hostName) {
        return BoundedLog.unread((text, trouble) -> {
            if (trouble != null) {
                throw new IllegalStateException(text, trouble);
            }
        });
    }

    @Override
    public ExecutorService threads(String name, int most, int waiting) {
        return new Worker();
    }

    @Override
    public Consumer<RegionLanes.Access> lanes(String name) {
        return access -> pool.at(nanoTime(), () -> {
            long ioBefore = ioNanos();
            long cpuNanos = measure(access::carryOut);
            pool.at(pool.nowNanos() + cpuNanos + ioNanos() - ioBefore, access::end);
        });
    }

    @Override
    public void start(String name, StatefileWork work) {
        statefile = work;
    }

    @Override
    public HypervisorPort hypervisor(Hypervisor hypervisor) {
        return new BlockingHypervisor(hypervisor);
    }

    @Override
    public AgentSteps agent(AgentConfig config, RecoverySettings settings, ReplacedModules modules) {
        HostAgent agent = new HostAgent(config, new TableRecovery(settings, modules.planner));
        subject = new HostRecorder.Subject(
                agent, config, settings, true, modules.planner.getClass().getName(), "");
        return (nowNanos, event) -> {
            endStep();
            return recorder == null ? agent.step(nowNanos, event) : recorder.step(nowNanos, event);
        };
    }

    @Override
    public boolean reaches(Effect effect) {
        resumeNotes.note(effect);
        if (effect instanceof Effect.SendHeartbeat) {
            long sentNanos = agentClockNanos + THREADS.getCurrentThreadCpuTime() - stepBeganCpuNanos;
            longestBeatGapNanos = Math.max(longestBeatGapNanos, sentNanos - lastBeatNanos);
            lastBeatNanos = sentNanos;
        }
        return true;
    }

    @Override
    public boolean takes(Effect effect) {
        return false;
    }

    @Override
    public void finish(List<CountDownLatch> latches, long limitNanos, Runnable last) {
        last.run();
    }

    /** Runs one task after the other. A task that writes a file keeps the thread busy for as long as a disk would. */
    private final class Worker extends AbstractExecutorService {
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        private boolean isBusy;

        @Override
        public void execute(Runnable task) {
            waiting.add(task);
            if (!isBusy) {
                isBusy = true;
                pool.at(nanoTime(), this::runNext);
            }
        }

        private void runNext() {
            isBusy = !isOff && !waiting.isEmpty();
            if (isBusy) {
                long bytesBefore = fileBytes;
                long cpuNanos = measure(waiting.remove());
                long bytes = fileBytes - bytesBefore;
                pool.at(pool.nowNanos() + cpuNanos + (bytes == 0 ? 0 : IO_NANOS + bytes), this::runNext);
            }
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }

    private final class Network implements HeartbeatChannel {
        private record Datagram(int from, ByteBuffer bytes) {}

        private final ArrayDeque<Datagram> inbox = new ArrayDeque<>();

        @Override
        public void send(int to, ByteBuffer datagram) {
            ByteBuffer copy = ByteBuffer.allocate(datagram.remaining())
                    .put(datagram.duplicate())
                    .flip();
            MeasuredHost receiver = pool.hosts.get(to);
            pool.at(nanoTime() + PACKET_NANOS, () -> {
                if (!receiver.isOff) {
                    receiver.network.inbox.add(new Datagram(self, copy));
                    receiver.wake();
                }
            });
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            int count = inbox.size();
            for (Datagram next = inbox.poll(); next != null; next = inbox.poll()) {
                handler.onDatagram(next.from(), next.bytes());
            }
            return count;
        }

        @Override
        public void wakeup() {
            wake();
        }

        @Override
        public boolean linkUp() {
            return true;
        }

        @Override
        public void close() {}
    }

    private final class InstantHypervisor implements Hypervisor {
        @Override
        public void start(VmRecord vm, Permit permit) {
            running.add(vm.vm());
            lastStartNanos = pool.nowNanos();
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }

        @Override
        public Set<VmId> running() {
            return Set.copyOf(running);
        }
    }

    private final class CountedFiles implements StateFiles {
        @Override
        public byte[] read(String name) {
            return null;
        }

        @Override
        public void replace(String name, byte[] content) {
            fileBytes += content.length;
        }

        @Override
        public boolean keepsNotes() {
            return true;
        }

        @Override
        public String path(String name) {
            return name;
        }

        @Override
        public void close() {}
    }
}
