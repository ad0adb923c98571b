package org.example.cloud;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.fencing.Watchdog;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.member.Member;
import dev.liveset.runtime.UdpHeartbeatChannel;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.example.cloud.agent.LocalVms;
import org.example.cloud.agent.StackAgent;

/** A host in the test's process, with real sockets and files. Its VMs are entries in a set, which a reset empties. */
final class TestMachine implements LocalVms {
    final UUID id = UUID.randomUUID();
    final String name;
    final InetSocketAddress address;
    final Set<UUID> vms = ConcurrentHashMap.newKeySet();
    StackAgent agent;
    /** Stands for the daemon. */
    Member member;

    private final Path directory;
    private volatile CompletableFuture<Void> frozen = CompletableFuture.completedFuture(null);
    private volatile boolean armed;

    TestMachine(String name, Path directory) throws IOException {
        this.name = name;
        this.directory = directory;
        try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            address = new InetSocketAddress(probe.getLocalAddress(), probe.getLocalPort());
        }
    }

    void boot(byte[] key) {
        member = builder(directory)
                .createIfMissing("Cluster1", TimingPresets.from(Duration.ofSeconds(3)), 1)
                .keys(PoolKeys.of(key))
                .livesetOnly(() -> !vms.isEmpty())
                .start();
        restartAgent();
    }

    /** Returns the settings for the next boot, in the pool whose statefile is in this directory. */
    Member.Builder builder(Path pool) {
        UUID boot = UUID.randomUUID();
        armed = false;
        return Member.builder()
                .statefile(pool.resolve("statefile").toString())
                .self(id, name, address)
                .directory(pool.resolve(name))
                .watchdog(TestWatchdog::new)
                .controlSocket()
                .heartbeat(FreezingChannel::new)
                .customize(host -> host.bootId(boot));
    }

    void restartAgent() {
        if (agent != null) {
            agent.close();
        }
        agent = new StackAgent(directory.resolve(name), this);
    }

    /** The member's thread stands still from now on, and the VMs are gone. */
    void losePower() {
        frozen = new CompletableFuture<>();
        vms.clear();
    }

    /** Lets the old member's thread find that its deadline has passed, and waits for its end. */
    void regainPower() {
        frozen.complete(null);
        member.ended().join();
    }

    @Override
    public Set<UUID> running() {
        return Set.copyOf(vms);
    }

    @Override
    public void start(UUID vm) throws IOException {
        if (!frozen.isDone()) {
            throw new IOException(name + " has no power");
        }
        vms.add(vm);
    }

    private final class TestWatchdog implements Watchdog {
        @Override
        public long arm(long timeoutNanos) {
            armed = true;
            return timeoutNanos;
        }

        @Override
        public boolean takeUp() {
            return armed;
        }

        @Override
        public void feed(long deadlineNanos) {}

        @Override
        public long granularityNanos() {
            return 0;
        }

        @Override
        public void disarm() {
            armed = false;
        }

        @Override
        public void reset(String reason) {
            vms.clear();
        }

        @Override
        public boolean guaranteesAllVms() {
            return true;
        }

        @Override
        public void close() {}
    }

    private final class FreezingChannel implements HeartbeatChannel {
        private final HeartbeatChannel udp;

        FreezingChannel(PoolConfig pool) {
            udp = UdpHeartbeatChannel.open(pool, pool.indexOf(HostId.of(id)));
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            frozen.join();
            return udp.poll(handler, timeoutNanos);
        }

        @Override
        public void send(int host, ByteBuffer datagram) {
            udp.send(host, datagram);
        }

        @Override
        public Consumer<ByteBuffer> returnPath() {
            return udp.returnPath();
        }

        @Override
        public void wakeup() {
            udp.wakeup();
        }

        @Override
        public boolean linkUp() {
            return udp.linkUp();
        }

        @Override
        public void close() {
            udp.close();
        }
    }
}
