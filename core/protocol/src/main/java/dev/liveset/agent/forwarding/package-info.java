/** Carries commands to the master, and its answers back. Start at {@link CommandForwarding}. */
package dev.liveset.agent.forwarding;
