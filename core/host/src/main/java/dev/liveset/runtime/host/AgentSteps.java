package dev.liveset.runtime.host;

import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import java.util.List;

/** The agent's {@code step} function, possibly wrapped by the recorder or the simulator. */
@FunctionalInterface
interface AgentSteps {
    List<Effect> step(long nowNanos, Event event);
}
