package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.Schedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random schedules over pools of 2 to 8 hosts, more than 2,000 in all by XenServer's rules and a third as many by a majority. {@code -Dliveset.sim.hosts=3 -Dliveset.sim.seed=54
 * -Dliveset.sim.schedules=1} replays one.
 */
class RandomSchedulesTest {
    private static final int SCHEDULES = Integer.getInteger("liveset.sim.schedules", 300);
    private static final long FIRST_SEED = Long.getLong("liveset.sim.seed", 101);

    static IntStream hosts() {
        Integer chosen = Integer.getInteger("liveset.sim.hosts");
        return chosen == null ? IntStream.rangeClosed(2, 8) : IntStream.of(chosen);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepEveryRuleInRandomSchedules(int hosts) {
        keepsEveryRule(SimPools.fast(hosts), SCHEDULES, "");
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("hosts")
    void shouldKeepEveryRuleByAMajority(int hosts) {
        PoolConfig pool = SimPools.fast(hosts).withPolicy(PoolConfig.Policy.MAJORITY);
        keepsEveryRule(pool, Math.max(1, SCHEDULES / 3), " (by a majority)");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void shouldKeepEveryRuleWithAllOptionsTogether(int hosts) {
        keepsEveryRuleWithAllOptions(hosts, Math.max(1, SCHEDULES / 3));
    }

    @Test
    void shouldKeepEveryRuleInASampleOfSchedules() {
        keepsEveryRuleWithAllOptions(3, 20);
    }

    /** These failures depend on delays of a few milliseconds, which a timeline cannot express. */
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "5, 15000475, HA is switched off just as a host switches to a new configuration",
        "5, 15025427, an agent restarts at the end of a round and overtakes a member",
        "3, 15003817, a restore makes a host that has left look armed",
        "5, 15004615, a restore hides that a host without storage has disarmed",
        "4, 15002994, a VM leaves its destination while that agent restarts",
        "5, 14065923, the destination of a move reboots before the source has heard of the arrival",
        "3, 14071617, the destination of a move reboots twice",
        "5, 15041519, a new master cannot read the regions of two hosts",
        "5, 14053199, a VM is shut down as another tool moves it and the master changes",
        "2, 14050880, another tool brings a VM back while its source still looks for it",
        "5, 15048491, a host leaves cleanly while the round for an earlier leave is under way",
        "5, 16002623, a host joins while the others are switched off one by one",
        "5, 16014351, a restore shows a resumed agent a permit that is used up",
        "5, 16018351, a VM whose start was in doubt leaves the pool before its stop",
        "5, 16018675, a VM that came up unseen leaves the pool before its stop",
        "5, 16011183, a host without a watchdog is lost as a storage outage ends",
        "3, 15045229, a move waits for a lost host that had started a copy of the VM at boot",
        "2, 17001172, the destination of a move reboots twice and remembers no table",
        "3, 18006609, an unarmed host that hangs with its VM is removed",
        "4, 18001738, a host starts while the disk is truncated",
        "3, 18009161, the statefile is replaced after the last master has rebooted and restarted its agent",
        "2, 15051504, the global section is damaged and only a new host is left",
        "4, 16004318, a host is admitted before its section is read, and is then lost",
        "4, 16029502, a stopped VM of a removed host is started at another host's boot",
        "5, 16022891, only one of several starting hosts gets a confirmation",
        "2, 22008304, a VM that another tool has brought leaves the pool as its host shuts down",
        "5, 22009567, an unarmed host with a wiped manifest is removed",
        "3, 23003537, a restore takes away the regions of a new host",
        "5, 23010083, a member leaves after accepting a host that has missed the acceptance",
        "2, 24000280, the source of a move restarts its agent and the destination is lost",
        "3, 23014593, a VM leaves the pool from its destination while the call that moved it hangs",
        "5, 24002527, a VM that another tool has just moved is shut down and the master changes",
        "5, 24005499, HA is switched on just as the hosts switch to a new configuration",
        "5, 25003899, a VM is stopped and started while another tool moves it",
        "4, 15043178, a host is disarmed after its agent has inherited a stop",
        "3, 25103357, a host that died with its first table unannounced takes the lock again",
        "5, 25302055, a host joins just after an unarmed incarnation was removed",
        "2, 16027628, a move fails because the VM has left the pool and the destination is lost",
        "2, 25600756, the source of a move reboots and the destination is lost after the arrival",
        "5, 25802439, an agent is replaced at the end of a round while another still waits for the lost host",
        "5, 25801991, late writes replace the manifest of a host in maintenance",
        "4, 25802650, the last master's table is still signed with a key that was dropped",
        "5, 26005607, a VM is stopped and started while two hosts have found it",
        "5, 25909443, a VM leaves the pool from a host that has found it, while the pool is off",
        "3, 26006289, a restore makes an earlier run in the same boot look armed",
        "3, 25501149, a VM is shut down on an unarmed host that hangs, which is then removed",
        "3, 26205541, a VM leaves the pool just before a move that hangs until the agent restarts",
        "5, 26200307, a host is reinstalled just before a restore while the pool is starting",
        "4, 26304026, the destination of a move stops the VM for a reboot before the source has heard of it",
        "4, 26308262, a restore leaves no trace of a migration",
        "4, 26700302, a hypervisor starts a VM at boot while the pool is stopping its VMs",
        "5, 26801019, HA is switched on while the other hosts switch to a new configuration",
        "4, 27302698, a VM leaves the pool just after its move while the pool is being switched off",
        "3, 27401425, a VM moves on from a host that is then lost",
        "4, 27520138, a member repairs its table while a new master waits for its manifest",
        "3, 27501373, late writes undo an edition that replaced a host",
        "3, 27527237, a VM leaves the pool from a host that is then lost unarmed",
        "3, 27538077, a restore undoes the end of the only host's maintenance",
        "2, 27581420, the last master returns after another has continued from a snapshot",
        "4, 27603918, a VM is moved by hand to a third host during a move",
        "4, 28004202, a reinstalled master's table is rolled back by a restore",
        "5, 28051983, a host is reinstalled twice while its writes land late",
        "2, 29008472, the only host is reinstalled after its lost disk has come back",
        "5, 29205311, two hosts keep giving up just before they are admitted",
        "2, 29316336, a write that the storage held back replaces the only table",
        "3, 29316597, a manifest is erased after a VM has arrived",
        "4, 29400946, the destination of a move starts a new incarnation while HA is off",
        "2, 29503112, both agents restart after a live migration and the destination dies",
        "4, 29601714, a host with a VM starts again while its removal waits",
        "4, 28055570, a member follows the rolled-back table of the lock holder",
        "2, 28079848, one failed write replaces another that recorded a migration",
        "2, 29712832, a VM leaves a destination that has not taken up its new permit",
        "2, 29726848, a reinstalled clone finds an armed manifest after a restore",
        "4, 29733478, a VM is migrated away while its start has not returned",
        "2, 29748264, a late write adds a host to a statefile that was restored to blank",
        "4, 29772946, a VM moves by hand at pool off and its source is lost",
        "2, 29802192, a failed agent releases its files after the next one has started",
        "3, 29814205, a rebooted host claims a VM that it had listed as foreign",
        "2, 29819108, the global section is damaged and the only host's section is torn",
        "3, 29845753, a starting host asks for two confirmations in turn",
        "2, 29847680, the master dies before it stores the end of a maintenance",
        "3, 30166037, a clone inherits an outdated mark and finds a restored statefile"
    })
    void shouldSurviveAScheduleThatOnceFailed(int hosts, long seed, String unusedTitle) {
        assertNull(withAllOptions(hosts).run(seed).violation());
    }

    static Simulation withAllOptions(int hosts) {
        return new Simulation(SimPools.fast(hosts), SimSettings.rough())
                .withOtherHands()
                .withStrangeHosts()
                .withSuccessors()
                .withChanges()
                .withOperations();
    }

    private static void keepsEveryRuleWithAllOptions(int hosts, int schedules) {
        // Some of these schedules have no faults, and some pools begin with one host.
        keepsEveryRule(withAllOptions(hosts), hosts, schedules, schedules / 3, " (with all options)");
    }

    private static void keepsEveryRule(PoolConfig pool, int schedules, String policy) {
        keepsEveryRule(
                new Simulation(pool, SimSettings.rough()), pool.hostCount(), schedules, schedules * 3 / 4, policy);
    }

    private static void keepsEveryRule(
            Simulation simulation, int hosts, int schedules, int leastEvicting, String variant) {
        List<Long> failing = Collections.synchronizedList(new ArrayList<>());
        long evicting = LongStream.range(FIRST_SEED, FIRST_SEED + schedules)
                .parallel()
                .filter(seed -> {
                    RunReport report = simulation.run(seed);
                    if (report.violation() != null) {
                        failing.add(seed);
                    }
                    return report.coverage().count("evictions") > 0;
                })
                .count();
        if (!failing.isEmpty()) {
            long seed = Collections.min(failing);
            fail(String.join("\n", simulation.explain(seed)) + "\n\nReplay: mvn -Pfull -pl core/sim -am test "
                    + "-Dsurefire.failIfNoSpecifiedTests=false -Dtest=RandomSchedulesTest -Dliveset.sim.hosts=" + hosts
                    + " -Dliveset.sim.seed=" + seed + " -Dliveset.sim.schedules=1" + variant);
        }
        assertTrue(evicting >= leastEvicting, evicting + " of " + schedules + " schedules cost a host its membership");
    }

    @Test
    void shouldTellTheSameStoryForTheSameSeed() {
        Schedule schedule = Schedule.random(SimPools.fast(3), SimSettings.rough(), 7);
        RunReport first = new ScheduleRunner(schedule, true).run();
        RunReport second = new ScheduleRunner(schedule, true).run();
        assertTrue(first.story().size() > 50, first.story()::toString);
        assertTrue(first.story().equals(second.story()) && first.steps() == second.steps());
    }
}
