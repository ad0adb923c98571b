package dev.liveset.sim.models;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.sim.world.SimPool;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/** Records every agent of a simulated pool as actions of the models. */
public final class Traces {
    private final List<Mapping> all = new ArrayList<>();

    public Traces(SimPool pool) {
        pool.births().watchBy((agent, config, settings) -> {
            List<Mapping> mappings = mappings(agent, config, settings);
            all.addAll(mappings);
            return (nowNanos, event) -> {
                List<Effect> effects = agent.step(nowNanos, event);
                if (!agent.ended()) {
                    mappings.forEach(mapping -> mapping.onStep(nowNanos, event, effects));
                }
                return effects;
            };
        });
    }

    private static List<Mapping> mappings(HostAgent agent, AgentConfig config, RecoverySettings settings) {
        if (config.pool().hostCount() > AssignmentMapping.SLOTS) {
            throw new IllegalArgumentException("trace.pml has room for " + AssignmentMapping.SLOTS + " hosts");
        }
        QuorumView quorum = part(agent, "quorum", QuorumView.class);
        VmRecovery recovery = part(agent, "recovery", VmRecovery.class);
        List<Mapping> mappings = new ArrayList<>(List.of(new LockMapping(config, quorum)));
        if (config.pool().policy() != PoolConfig.Policy.MAJORITY) { // Its leases are not modeled.
            mappings.add(new SilenceMapping(config, quorum));
        }
        if (recovery instanceof TableRecovery) {
            mappings.add(new ClaimsMapping(config, settings, quorum, recovery));
            RecoveryView view =
                    part(part(part(agent, "parts", Object.class), "link", Object.class), "view", RecoveryView.class);
            mappings.add(new MovesMapping(config, view, recovery));
            mappings.add(new RebuildMapping(config, settings.highWater(), quorum));
        }
        return mappings;
    }

    /** Effects show a decision only with the next write, when the agent may already know more than it did. */
    private static <T> T part(Object owner, String name, Class<T> type) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(owner.getClass() + " has no field " + name, e);
        }
    }

    public String text() {
        StringBuilder trace = new StringBuilder();
        all.forEach(mapping -> mapping.appendTo(trace));
        return trace.toString();
    }
}
