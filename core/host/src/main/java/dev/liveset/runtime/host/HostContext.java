package dev.liveset.runtime.host;

import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.support.BoundedLog;
import java.util.function.LongSupplier;

/**
 * The services that most parts of a running host need.
 *
 * @param clock the agent's clock, in nanoseconds
 */
record HostContext(Machine machine, LongSupplier clock, BoundedLog log, Metrics figures) {
    long nowNanos() {
        return clock.getAsLong();
    }
}
