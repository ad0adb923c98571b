/** Changes of the configuration and of the statefile's disk. Start at {@link PoolChanges}. */
package dev.liveset.agent.changes;
