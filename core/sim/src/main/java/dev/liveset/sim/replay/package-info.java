/**
 * Reads a host's recordings, and plays its decisions again, for {@code liveset replay}. It fills the agent's classes by
 * reflection, so it needs the class path.
 */
package dev.liveset.sim.replay;
