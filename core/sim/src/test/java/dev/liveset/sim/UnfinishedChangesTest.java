package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.Timeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shortened random schedules under the majority policy, in which a host starts during a change that does not finish. */
@Tag("slow")
class UnfinishedChangesTest {
    /** h2 forgets that the statefile is moving, and boots while it can read the hosts' sections but not the header. */
    @Test
    void shouldNotFormWithAGuessedEditionBesideANewerOne() {
        assertSettles(3, 910200039, """
                0 live-moves
                0.042198571 power-on h1
                1.657560613 power-on h2
                1.98466589 power-on h3
                3 enable-ha
                3 tolerate 1
                3 define-vm 1
                3 start-vm 1 h2
                3 define-vm 2
                6.739923162 reset h1
                8 move-statefile 23
                10 autostart h2
                15.012032465 mount-mirror 101 for 10.907239085
                23.202080313 mount-mirror 110 for 16.375762388
                31.7109125 admit-host h3
                33.837232896 crash-in-step h2
                46.504744616 mount-mirror 010 for 19.074425457
                48.977359396 lose-host h1
                69.081258618 restart-in-step h2 for 0.611236617
                69.647339374 move-statefile 15
                78.380851589 reinstall h2
                80.509624701 truncate-disk 16 for 6.991202871
                """);
    }

    /** h2 starts with the edition that admits it, which h1 then drops. So the pool ends without a running host. */
    @Test
    void shouldNotAwaitAHostWhoseAdmissionWasDropped() {
        assertSettles(2, 910100026, """
                0 live-moves
                1.028657181 power-on h1
                1.436035948 power-on h2
                3 enable-ha
                3 tolerate 1
                3 define-vm 1
                3 define-vm 2
                8 stretch-timings 142
                21.18422407 fail-next-agent h1 for 9.338638183
                21.384639783 mount-mirror 10 for 7.707372193
                28.947712144 fail-next-agent h1 for 10.624607321
                31.127074887 admit-host h2
                41.417936831 switch-off h1
                """);
    }

    private static void assertSettles(int hosts, long seed, String timeline) {
        PoolConfig pool = SimPools.fast(hosts).withPolicy(PoolConfig.Policy.MAJORITY);
        Schedule schedule = new Simulation(pool, SimSettings.rough())
                .withOtherHands()
                .withStrangeHosts()
                .withSuccessors()
                .withChanges()
                .withOperations()
                .withGuestFaults()
                .withSickParts()
                .withRemounts()
                .schedule(seed)
                .withActions(Timeline.parse(timeline.lines().toList(), hosts));

        assertNull(new ScheduleRunner(schedule, false).run().violation());
    }
}
