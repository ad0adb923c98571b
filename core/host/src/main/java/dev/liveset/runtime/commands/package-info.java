/**
 * The runtime's share of pool commands. {@link CommandChannel} carries the commands that the agent forwards, and
 * {@link VmWaits} waits until a VM reaches the requested state.
 */
package dev.liveset.runtime.commands;
