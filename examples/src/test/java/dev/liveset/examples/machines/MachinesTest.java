package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.machines.Timeline.Entry;
import dev.liveset.examples.machines.WriteRecord.Overlap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** A pool that the scenarios of a class share: a machine that was reset boots and rejoins by itself. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MachinesTest {
    private static final double RESET_SECONDS = 20;
    /** The VMs' disk has room for 64 starts of a VM on a host. */
    private static final int SCENARIOS_OF_A_POOL = 50;

    /** A VM writes ten times a second. */
    private static final int WRITES_BEFORE_NOTICED = 5;

    /** Skips a scenario that failed while the real machine stalled. */
    @RegisterExtension
    final TestExecutionExceptionHandler outerMachine = (context, failure) -> judge(failure);

    private final int hosts;
    private final String timings;
    private final int slowerSeconds;
    private MachinePool pool;
    private int poolsStarted;
    private int scenarios;
    private boolean whole;
    private double begun;
    /** The writes that VMs made after a freeze, before their hosts noticed it. */
    private final Set<Overlap> lateWrites = new HashSet<>();

    /** @param slowerSeconds how much later than with the short timings a VM may run elsewhere */
    MachinesTest(int hosts, String timings, int slowerSeconds) {
        this.hosts = hosts;
        this.timings = timings;
        this.slowerSeconds = slowerSeconds;
    }

    private void judge(Throwable failure) throws Throwable {
        if (pool != null && pool.timeline().stoodStillSince(begun)) {
            throw new TestAbortedException("the outer machine stood still meanwhile", failure);
        }
        throw failure;
    }

    /** After a scenario that failed, the next one gets a new pool. */
    @BeforeEach
    void haveWholePool() throws Exception {
        if (!whole || scenarios % SCENARIOS_OF_A_POOL == 0) {
            close();
            poolsStarted++;
            lateWrites.clear();
            pool = MachinePool.of(image(), getClass().getSimpleName() + "-" + poolsStarted, hosts, timings);
            pool.start();
            startVms();
            settle();
        }
        begun = pool.timeline().now();
        scenarios++;
        whole = false;
    }

    @AfterAll
    void close() {
        if (pool != null) {
            pool.close();
        }
    }

    HostImage image() throws Exception {
        return MachineImage.make();
    }

    /** Starts the VMs of a new pool. */
    void startVms() {
        pool.machines().forEach(pool::startVmOf);
    }

    /** The VM that runs on this host between two scenarios. */
    String vmOn(Machine host) {
        return pool.vmOf(host);
    }

    /** Waits until the pool is ready for the next scenario. */
    void settle() {
        pool.settle();
    }

    MachinePool pool() {
        return pool;
    }

    /** Checks that all hosts are back, all VMs are running, and no VM ever ran twice. */
    void allIsWellAgain() {
        settle();
        assertEquals(lateWrites, Set.copyOf(pool.record().overlaps()), "VMs that ran on two hosts at once");
        whole = true;
    }

    /** A host that is not the master. */
    Machine ordinaryHost() {
        Machine master = pool.master();
        return pool.machines().stream()
                .filter(machine -> machine != master)
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    /** A VM resumes together with its frozen machine, and runs until the host notices the clock jump. */
    private void excuseLateWrites(Machine frozen) {
        for (Overlap late : pool.record().overlaps()) {
            if (lateWrites.add(late)) {
                boolean few = late.writes() <= WRITES_BEFORE_NOTICED;
                assertTrue(few && frozen.name().equals("h" + late.host()), late::toString);
            }
        }
    }

    /** Injects a fault. Only the victim may be reset, only its VM may restart, and the victim must rejoin. */
    void survive(Fault fault, Machine victim) {
        survive(fault, victim, 0);
    }

    /** @param startSeconds how much later than usual the VM may run */
    void survive(Fault fault, Machine victim, int startSeconds) {
        Timeline timeline = pool.timeline();
        String vm = vmOn(victim);
        double struck = timeline.note("test", fault + " on " + victim.name());
        fault.strike(victim);
        Entry restarted =
                pool.awaitElsewhere(vm, victim, struck, fault.restartSeconds() + slowerSeconds + startSeconds);
        if (fault.resets()) {
            double reset = timeline.await(
                            victim.name() + " is reset",
                            struck,
                            RESET_SECONDS + slowerSeconds,
                            entry -> entry.is(victim.name(), "EVENT RESET"))
                    .seconds();
            assertTrue(reset < restarted.seconds(), () -> "the VM ran elsewhere before\n" + timeline.transcript());
        }
        Set<String> started = pool.vmsStartedSince(struck);
        fault.clear(victim);
        if (fault == Fault.MACHINE_FROZEN) {
            pool.awaitAllOnline();
            excuseLateWrites(victim);
        }
        allIsWellAgain();

        Set<String> reset = pool.resetSince(struck);
        assertEquals(fault == Fault.POWER_CUT ? Set.of() : Set.of(victim.name()), reset, timeline::transcript);
        assertEquals(Set.of(vm), started, timeline::transcript);
        Entry why = pool.awaitVerdict(victim, fault.why(), struck);
        MeasuredTimes.note(String.format(
                Locale.ROOT,
                "%s of %s, %s; VM elsewhere after %.1f s; reset: %s; why: %s",
                fault,
                hosts,
                victim.name(),
                restarted.seconds() - struck,
                reset,
                why.what()));
    }
}
