package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Timings;
import dev.liveset.recovery.table.PoolNews;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an embedder with its own scheduler is told of a host that is out: only a fenced one is reported as dead. */
class FenceProofTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long WATCHDOG = Timings.builder().build().watchdogTimeoutNanos();
    private static final int OUT = 2;

    private final AgentPool pool = new AgentPool(3);

    @BeforeEach
    void start() {
        for (int host = 0; host < 3; host++) {
            pool.restartLivesetOnly(host, 1, true);
        }
        pool.run(20 * SECOND);
    }

    private void give(Command command) {
        pool.step(OUT, new Event.CommandGiven(1, command));
    }

    private long count(Class<? extends PoolNews> kind) {
        return pool.told(0, Effect.Notify.class).stream()
                .filter(told -> told.event() instanceof PoolEvent.Warning warning && kind.isInstance(warning.news()))
                .count();
    }

    private void assertToldAsFenced(boolean fenced) {
        pool.run(4 * WATCHDOG);
        assertEquals(fenced ? 1 : 0, pool.news(0, PoolEvent.HostRemoved.class).size());
        assertEquals(fenced ? 0 : 1, count(PoolNews.HostLeft.class));
    }

    private void assertFoundDeadByANewAgent(boolean dead) {
        pool.restartLivesetOnly(0, 2, true);
        pool.run(6 * WATCHDOG);
        assertTrue(pool.agents[0].status().online());
        assertEquals(dead ? 1 : 0, count(PoolNews.FoundDead.class));
    }

    @Test
    void shouldReportAnArmedHostThatFellSilent() {
        pool.off = 1 << OUT;
        assertToldAsFenced(true);
        assertFoundDeadByANewAgent(true);
    }

    @Test
    void shouldNotReportAHostThatLeft() {
        give(new Command.Leave(false));
        assertToldAsFenced(false);
        assertFoundDeadByANewAgent(false);
    }

    @Test
    void shouldNotReportADisarmedHost() {
        give(new Command.Disarm());
        pool.run(10 * SECOND);
        pool.off = 1 << OUT;
        assertToldAsFenced(false);
        assertFoundDeadByANewAgent(false);
    }

    @Test
    void shouldStayArmedUntilItsSectionSaysOtherwise() {
        pool.writesHang = 1 << OUT;
        give(new Command.Disarm());
        pool.run(2 * SECOND);
        assertEquals(List.of(), pool.told(OUT, Effect.AnswerCommand.class));
    }

    @Test
    void shouldNotReportAHostThatLeftAndStartedAgainAtOnce() {
        give(new Command.Leave(false));
        while (!pool.agents[OUT].ended()) {
            pool.run(AgentPool.TICK);
        }
        pool.restartLivesetOnly(OUT, 2, false);
        assertToldAsFenced(false);
        assertTrue(pool.agents[OUT].status().online());
    }

    @Test
    void shouldLeaveTheWatchdogOfACrashedProcessAlone() {
        pool.restartLivesetOnly(OUT, 2, false);
        pool.run(WATCHDOG);
        assertEquals(1, pool.disk.section[OUT].incarnation);
        assertFalse(pool.agents[OUT].status().armed());
        assertEquals(List.of(), pool.news(0, PoolEvent.HostRemoved.class));
    }

    @Test
    void shouldNotWaitAfterARebootOfTheSameMachine() {
        pool.restartLivesetOnly(OUT, 2, true);
        pool.run(WATCHDOG / 2);
        assertEquals(2, pool.disk.section[OUT].incarnation);
        assertToldAsFenced(true);
    }
}
