/** Finds out and records how each incarnation of a host has ended. Start at {@link FateWatch}. */
package dev.liveset.agent.fate;
