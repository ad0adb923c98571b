/**
 * Each host's side of recovery: it follows the master's table, and claims, starts and stops its own VMs. Start at
 * {@link ClaimLedger}. {@link AgentStart} runs before the host joins.
 */
package dev.liveset.recovery.local;
