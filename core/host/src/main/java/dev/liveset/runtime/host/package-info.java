/** Puts one host together, and drives its agent. Start with {@code Assembly} and {@code AgentDuty}. */
package dev.liveset.runtime.host;
