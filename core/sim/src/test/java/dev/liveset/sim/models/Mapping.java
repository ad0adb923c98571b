package dev.liveset.sim.models;

import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import java.util.List;

/** Translates one agent's steps into the actions of one model. It judges nothing; the model does. */
interface Mapping {
    /** Called after each step. */
    void onStep(long nowNanos, Event event, List<Effect> effects);

    void appendTo(StringBuilder trace);
}
