package dev.liveset.agent;

import dev.liveset.agent.checks.Invariants;
import dev.liveset.codec.PacketStatus;
import dev.liveset.codec.PoolCodec;
import dev.liveset.fencing.Evidence;
import dev.liveset.heartbeat.HeartbeatMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures one step of the master's agent in an idle pool, in virtual time. The cases are a peer's heartbeat, a tick, a
 * statefile read with the following write, and a mix of them all. Every section has changed in each read. The baseline
 * is decoding a heartbeat, which precedes its step.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 10, time = 1)
@Fork(value = 1, jvmArgsAppend = "-XX:+UseSerialGC")
public class AgentStepBenchmark {
    @Param({"3", "64"})
    public int hosts;

    private SteadyPool pool;
    private PoolCodec codec;
    private final HeartbeatMessage decoded = new HeartbeatMessage();
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(PoolCodec.PACKET_BYTES);
    private final List<Effect> busyStep =
            List.of(new Effect.SendHeartbeat(), new Effect.WriteSection(), new Effect.FeedWatchdog());
    private Invariants invariants;
    private int peer;
    /** When the next tick is due, and the next heartbeat of a peer. */
    private long tickNanos;

    private long packetNanos;

    /** Starts the pool and lets it settle. */
    @Setup
    public void prepare() {
        pool = new SteadyPool(hosts);
        invariants = new Invariants(new AgentConfig(pool.pool, 0, 1, true), true);
        tickNanos = pool.nowNanos;
        packetNanos = pool.nowNanos;
        codec = new PoolCodec(pool.pool, 0);
        HeartbeatMessage sent = new HeartbeatMessage();
        sent.hostIndex = 1;
        sent.trailer = true;
        sent.incarnation = 1;
        sent.longSequence = 1;
        try (PoolCodec sender = new PoolCodec(pool.pool, 1)) {
            sender.encodeHeartbeat(sent, datagram);
        }
    }

    /** The baseline. */
    @Benchmark
    public PacketStatus decodeOnly() {
        return codec.decodeHeartbeat(datagram, 1, decoded);
    }

    /** The most that the invariants add to a step that neither writes a manifest nor starts a VM. */
    @Benchmark
    public Evidence invariants() {
        invariants.onStep(tickNanos, Event.Tick.INSTANCE, busyStep);
        return invariants.broken();
    }

    @Benchmark
    public List<Effect> packet() {
        return pool.packet(nextPeer());
    }

    @Benchmark
    public List<Effect> tick() {
        return pool.tick();
    }

    /** Measures two steps: the read and the write. */
    @Benchmark
    public List<Effect> statefileRound() {
        return pool.round();
    }

    /**
     * Measures one event of an idle pool as time advances: ticks, heartbeats, reads and writes in their usual ratio.
     */
    @Benchmark
    public List<Effect> mixed() {
        List<Effect> effects = pool.answer();
        if (effects != null) {
            return effects;
        }
        if (tickNanos <= packetNanos) {
            pool.nowNanos = tickNanos;
            tickNanos += pool.pool.timings().tickNanos();
            return pool.tick();
        }
        pool.nowNanos = packetNanos;
        packetNanos += pool.pool.timings().heartbeatIntervalNanos() / (hosts - 1);
        return pool.packet(nextPeer());
    }

    private int nextPeer() {
        peer = peer % (hosts - 1) + 1;
        return peer;
    }
}
