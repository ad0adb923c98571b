package dev.liveset.sim;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Ready-made pool configurations for simulations. Their hosts are named {@code h1}, {@code h2}, and so on. */
@NullMarked
public final class SimPools {
    private SimPools() {}

    /** Returns a pool with fast timings: heartbeats time out after 2 s and watchdogs after 4 s. */
    public static PoolConfig fast(int hosts) {
        Timings timings = onQuickDisk()
                .channels(Duration.ofMillis(250), Duration.ofSeconds(2))
                .watchdog(Duration.ofSeconds(4), Duration.ofSeconds(4))
                .join(Duration.ofSeconds(15), Duration.ofSeconds(15))
                .drift(0.01)
                .build();
        return withTimings(hosts, timings);
    }

    /**
     * Returns a pool with the default timings of XenServer's HA daemon, xhad (see
     * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>).
     */
    public static PoolConfig original(int hosts) {
        Timings timings = Timings.builder()
                .channels(Duration.ofSeconds(4), Duration.ofSeconds(30))
                .watchdog(Duration.ofSeconds(30), Duration.ofSeconds(45))
                .join(Duration.ofSeconds(90), Duration.ofSeconds(90))
                .build();
        return withTimings(hosts, timings);
    }

    /**
     * Returns a pool that may include hosts running xhad, XenServer's HA daemon. Heartbeats are sent every second and
     * time out after 5 s; the watchdog timeouts are 5 s and 7 s.
     */
    public static PoolConfig interop(int hosts) {
        Timings timings = onQuickDisk()
                .channels(Duration.ofSeconds(1), Duration.ofSeconds(5))
                .watchdog(Duration.ofSeconds(5), Duration.ofSeconds(7))
                .join(Duration.ofSeconds(20), Duration.ofSeconds(20))
                .buildBesideXhad();
        return interop(hosts, timings);
    }

    /** Returns a pool that may include hosts running xhad, with the given timings. */
    public static PoolConfig interop(int hosts, Timings timings) {
        return of(hosts, timings, PoolConfig.Mode.INTEROP);
    }

    /** Returns the bounds that simulated disks and watchdogs meet, and a pause budget of half a second. */
    static Timings.Builder onQuickDisk() {
        return Timings.builder()
                .watchdogGranularity(Duration.ofMillis(50))
                .ioBound(Duration.ofMillis(250))
                .pauseBudget(Duration.ofMillis(500));
    }

    /** Returns a pool with the given timings. */
    public static PoolConfig withTimings(int hosts, Timings timings) {
        return of(hosts, timings, PoolConfig.Mode.STRICT);
    }

    private static PoolConfig of(int hosts, Timings timings, PoolConfig.Mode mode) {
        List<HostConfig> configured = new ArrayList<>();
        for (int host = 0; host < hosts; host++) {
            HostId id = new HostId(String.format(Locale.ROOT, "%032x", 0xA0 + host));
            configured.add(new HostConfig(id, "h" + (host + 1), List.of()));
        }
        return new PoolConfig(
                "Simulated", new Generation("5eed0000000000000000000000000001"), configured, timings, mode);
    }
}
