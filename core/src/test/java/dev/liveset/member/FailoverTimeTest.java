package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.TimingPresets;
import dev.liveset.internal.Edition;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverTimeTest {
    private static PoolConfig config(String preset, PoolConfig.Policy policy) {
        List<HostConfig> hosts = Stream.of(1, 2, 3)
                .map(n -> new HostConfig(
                        HostId.of(new UUID(1, n)), "h" + n, List.of(new InetSocketAddress("127.0.0." + n, 694))))
                .toList();
        return new PoolConfig(
                        "p",
                        Generation.parse(new UUID(1, 0).toString()),
                        hosts,
                        TimingPresets.named(preset),
                        PoolConfig.Mode.STRICT)
                .withPolicy(policy);
    }

    @ParameterizedTest
    @CsvSource({"fast, XENSERVER", "responsive, XENSERVER", "balanced, MAJORITY"})
    @Tag("slow")
    void shouldRestartTheMastersVmWithinTheStatedTimeOnASlowDisk(String preset, PoolConfig.Policy policy) {
        PoolConfig config = config(preset, policy);
        SimSettings slow = SimSettings.builder()
                .disk(Duration.ofNanos(config.timings().ioBoundNanos()), 0)
                .build();
        try (TestPool pool = TestPool.of(config, slow)) {
            pool.eachHost((host, member) -> member.vms(host.hypervisor(), 8192)).start();
            TestHost master = pool.host(pool.member("h1").master().orElseThrow());
            UUID vm = pool.startVm("db", master.name());
            pool.play("power-off " + master.name())
                    .run(FailoverTime.of(config).limit().orElseThrow());
            assertNotSame(master, pool.hostOf(vm).orElseThrow());
        }
    }

    @Test
    void shouldSayThatALeaseComesOnTopUnlessAllLocksAreCounted() {
        FailoverTime time = FailoverTime.of(config("balanced", PoolConfig.Policy.XENSERVER));
        String complete = time.withNoOtherLocks().withSerialDisk().sentence();
        assertEquals(complete + " Any wait for disk locks, such as an NFS lease, comes on top.", time.sentence());
        assertEquals(
                time.withNoOtherLocks().withCeph().sentence()
                        + " Any longer wait for disk locks, such as an NFS lease, comes on top.",
                time.withCeph().sentence());
    }

    @Test
    @Tag("slow")
    void shouldStateTheLongerTimeForASerialDiskAndDuringAMove(@TempDir Path directory) throws IOException {
        PoolConfig pool = SimPools.withTimings(13, TimingPresets.balanced());
        FailoverTime usual = FailoverTime.of(pool);
        Optional<Duration> longer = usual.limit().map(time -> time.plusSeconds(12));
        Edition moving = new Edition(1, 0, 0, null, false, StatefilePlace.GIVEN, new StatefilePlace("new", 100));

        assertEquals(longer, FailoverTime.of(pool.withEdition(moving)).limit());
        try (StatefileVdi file = FileStatefileVdi.open(Files.write(directory.resolve("disk"), new byte[8192]));
                TestPool serial = TestPool.of(1).serialDisks().start()) {
            assertEquals(usual.limit(), usual.withStatefile(file).limit());
            assertEquals(
                    longer, usual.withStatefile(serial.host("h1").openDisk("")).limit());
        }
    }

    private static Optional<String> preset(PoolConfig.Policy policy, int ioMillis, int samples) {
        MeasuredTimes times = MeasuredTimes.parse(
                "times",
                List.of("statefile-latency " + ioMillis + " " + samples, "pause 5 1000", "heartbeat-lateness 5 1000"));
        return FailoverTime.of(config("balanced", policy)).fastestPreset(times, any -> true);
    }

    @Test
    void shouldNotRecommendAFasterPresetThatWouldBeTight() {
        MeasuredTimes times = MeasuredTimes.parse(
                "times", List.of("statefile-latency 5 1000", "pause 2500 1000", "heartbeat-lateness 5 1000"));

        for (String current : List.of("responsive", "balanced")) {
            FailoverTime time = FailoverTime.of(config(current, PoolConfig.Policy.XENSERVER));
            assertEquals(Optional.of(current), time.fastestPreset(times, any -> true));
        }
    }

    @Test
    void shouldRecommendOnlyWhatEnoughMeasurementsAllow() {
        assertEquals(Optional.of("fast"), preset(PoolConfig.Policy.XENSERVER, 5, 1000));
        assertEquals(Optional.of("responsive"), preset(PoolConfig.Policy.XENSERVER, 60, 1000));
        assertEquals(Optional.of("balanced"), preset(PoolConfig.Policy.MAJORITY, 5, 1000));
        assertEquals(Optional.of("patient"), preset(PoolConfig.Policy.XENSERVER, 200, 1000));
        assertEquals(Optional.empty(), preset(PoolConfig.Policy.XENSERVER, 900, 1000));
        assertEquals(Optional.empty(), preset(PoolConfig.Policy.XENSERVER, 5, 10));
    }
}
