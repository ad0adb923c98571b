package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.SweepRun.Cost;
import dev.liveset.sim.SweepRun.Reset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays a sample of the sweep, or the cases that {@code -Dliveset.sweep} selects. */
class SweepTest {
    private static final SweepCase CARD = SweepCase.parse("3/xenserver/balanced/card-loss:h1/90/1");
    private static final List<Reset> SICK = List.of(new Reset(0, "fence", 20));

    @Test
    @Tag("slow")
    void noDegreeCostsMoreThanTheTotalFailure() {
        String chosen = System.getProperty("liveset.sweep");
        String seed = Long.toString(Campaign.FIRST_SEED);
        Sweep sweep = chosen == null ? Sweep.run("*", seed, 40) : Sweep.run(chosen, seed, Integer.MAX_VALUE);

        assertTrue(sweep.hasPassed(), sweep::toString);
    }

    @Test
    @Tag("slow")
    void everyExcuseIsNeededAndStandsInTheManual() throws IOException {
        String faults = Files.readString(Path.of("../docs/FAULTS.md")).replaceAll("\\s+", " ");
        for (Sweep.Excuse excuse : Sweep.EXCUSES) {
            assertTrue(faults.contains(excuse.words()), excuse::words);
            assertEquals(1, Sweep.run(excuse.example(), "1", 1).excused(), "nothing needs: " + excuse.words());
        }
    }

    @Test
    void excusesOnlyTheRefusedCommandsOfAVerySlowMaster() {
        SweepCase slow = SweepCase.parse("3/xenserver/patient/random-latency:h1/20/1");

        assertTrue(Sweep.isExcused(slow, "commands did not work: 620 s"));
        assertFalse(Sweep.isExcused(slow, "a healthy host was reset: 1 VM restarts"));
        assertFalse(Sweep.isExcused(slow.withDegree(12), "commands did not work: 620 s"));
        assertFalse(Sweep.isExcused(slow.withDegree(SweepFamily.TOTAL), "commands did not work: 620 s"));
    }

    @Test
    void measuresWhatADeadLinkCosts() {
        Cost cost = SweepRun.play(SweepCase.parse("2/xenserver/balanced/card-loss:h2/total/1"), log -> {});

        assertEquals(List.of(1), cost.resets().stream().map(Reset::host).toList());
        assertEquals(1, cost.restarts());
        assertTrue(cost.downSeconds() > 0 && cost.downSeconds() < 30, cost::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Few round trips of a command are complete.
                "2/xenserver/responsive/link-loss:h2/87/2",
                // The fault ends between two I/Os of one read.
                "2/xenserver/responsive/pool-random-latency/30/1",
                // The fault ends between two agents of a host.
                "5/xenserver/responsive/copy-in-move:h1/7.8/2"
            })
    @Tag("slow")
    void passesACaseThatOnceFailed(String name) {
        Sweep sweep = Sweep.run(name, "1", 1);

        assertTrue(sweep.hasPassed(), sweep::toString);
    }

    @Test
    void reportsEachKindOfHarm() {
        assertEquals("", Sweep.harm(CARD, new Cost("", SICK, 1, 10, 40, 0b001)));
        assertCause("a healthy host was reset", new Cost("", List.of(new Reset(1, "fence", 20)), 1, 10, 40, 0));
        assertCause("a healthy host left", new Cost("", SICK, 1, 10, 40, 0b010));
        assertCause("VMs were restarted too often", new Cost("", SICK, 2, 10, 40, 0));
        assertCause("a VM stayed down", new Cost("", SICK, 1, 200, 40, 0));
        assertCause("commands did not work", new Cost("", SICK, 1, 10, 200, 0));
        assertCause("the move did not end", new Cost("", SICK, 1, 10, 40, 0, true));
    }

    private static void assertCause(String cause, Cost cost) {
        String harm = Sweep.harm(CARD, cost);
        assertTrue(harm.startsWith(cause), harm);
    }

    @Test
    void comparesADegreeWithTheTotalFailure() {
        Cost total = new Cost("", SICK, 1, 10, 40, 0);

        assertEquals("", Sweep.excess(CARD, new Cost("", SICK, 1, 26, 96, 0), total));
        assertTrue(Sweep.excess(CARD, new Cost("", SICK, 1, 27, 40, 0), total).startsWith("a VM was down"));
        assertTrue(Sweep.excess(CARD, new Cost("", SICK, 1, 10, 97, 0), total).startsWith("commands failed"));
        assertTrue(
                Sweep.excess(CARD, total, new Cost("", List.of(), 0, 0, 40, 0)).startsWith("more VM restarts"));
    }
}
