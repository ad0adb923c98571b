package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.faults.MixedScheduleGenerator;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.world.PoolComposition;
import dev.liveset.sim.world.XhadProcess;
import dev.liveset.sim.xhad.XhadTimings;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random schedules over pools in which models of XenServer's own daemon and our hosts sit side by side.
 */
@Tag("slow")
class MixedSchedulesTest {
    private static final int SCHEDULES = 60;

    static IntStream hosts() {
        Integer chosen = Integer.getInteger("liveset.sim.hosts");
        return chosen == null ? IntStream.rangeClosed(2, 6) : IntStream.of(chosen);
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepOurHostsAndTheirVmsSafeBesideTheOriginal(int hosts) {
        keepsSafe(provenInterop(hosts), SCHEDULES);
    }

    /** Where a tenth of T2 is longer than the original's haste: ours hurries as much as it does. */
    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepThemSafeWithLongTimeouts(int hosts) {
        Timings timings = Timings.builder()
                .channels(Duration.ofSeconds(3), Duration.ofSeconds(12))
                .watchdog(Duration.ofSeconds(27), Duration.ofSeconds(27))
                .join(Duration.ofSeconds(60), Duration.ofSeconds(60))
                .watchdogGranularity(Duration.ofMillis(50))
                .ioBound(Duration.ofMillis(250))
                .pauseBudget(Duration.ofSeconds(1))
                .drift(0.01)
                .build();
        keepsSafe(SimPools.interop(hosts, timings), SCHEDULES / 3);
    }

    private static void keepsSafe(PoolConfig pool, int schedules) {
        Campaign.play(schedules, new MixedSimulation(pool, roughMixed())::run, "evictions by ours");
    }

    @Test
    void shouldTellTheSameStoryForTheSameSeed() {
        Schedule schedule = new MixedScheduleGenerator(provenInterop(3), roughMixed(), 7).generate();
        PoolComposition makeup =
                XhadProcess.on(0b011, XhadTimings.of(provenInterop(3).timings()));
        RunReport first = new MixedRun(schedule, makeup, true).run();
        RunReport second = new MixedRun(schedule, makeup, true).run();
        assertTrue(first.story().size() > 30, first.story()::toString);
        assertEquals(first.story(), second.story());
    }

    /**
     * Like {@link SimSettings#rough}, but for pools that include hosts running xhad, XenServer's HA daemon. Packets are never
     * corrupted, because xhad's packets have no checksum of their own and xhad relies on UDP to drop corrupted ones.
     * Hypervisor calls never fail, because the simulator does not check how such pools handle those failures.
     */
    private static SimSettings roughMixed() {
        SimSettings rough = SimSettings.rough();
        return rough.toBuilder()
                .packets(rough.packetLoss(), rough.packetRepeat(), 0)
                .callTrouble(0, 0)
                .build();
    }

    /**
     * Returns a pool that may include hosts running XenServer's HA daemon, with timings in whole seconds that pass all
     * of Liveset's timing checks.
     */
    private static PoolConfig provenInterop(int hosts) {
        Timings timings = SimPools.onQuickDisk()
                .channels(Duration.ofSeconds(1), Duration.ofSeconds(4))
                .watchdog(Duration.ofSeconds(9), Duration.ofSeconds(9))
                .join(Duration.ofSeconds(20), Duration.ofSeconds(20))
                .pauseBudget(Duration.ofSeconds(1))
                .drift(0.01)
                .build();
        return SimPools.interop(hosts, timings);
    }
}
