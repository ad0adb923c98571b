package dev.liveset.failover;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives a slow property the share of its tries that {@code -Dliveset.planner.percent} sets. Each run draws other pools,
 * so CI tries a share, and the release check all.
 */
public final class Sampled implements AroundPropertyHook {
    private static final int PERCENT = Integer.getInteger("liveset.planner.percent", 100);

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        context.attributes().tries().ifPresent(all -> context.attributes().setTries((all * PERCENT + 99) / 100));
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
