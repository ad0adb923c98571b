package dev.liveset.agent.checks;

import static dev.liveset.agent.step.AgentComponents.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.PoolConfig;
import dev.liveset.agent.HealthSettings;
import dev.liveset.agent.step.AgentComponents;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.fencing.Evidence;
import dev.liveset.recovery.table.PoolNews;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** PROTOCOL.md §6, <i>Health check</i>: what becomes of a host whose agent is not well and may not be restarted. */
class HealthCheckTest {
    private static final long WELL = 0b10;
    private static final long ILL = 0b10;

    private final List<Effect> effects = new ArrayList<>();
    private long millis;

    private HealthCheck check(int resets) {
        HealthSettings settings =
                new HealthSettings(Duration.ofSeconds(60), Duration.ofSeconds(10), 0, Duration.ofSeconds(30));
        PoolConfig pool = AgentComponents.pool(2, PoolConfig.Mode.STRICT);
        return new HealthCheck(
                new AgentConfig(pool, 0, 7, true, settings, 0, 0, 0, resets, null, false, new FateLink(0, 0)), effects);
    }

    /** Goes on for so long, and answers every question that the agent is not well; the evidence of a fence, or null. */
    private Evidence pass(HealthCheck check, long seconds, long othersWell, long othersIll) {
        for (long end = millis + seconds * 1_000; millis < end; millis += 100) {
            check.advance(millis * MILLI, othersIll);
            Evidence evidence = check.toFence(millis * MILLI, othersWell);
            if (evidence != null) {
                return evidence;
            }
            for (Effect effect : List.copyOf(effects)) {
                if (effect instanceof Effect.CheckHealth question) {
                    effects.remove(effect);
                    check.onChecked(
                            millis * MILLI, new Event.HealthChecked(question.callId(), Event.Health.FAILED, "ill"));
                }
            }
        }
        return null;
    }

    private List<PoolNews.ManagementIll> told() {
        return effects.stream()
                .map(effect -> ((PoolEvent.Warning) ((Effect.Notify) effect).event()).news())
                .map(PoolNews.ManagementIll.class::cast)
                .toList();
    }

    @Test
    void shouldGoWhenAnotherHostsAgentIsWell() {
        HealthCheck check = check(0);
        assertNull(pass(check, 70, WELL, 0), "the other host has the time to check its own");
        assertNotNull(pass(check, 5, WELL, 0));
    }

    @Test
    void shouldStayWhileNoOtherAgentIsWellAndGoWhenOneIs() {
        HealthCheck check = check(0);
        assertNull(pass(check, 600, 0, ILL));
        assertEquals(1, told().size(), "the operator is told once");
        assertEquals("ill", check.errString());
        assertNotNull(pass(check, 90, WELL, 0));
    }

    @Test
    void shouldStayWhenTwoResetsInADayHaveNotHelped() {
        assertNotNull(pass(check(1), 90, WELL, 0));
        assertNull(pass(check(2), 600, WELL, 0));
        assertEquals(1, told().size());
    }

    @Test
    void shouldCheckAtOnceWhenAnotherAgentIsIll() {
        HealthCheck check = check(0);
        check.advance(0, 0);
        check.advance(9_900 * MILLI, ILL);
        assertEquals(List.of(), effects, "not again and again");
        check.advance(10_000 * MILLI, ILL);
        assertEquals(1, effects.size());
    }
}
