package dev.liveset.agent;

import dev.liveset.PoolConfig;
import dev.liveset.agent.changes.PoolChanges;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.table.StopProof;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Steps an agent's {@link PoolChanges} without the rest of the agent. */
public final class ChangePart {
    private final List<Effect> effects = new ArrayList<>();
    private final ArrayDeque<ChangeInput> inputs = new ArrayDeque<>();
    private final PoolChanges changes;
    private final LongSupplier clock;
    private final Consumer<Effect> runtime;

    public ChangePart(PoolConfig pool, int self, ResumeRecord former, LongSupplier clock, Consumer<Effect> runtime) {
        changes = new PoolChanges(
                new AgentConfig(pool, self, 7, true, null, 0, 0, 0, 0, former, false, new FateLink(0, 0)),
                new Arming(pool.timings()),
                host -> StopProof.LEFT,
                effects);
        this.clock = clock;
        this.runtime = runtime;
        changes.onStep(clock.getAsLong());
    }

    public void queue(ChangeInput input) {
        inputs.add(input);
    }

    public void beforeWrite(HostSection section) {
        step(() -> changes.beforeWrite(section));
    }

    public void beforeRead() {
        step(changes::beforeRead);
    }

    public void onBeat(HeartbeatMessage beat) {
        step(() -> changes.onBeat(beat));
    }

    public void onRead(StatefileSnapshot snapshot) {
        step(() -> changes.onRead(snapshot));
    }

    public void onReadFailed() {
        step(changes::onReadFailed);
    }

    private void step(Runnable event) {
        changes.onStep(clock.getAsLong());
        while (!inputs.isEmpty()) {
            changes.take(inputs.remove());
        }
        event.run();
        effects.forEach(runtime);
        effects.clear();
    }
}
