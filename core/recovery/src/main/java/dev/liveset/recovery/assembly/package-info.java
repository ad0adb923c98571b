/**
 * Puts the parts of recovery together for the agent. Start with {@link dev.liveset.recovery.assembly.TableRecovery}.
 * No other package of this module uses this one.
 */
package dev.liveset.recovery.assembly;
